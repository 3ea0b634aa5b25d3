import { isCancellation } from '@temporalio/workflow';
import type { CreateVolumeInput } from '../../../activities/aws/ec2/contract.ts';
import type { KubernetesDefinition } from '../../../activities/kubernetes/api/objects.ts';
import type {
  MoveZoneVolumesInput,
  WaitZoneEvacuatedInput,
  ZoneSnapshot,
} from '../../../activities/kubernetes/zones/contract.ts';
import { clustersOf, clusterTags } from '../../../contracts/cluster-tags.ts';
import { autoModeClusterTag, autoModeDriver } from '../../../contracts/ebs-driver.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { recordRestore } from '../../../contracts/restore-points/lineage.ts';
import {
  type Lineage,
  readLineage,
  toLineageTags,
  withLineage,
} from '../../../contracts/restore-points/lineage-record.ts';
import { groupBy } from '../../../lib/objects.ts';
import { duration, plural } from '../../../lib/text.ts';
import { describeHistory, saveToBucket } from '../../engine/bucket-outage.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { failureFacts } from '../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { classTags, parameterOf } from '../../shared/volumes/class-parameters.ts';
import { createAvailableVolume } from '../../shared/volumes/create-volume.ts';
import { deleteRecoveryVolume, proxySnapshots, saveDefinitions } from '../../shared/volumes/proxies.ts';
import { planVolumeObject, volumeObject } from '../../shared/volumes/volume-object.ts';
import { planVolumeShape } from '../../shared/volumes/volume-shape.ts';
import { type EvacuationPlanData, type PlannedMove, stateOf, toRestorePoint, type ZoneStepState } from './model.ts';
import { moveZoneVolumes } from './proxies.ts';

/** Volumes in creation at one time, well below EC2's burst limit for CreateVolume. */
const concurrency = 20;
/** PVs per activity. Each activity lists the cluster's pods and PVs. */
const batchSize = 100;

export function createVolumeSteps(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
): readonly Step[] {
  if (work.moves.length === 0) return [];
  return [
    ...(work.snapshotTimeoutSeconds === 0 ? [] : [createSnapshotStep(work, memory, context)]),
    createVolumesStep(work, memory, context),
    createSaveStep(work, memory, context),
    createMoveStep(work, memory, context),
  ];
}

function createSnapshotStep(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const { region, clusterName, moves, snapshotTimeoutSeconds: limitSeconds } = work;
  return {
    id: 'snapshot-volumes',
    title: `Take fresh snapshots, waiting up to ${duration(limitSeconds)}`,
    target: plural(moves.length, 'EBS volume'),
    effect: 'create',
    expectedSeconds: limitSeconds,
    skippable: false,
    undo: null,
    run: async () => {
      const volumes = moves.map(({ namespace, name, volumeId, pv }) => ({
        namespace,
        name,
        volumeId,
        pvName: pv.metadata.name,
      }));
      const input = { region, recoveryId, workflowId, clusterName, volumes, limitSeconds };
      const { completed, error } = await proxySnapshots(limitSeconds)
        .snapshotZoneVolumes(input)
        .catch((cause: unknown) => {
          if (isCancellation(cause)) throw cause;
          return { completed: {} as Record<string, ZoneSnapshot>, error: failureFacts(cause).message };
        });
      for (const move of moves) {
        const fresh = completed[move.volumeId];
        if (fresh !== undefined) stateOf(memory, move).fresh = fresh;
      }
      if (error !== null) memory.snapshotError = error;
      return `${Object.keys(completed).length} of ${moves.length} completed${error === null ? '' : `; ${error}`}`;
    },
  };
}

/** A PVC with the snapshot that it is restored from. */
export interface Restore {
  readonly move: PlannedMove;
  readonly snapshot: ZoneSnapshot;
  readonly isFresh: boolean;
}

/**
 * The sets in which every PVC has a snapshot. Fresh and old snapshots are mixed within a set only if there is no other
 * way to complete it.
 */
export function listRestorableSets(
  { moves }: EvacuationPlanData,
  memory: ZoneStepState,
): readonly (readonly Restore[])[] {
  return [...groupBy(moves, ({ set }) => set).values()].flatMap((set) => {
    const usesOld =
      set.some((move) => stateOf(memory, move).fresh === undefined) && set.every(({ snapshot }) => snapshot !== null);
    const restores = set.flatMap((move) => {
      const fresh = usesOld ? undefined : stateOf(memory, move).fresh;
      const snapshot = fresh ?? move.snapshot;
      return snapshot === null ? [] : { move, snapshot, isFresh: fresh !== undefined };
    });
    return restores.length === set.length ? [restores] : [];
  });
}

