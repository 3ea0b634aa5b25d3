import { isCancellation } from '@temporalio/workflow';
import type { KubernetesDefinition, PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type {
  MoveZoneVolumesInput,
  WaitZoneEvacuatedInput,
  ZoneSnapshot,
} from '../../../activities/kubernetes/zones/contract.ts';
import { clustersOf } from '../../../contracts/cluster-tags.ts';
import { autoModeClusterTag, ebsDriver } from '../../../contracts/ebs-driver.ts';
import { getFormerPolicy } from '../../../contracts/pv-rules.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { findNewestRecord, recordRestore } from '../../../contracts/restore-points/lineage.ts';
import {
  type Lineage,
  parseLineageTags,
  readLineage,
  withLineage,
} from '../../../contracts/restore-points/lineage-record.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { describeHistory, saveToBucket } from '../../engine/bucket-outage.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { failureFacts } from '../../engine/failure.ts';
import type { ScenarioContext, Step, StepUndo } from '../../engine/scenario.ts';
import { concurrentVolumes, toPv, VolumeExecutor, type VolumeReplacement } from '../../shared/volumes/executor.ts';
import { saveDefinitions } from '../../shared/volumes/proxies.ts';
import { planVolumeObject } from '../../shared/volumes/volume-object.ts';
import { planNewVolume } from '../../shared/volumes/volume-request.ts';
import {
  type EvacuationPlanData,
  type MoveState,
  type PlannedMove,
  stateOf,
  toRestorePoint,
  type ZoneStepState,
} from './model.ts';
import { moveZoneVolumes } from './proxies.ts';
import { createSnapshotStep, createStallFailure, leastGatherSeconds, waitForSnapshots } from './snapshots.ts';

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
    ...(work.movesInWaves ? createLateSteps(work, memory, context) : []),
  ];
}