export function listMoved({ moves }: EvacuationPlanData, memory: ZoneStepState): WaitZoneEvacuatedInput['pvcs'] {
  return moves.flatMap((move) => {
    const { volumeId, movedAt } = stateOf(memory, move);
    const { namespace, name, isInUse } = move;
    return volumeId === undefined || movedAt === undefined ? [] : { namespace, name, volumeId, isInUse };
  });
}

function createVolumesStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  const { recoveryId, workflowId } = context;
  const deleteVolumes = async (moves: readonly PlannedMove[]) => {
    let count = 0;
    await runLimited(moves, concurrency, async (move) => {
      const state = stateOf(memory, move);
      const ours = { region: work.region, recoveryId, workflowId, pvName: move.pv.metadata.name };
      const { deleted } = await deleteRecoveryVolume({ ...ours, volumeId: state.volumeId ?? null });
      delete state.volumeId;
      count += deleted.length;
    });
    return `deleted ${plural(count, 'EBS volume')}`;
  };
  const create = async (restore: Restore) => {
    const state = stateOf(memory, restore.move);
    if (state.volumeId !== undefined || state.failure !== undefined) return;
    state.creation ??= { attempt: 1 };
    try {
      const volume = { ...planVolume(work, restore), recoveryId, workflowId };
      state.volumeId = (await createAvailableVolume(volume, state.creation, context)).volumeId;
    } catch (error) {
      const { code, message } = failureFacts(error);
      // A problem of one snapshot must not block the other workloads. Any other error waits for an operator.
      if (isCancellation(error) || !snapshotProblems.includes(code)) throw error;
      state.failure = message;
    }
  };
  return {
    id: 'create-volumes',
    title: 'Create EBS volumes from the snapshots in the other zones',
    target: plural(work.moves.length, 'EBS volume'),
    effect: 'create',
    expectedSeconds: 15 * Math.ceil(work.moves.length / concurrency),
    skippable: true,
    undo: {
      kind: 'revert',
      title: 'Delete the new EBS volumes',
      run: () => deleteVolumes(listRestorableSets(work, memory).flatMap((set) => set.map(({ move }) => move))),
    },
    run: async () => {
      const sets = listRestorableSets(work, memory);
      await runLimited(sets.flat(), concurrency, create);
      const failed = sets.filter((set) => !hasVolumes(set, memory)).flatMap((set) => set.map(({ move }) => move));
      await deleteVolumes(failed.filter((move) => stateOf(memory, move).volumeId !== undefined));
      const created = sets.filter((set) => hasVolumes(set, memory)).flat();
      const fresh = created.filter(({ isFresh }) => isFresh).length;
      return `${created.length} of ${work.moves.length} created, ${fresh} from fresh snapshots`;
    },
  };
}

const snapshotProblems: readonly string[] = ['volume-creation-failed', 'snapshot-unusable'];

function hasVolumes(set: readonly Restore[], memory: ZoneStepState): boolean {
  return set.every(({ move }) => stateOf(memory, move).volumeId !== undefined);
}

/** The same request on every call, because EC2 compares it with the first one that had its client token. Pure. */
export function planVolume(
  work: EvacuationPlanData,
  restore: Restore,
): Omit<CreateVolumeInput, 'attempt' | 'recoveryId' | 'workflowId'> {
  const { move, snapshot } = restore;
  const { pv, namespace, name, tags } = move;
  const { name: pvName } = pv.metadata;
  const storageClass = work.storageClasses.find((one) => one.name === pv.spec.storageClassName) ?? null;
  const {
    basis: _basis,
    warnings: _warnings,
    ...shape
  } = planVolumeShape({
    ...{ snapshot, storageClass, old: move.shape, attributes: move.attributes, requestBytes: move.requestBytes },
    capacityBytes: quantityBytes(pv.spec.capacity?.storage),
    claim: {
      accessModes: pv.spec.accessModes ?? [],
      volumeMode: pv.spec.volumeMode === 'Block' ? 'Block' : 'Filesystem',
    },
  });
  return {
    ...shape,
    ...{
      region: work.region,
      pvName,
      snapshotId: snapshot.snapshotId,
      zone: move.targetZone,
      name: `${work.cluster}-${pvName}`,
    },
    initializationRateMiBps: Number(parameterOf(storageClass, 'volumeInitializationRate')) || null,
    tags: {
      ...classTags(storageClass, { namespace, claim: name, volumeName: pvName }),
      ...(clustersOf(tags).length === 0 && clusterTags(work.clusterName)),
      ...(pv.spec.csi?.driver === autoModeDriver && { [autoModeClusterTag]: work.clusterName }),
      ...tags,
      'kubernetes.io/created-for/pvc/namespace': namespace,
      'kubernetes.io/created-for/pvc/name': name,
      'kubernetes.io/created-for/pv/name': pvName,
    },
    lineageTags: toLineageTags(recordLineage(work, restore).abandoned),
  };
}

/** Marks the old volume's later writes as abandoned, so that no later recovery prefers them to the new volume's. */
function recordLineage({ plannedAt }: EvacuationPlanData, { move, snapshot }: Restore): Lineage {
  const earlier = readLineage([move.pv]).lineage?.abandoned ?? [];
  const point = toRestorePoint(move.volumeId, snapshot);
  return recordRestore(earlier, point, [move.volumeId], point.time > plannedAt ? point.time : plannedAt);
}

function createSaveStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  const { cluster, region, zone, moves } = work;
  const { recoveryId, workflowId, settings, bucketOutage } = context;
  return {
    id: 'save-definitions',
    title: 'Save the PV definitions',
    target: plural(moves.length, 'PV'),
    effect: 'create',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: async () => {
      // Saved definitions are stored by namespace and name. PVs are cluster-scoped, so a zone's PVs share one folder.
      const claim = { namespace: 'kube-system', name: `persistentvolumes.${zone}` };
      const restores = listRestorableSets(work, memory).filter((set) => hasVolumes(set, memory));
      const records = new Map(restores.flat().map((restore) => [restore.move, recordLineage(work, restore)]));
      const objects = moves.map((move) => withLineage(move.pv, records.get(move)) as KubernetesDefinition);
      const input = { cluster, region, recoveryId, workflowId, bucket: settings.artefactBucket, claim, objects };
      const saved = await saveToBucket(bucketOutage, 'keep the definitions in the workflow history', (isOutageKnown) =>
        saveDefinitions(input, isOutageKnown),
      );
      if (saved !== null) return `${plural(saved.objects, 'PV')} in ${saved.uri}`;
      const location = `${describeHistory()}, as the result of the surveyZone activity`;
      bucketOutage.record(`The definitions of the replaced PVs are in ${location}.`);
      return `${plural(objects.length, 'PV')} in ${location}`;
    },
  };
}

function createMoveStep(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const { cluster, zone } = work;
  const toMove = (restore: Restore): MoveZoneVolumesInput['moves'][number] => {
    const { namespace, name, pv, claimUid, pvUid, targetZone, attributesClassName } = restore.move;
    const { sizeGiB } = planVolume(work, restore);
    const plan = planVolumeObject(pv, {
      name: pv.metadata.name,
      namespace,
      claim: name,
      zone: targetZone,
      sizeGiB,
      attributesClassName,
    });
    const volumeId = stateOf(memory, restore.move).volumeId ?? '';
    const desired = withLineage(
      volumeObject(plan, { volumeId, zone: targetZone, claimUid }),
      recordLineage(work, restore),
    );
    const formerPolicy =
      pv.metadata.annotations?.['rekindle.io/former-reclaim-policy'] ??
      pv.spec.persistentVolumeReclaimPolicy ??
      'Retain';
    return { namespace, name, set: restore.move.set, claimUid, oldUid: pvUid, formerPolicy, desired };
  };
  return {
    id: 'move-pvcs',
    title: 'Force-delete the old pods, and delete and recreate the PVs for the new volumes (no EBS volume is deleted)',
    target: plural(work.moves.length, 'PV'),
    effect: 'delete',
    expectedSeconds: 5 + Math.ceil(work.moves.length / 10),
    skippable: true,
    pointOfNoReturn: 'the workloads may have written to the new volumes',
    undo: null,
    run: async () => {
      memory.keepsCapacity = true;
      const open = listRestorableSets(work, memory).filter(
        (set) => hasVolumes(set, memory) && set.some(({ move }) => stateOf(memory, move).movedAt === undefined),
      );
      while (open.length > 0) {
        const batch: Restore[] = [];
        while (batch.length < batchSize && open.length > 0) batch.push(...(open.shift() ?? []));
        const drifted = await moveZoneVolumes({ cluster, zone, recoveryId, workflowId, moves: batch.map(toMove) });
        for (const { move } of batch) {
          const failure = drifted.find(({ set }) => set === move.set)?.cause;
          Object.assign(stateOf(memory, move), failure === undefined ? { movedAt: Date.now() } : { failure });
        }
      }
      return `${listMoved(work, memory).length} of ${plural(work.moves.length, 'PVC')} moved`;
    },
  };
}