/** Repeats the three steps before it for each wave of sets whose snapshots took longer. */
function createLateSteps(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): readonly Step[] {
  const list = (late: MoveState['late']): PlannedMove[] =>
    work.moves.filter((move) => stateOf(memory, move).late === late);
  const mark = (moves: readonly PlannedMove[], late: NonNullable<MoveState['late']>): void => {
    for (const move of moves) stateOf(memory, move).late = late;
  };
  const move = async (moves: readonly PlannedMove[]): Promise<string> => {
    if (moves.length === 0) return 'no PVC needed it';
    // A fresh snapshot may complete later, but a successor must ask EC2 for the same volumes.
    await context.saveCheckpoint?.();
    await createVolumesStep({ ...work, moves }, memory, context).run();
    await createSaveStep(work, memory, context).run();
    const states = moves.map((one) => stateOf(memory, one)).filter(({ isSwapping }) => !isSwapping);
    for (const state of states) state.isSwapping = true;
    await context.saveCheckpoint?.().catch((error: unknown) => {
      for (const state of states) delete state.isSwapping;
      throw error;
    });
    return createMoveStep({ ...work, moves }, memory, context).run();
  };
  const deleteUnused: StepUndo['run'] = async () => {
    const unused = [...list('ready'), ...list('accepted')].filter((one) => !stateOf(memory, one).isSwapping);
    const detail = await deleteVolumes(work, unused, memory, context);
    const hasMoved = work.moves.some((one) => stateOf(memory, one).isSwapping);
    return hasMoved ? { left: `${detail}; the PVCs that have moved keep their new volumes` } : detail;
  };
  const common = { effect: 'delete', expectedSeconds: 1, skippable: true, undo: null } as const;
  const late: Step = {
    ...{ ...common, id: 'move-late-pvcs', target: 'PVCs with slower snapshots' },
    title: 'Move each remaining PVC in the same way when its snapshot completes',
    undo: { kind: 'put-back', title: 'Delete the new EBS volumes of PVCs that have not moved', run: deleteUnused },
    run: async () => {
      const began = Date.now();
      mark(list('asked'), 'waiting');
      await move(list('ready'));
      for (let moves = list('waiting'); moves.length > 0; moves = list('waiting')) {
        // Waves become rarer, which bounds the history.
        const gatherSeconds = Math.max(leastGatherSeconds, Math.round((Date.now() - began) / 10_000));
        const { waiting, detail } = await waitForSnapshots({ ...work, moves }, memory, context, gatherSeconds);
        if (waiting.length === moves.length) {
          mark(waiting, 'asked');
          throw createStallFailure(waiting, detail);
        }
        const ready = moves.filter((one) => !waiting.includes(one));
        mark(ready, 'ready');
        context.report(await move(ready));
      }
      return `${listMoved(work, memory).length} of ${plural(work.moves.length, 'PVC')} moved`;
    },
  };
  const fallback: Step = {
    ...{ ...common, id: 'move-stalled-pvcs', target: 'PVCs with stalled snapshots' },
    title: 'Move PVCs from older snapshots, only if an operator accepts that',
    run: () => {
      mark(list('asked'), 'accepted');
      return move(list('accepted'));
    },
  };
  return [late, fallback];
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
    if (set.some((move) => ['waiting', 'asked'].includes(stateOf(memory, move).late ?? ''))) return [];
    const hasEarly = set.every((move) => stateOf(memory, move).early !== undefined);
    const getOld = (move: PlannedMove): ZoneSnapshot | null =>
      hasEarly ? (stateOf(memory, move).early ?? null) : move.snapshot;
    const usesOld = set.some((move) => stateOf(memory, move).fresh === undefined) && set.every(getOld);
    const restores = set.flatMap((move) => {
      const fresh = usesOld ? undefined : stateOf(memory, move).fresh;
      const snapshot = fresh ?? getOld(move);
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

export async function deleteVolumes(
  work: EvacuationPlanData,
  moves: readonly PlannedMove[],
  memory: ZoneStepState,
  context: ScenarioContext,
): Promise<string> {
  const volumes = moves.map((move) => ({ pvName: move.pv.metadata.name, volumeId: stateOf(memory, move).volumeId }));
  // Forgotten first: after a failure, a volume may be deleted already.
  for (const move of moves) delete stateOf(memory, move).volumeId;
  const { deleted } = await new VolumeExecutor(work, context).deleteVolumes(volumes);
  return `deleted ${plural(deleted.length, 'EBS volume')}`;
}

function createVolumesStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  const executor = new VolumeExecutor(work, context);
  const create = async (restore: Restore, rejected: Map<MoveState, unknown>): Promise<void> => {
    const state = stateOf(memory, restore.move);
    if (state.volumeId !== undefined || state.failure !== undefined) return;
    state.creation ??= { attempt: 1 };
    try {
      state.volumeId = (await executor.create(planReplacement(work, restore), [state.creation, 'attempt'])).volumeId;
    } catch (error) {
      const { code, message } = failureFacts(error);
      if (isCancellation(error)) throw error;
      if (snapshotProblems.includes(code)) state.failure = message;
      else if (work.guardsPvcs && requestProblems.includes(code)) rejected.set(state, error);
      else throw error;
    }
  };
  return {
    id: 'create-volumes',
    direct: true,
    title: 'Create EBS volumes from the snapshots in the other zones',
    target: plural(work.moves.length, 'EBS volume'),
    effect: 'create',
    expectedSeconds: 15 * Math.ceil(work.moves.length / concurrentVolumes),
    skippable: true,
    undo: {
      kind: 'revert',
      title: 'Delete the new EBS volumes',
      run: () =>
        deleteVolumes(
          work,
          listRestorableSets(work, memory).flatMap((set) => set.map(({ move }) => move)),
          memory,
          context,
        ),
    },
    run: async () => {
      const sets = listRestorableSets(work, memory);
      const rejected = new Map<MoveState, unknown>();
      await runLimited(sets.flat(), concurrentVolumes, (restore) => create(restore, rejected));
      const canOthersMove =
        sets.some((set) => hasVolumes(set, memory)) ||
        Object.values(memory.pvcs).some(({ late }) => late === 'waiting');
      for (const [state, error] of rejected) {
        if (!canOthersMove) throw error;
        state.failure = failureFacts(error).message;
      }
      const failed = sets.filter((set) => !hasVolumes(set, memory)).flatMap((set) => set.map(({ move }) => move));
      await deleteVolumes(
        work,
        failed.filter((move) => stateOf(memory, move).volumeId !== undefined),
        memory,
        context,
      );
      const created = sets.filter((set) => hasVolumes(set, memory)).flat();
      const fresh = created.filter(({ isFresh }) => isFresh).length;
      return `${created.length} of ${work.moves.length} created, ${fresh} from fresh snapshots`;
    },
  };
}

const snapshotProblems: readonly string[] = ['volume-creation-failed', 'snapshot-unusable'];
/** These may concern one volume type, key or zone. They wait for an operator only if that holds up no other workload. */
const requestProblems: readonly string[] = [
  'quota-exceeded',
  'key-unusable',
  'no-capacity',
  'zone-unusable',
  'rejected-by-api',
  'forbidden',
];

function hasVolumes(set: readonly Restore[], memory: ZoneStepState): boolean {
  return set.every(({ move }) => stateOf(memory, move).volumeId !== undefined);
}

/** The same request on every call, because EC2 compares it with the first one that had its client token. Pure. */
export function planReplacement(
  work: EvacuationPlanData,
  restore: Restore,
): VolumeReplacement & { readonly formerPolicy: string } {
  const { move, snapshot } = restore;
  const { pv, namespace, name: claimName, tags, shape, attributes, requestBytes, targetZone: zone } = move;
  const awsClusterName = tags[autoModeClusterTag] ?? work.clusterName;
  const { volume } = planNewVolume({
    ...{ cluster: work.cluster, clusterNames: [...clustersOf(tags), awsClusterName], awsClusterName },
    ...{ namespace, claimName, volumeName: pv.metadata.name, zone, attributes, requestBytes, claim: pv.spec },
    ...{ driver: pv.spec.csi?.driver ?? ebsDriver, snapshot: { ...snapshot, tags }, old: { shape, tags } },
    storageClass: work.storageClasses.find((one) => one.name === pv.spec.storageClassName) ?? null,
    capacityBytes: quantityBytes(pv.spec.capacity?.storage),
  });
  const { pvName: name, sizeGiB } = volume;
  const { attributesClassName } = move;
  const object = planVolumeObject(pv, { name, namespace, claim: claimName, zone, sizeGiB, attributesClassName });
  return { volume, object, formerPolicy: getFormerPolicy(pv), lineage: recordLineage(work, restore) };
}

/** Marks the old volume's later writes as abandoned, so that no later recovery prefers them to the new volume's. */
function recordLineage({ plannedAt }: EvacuationPlanData, { move, snapshot }: Restore): Lineage {
  const tagged = parseLineageTags(move.tags).filter(({ volume }) => volume !== move.volumeId);
  const { lineage } = readLineage([move.pv]);
  const earlier = findNewestRecord([lineage?.abandoned ?? [], tagged]);
  const point = toRestorePoint(snapshot.earlierVolumeId ?? move.volumeId, snapshot);
  return recordRestore(earlier, point, [move.volumeId], point.time > plannedAt ? point.time : plannedAt);
}

/** Each PV with the record that its successor gets. */
export function listSavedPvs(work: EvacuationPlanData, memory: ZoneStepState): readonly PersistentVolume[] {
  const restores = listRestorableSets(work, memory)
    .filter((set) => hasVolumes(set, memory))
    .flat();
  const moving = restores.filter(({ move }) => !stateOf(memory, move).isReturned);
  const records = new Map(moving.map((restore) => [restore.move, recordLineage(work, restore)]));
  return work.moves.map((move) => withLineage(move.pv, records.get(move)));
}

export async function savePvs(
  { cluster, region, zone }: EvacuationPlanData,
  pvs: readonly PersistentVolume[],
  { recoveryId, workflowId, settings, bucketOutage }: ScenarioContext,
): Promise<string> {
  // Saved definitions are stored by namespace and name. PVs are cluster-scoped, so a zone's PVs share one folder.
  const claim = { namespace: 'kube-system', name: `persistentvolumes.${zone}` };
  const objects = pvs as readonly KubernetesDefinition[];
  const input = { cluster, region, recoveryId, workflowId, bucket: settings.artefactBucket, claim, objects };
  const saved = await saveToBucket(bucketOutage, 'keep the definitions in the workflow history', (isOutageKnown) =>
    saveDefinitions(input, isOutageKnown),
  );
  if (saved !== null) return `${plural(saved.objects, 'PV')} in ${saved.uri}`;
  const location = `${describeHistory()}, as the result of the surveyZone activity`;
  bucketOutage.record(`The definitions of the replaced PVs are in ${location}.`);
  return `${plural(objects.length, 'PV')} in ${location}`;
}

function createSaveStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  return {
    id: 'save-definitions',
    title: 'Save the PV definitions',
    target: plural(work.moves.length, 'PV'),
    effect: 'create',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: () => savePvs(work, listSavedPvs(work, memory), context),
  };
}

/** Never splits a set. */
export function toBatches<Item>(sets: readonly (readonly Item[])[]): Item[][] {
  const batches: Item[][] = [];
  for (const set of sets) {
    if ((batches.at(-1)?.length ?? batchSize) >= batchSize) batches.push([]);
    batches.at(-1)?.push(...set);
  }
  return batches;
}

function createMoveStep(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const { cluster, zone } = work;
  const toMove = (restore: Restore): MoveZoneVolumesInput['moves'][number] => {
    const { namespace, name, set, claimUid, pvUid: oldUid } = restore.move;
    const replacement = planReplacement(work, restore);
    const desired = toPv(replacement, stateOf(memory, restore.move).volumeId ?? '', claimUid);
    return { namespace, name, set, claimUid, oldUid, formerPolicy: replacement.formerPolicy, desired };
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
      for (const batch of toBatches(open)) {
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
