/**
 * Gives PVCs their volumes before either engine starts, with the activities of volume-rebind. No volume is ever deleted, except a new
 * one that no PVC can have used.
 */

import type { KubernetesDefinition } from '../../../../activities/kubernetes/api/objects.ts';
import { toLineageTags, withLineage } from '../../../../contracts/restore-points/lineage-record.ts';
import { plural } from '../../../../lib/text.ts';
import { saveToBucket } from '../../../engine/bucket-outage.ts';
import { failure, failureFacts } from '../../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { reserveVolumes } from '../../../shared/velero/proxies.ts';
import { createAvailableVolume } from '../../../shared/volumes/create-volume.ts';
import { omitShared, recordRevert, startWorkload } from '../../../shared/volumes/paused-workloads.ts';
import {
  deleteRecoveryVolume,
  findRevertedHolds,
  holdWorkload,
  limits,
  putWorkloadBack,
  readClaimUse,
  recreateClaim,
  releaseWorkload,
  restorePersistentVolume,
  retainVolume,
  saveDefinitions,
  swapPersistentVolume,
  waitClaimBound,
  waitWorkloadQuiet,
} from '../../../shared/volumes/proxies.ts';
import { volumeObject } from '../../../shared/volumes/volume-object.ts';
import { directInput } from '../direct-steps.ts';
import type { RestorePlanData, RestoreStepState } from '../model.ts';
import { directName } from '../restore-object.ts';
import type { ClaimVolumesPlanData, NewVolume, Replacement } from './model.ts';

/** Well below EC2's burst limit for CreateVolume. */
const concurrentVolumes = 25;

interface Run {
  readonly work: RestorePlanData;
  readonly memory: RestoreStepState;
  readonly context: ScenarioContext;
  readonly identity: { readonly cluster: string; readonly recoveryId: string; readonly workflowId: string };
}

/**
 * All PVCs are replaced while all their workloads are stopped, so no pod starts on a mix of old and new volumes. If
 * `objectSteps` revert objects, they come first too, so that no pod of a later release starts on the restored data.
 */
export function listClaimDataSteps(
  work: RestorePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
  objectSteps: readonly Step[] = [],
): readonly Step[] {
  const { claimData, cluster } = work;
  if (claimData === undefined) return objectSteps;
  const { newVolumes, replacements, workloads } = claimData;
  const { recoveryId, workflowId } = context;
  const run = { work, memory, context, identity: { cluster, recoveryId, workflowId } };
  const start = workloads.length === 0 ? [] : [startWorkloadsStep(run, claimData)];
  return [
    ...newVolumes.map((volume, index) => createVolumeStep(run, volume, index)),
    ...workloads.map((held, index) => stopWorkloadStep(run, held, index)),
    ...(replacements.length === 0 ? [] : [waitUnusedStep(run, claimData)]),
    reserveStep(run, claimData),
    ...replacements.map((replacement, index) => replaceClaimStep(run, replacement, index)),
    ...(claimData.startsLast
      ? [checkStoppedStep(run, claimData), ...objectSteps, checkRevertedStep(run), ...start]
      : [...start, ...objectSteps]),
  ];
}

function createVolumeStep({ work, memory, context, identity }: Run, wanted: NewVolume, index: number): Step {
  const { volume, object, formerPolicy, lineage } = wanted;
  const { pvName, snapshotId, zone } = volume;
  const { namespace = '', name = '' } = object.template.spec.claimRef ?? {};
  const holder = { region: work.region, recoveryId: identity.recoveryId, workflowId: identity.workflowId };
  const undo = async () => {
    // A PVC that is waiting for a volume binds to the PV at once.
    const { binding } = await readClaimUse({
      cluster: work.cluster,
      recoveryId: identity.recoveryId,
      namespace,
      claim: name,
      workloads: [],
    });
    if (binding?.volumeName === pvName || memory.hasReserved)
      return { left: `PV ${pvName} and its EBS volume, for PVC ${namespace}/${name}` };
    await restorePersistentVolume({ ...identity, name: pvName, original: null, claim: { namespace, name } });
    const { deleted } = await deleteRecoveryVolume({ ...holder, pvName, volumeId: null });
    return `deleted ${deleted.join(', ') || 'no volume'}`;
  };
  return {
    id: `create-volume-${index + 1}`,
    ...(index % concurrentVolumes > 0 && { concurrent: true }),
    title: 'Create an EBS volume and its PV from the snapshot',
    target: `PV ${pvName} for PVC ${namespace}/${name}, from ${snapshotId} in ${zone}`,
    effect: 'create',
    expectedSeconds: 30,
    skippable: false,
    undo: { kind: 'revert', title: 'Delete the new PV and EBS volume, unless the PVC uses them', run: undo },
    run: async () => {
      memory.volumeTries ??= {};
      const tries = { attempt: memory.volumeTries[pvName] ?? 1 };
      try {
        const tags = lineage && { lineageTags: toLineageTags(lineage.abandoned) };
        const { volumeId } = await createAvailableVolume({ ...volume, ...holder, ...tags }, tries, context);
        const bound = withLineage(volumeObject(object, { volumeId, zone, claimUid: '' }), lineage);
        // Without a uid the claimRef reserves the PV for the next PVC of that name.
        const desired = { ...bound, spec: { ...bound.spec, claimRef: { ...object.template.spec.claimRef } } };
        if (lineage?.abandoned.length) {
          // The record must outlive the PV and the new volume.
          const saved = { ...desired, spec: { ...desired.spec, persistentVolumeReclaimPolicy: formerPolicy } };
          const input = { ...identity, ...holder, bucket: work.artefactBucket, claim: { namespace, name } };
          await saveToBucket(context.bucketOutage, 'keep the lineage only on the PV and its volume', (isOutageKnown) =>
            saveDefinitions({ ...input, objects: [saved as KubernetesDefinition] }, isOutageKnown),
          );
        }
        await swapPersistentVolume({ ...identity, oldUid: null, claim: null, desired, formerPolicy });
        return `created PV ${pvName} for EBS volume ${volumeId}`;
      } finally {
        memory.volumeTries[pvName] = tries.attempt;
      }
    },
  };
}

/** Without the reconcilers that an earlier workload or the whole restore still needs paused. */
function getReleaseInput({ work, identity }: Run, held: ClaimVolumesPlanData['workloads'][number], index: number) {
  const earlier = [{ reconcilers: work.reconcilers ?? [] }, ...(work.claimData?.workloads.slice(0, index) ?? [])];
  return { ...identity, ...omitShared(held, earlier) };
}

function stopWorkloadStep(run: Run, held: ClaimVolumesPlanData['workloads'][number], index: number): Step {
  const { kind, namespace, name } = held.workload;
  const input = { ...run.identity, ...held };
  const target = `${kind} ${namespace}/${name}`;
  return {
    id: `stop-workload-${index + 1}`,
    title: 'Scale the workload to 0, or suspend it',
    target,
    effect: 'change',
    expectedSeconds: 2,
    skippable: false,
    undo: {
      kind: 'put-back',
      title: `Start ${target} again`,
      run: async () => (await putWorkloadBack(getReleaseInput(run, held, index))).summary,
    },
    run: async () => {
      const { paused } = await holdWorkload(input);
      return `stopped${paused.length === 0 ? '' : `; paused ${paused.join(', ')}`}`;
    },
  };
}

function waitUnusedStep(
  { work: { cluster }, memory, identity }: Run,
  { replacements, workloads }: ClaimVolumesPlanData,
): Step {
  const wait = async () => {
    if (memory.isStopReverted) for (const held of workloads) await holdWorkload({ ...identity, ...held });
    for (const { namespace, name, currentVolume } of replacements) {
      await waitWorkloadQuiet({
        ...{ cluster, namespace, claim: name, volumeName: currentVolume?.name ?? null },
        ...{ completedPodsCount: true, limitSeconds: limits.quiet },
        workloads: workloads
          .map(({ workload, reconcilers }) => ({ ...workload, reconcilers }))
          .filter((one) => one.namespace === namespace),
      });
    }
  };
  return {
    id: 'wait-unused',
    title: 'Wait until no pod uses the PVCs',
    target: replacements.map(({ namespace, name }) => `PVC ${namespace}/${name}`).join(', '),
    effect: 'read',
    expectedSeconds: 10,
    skippable: false,
    undo: null,
    run: async () => {
      try {
        await wait();
      } catch (error) {
        if (failureFacts(error).code === 'hold-reverted') memory.isStopReverted = true;
        throw error;
      }
      return `${plural(replacements.length, 'PVC')} unused`;
    },
  };
}

function reserveStep({ work, memory, context }: Run, { reserved }: ClaimVolumesPlanData): Step {
  return {
    id: 'reserve-volumes',
    title: 'Reserve the PVs for their PVCs, and create the missing PVCs',
    target: `${plural(reserved.count, 'PV')} in ${work.cluster}`,
    effect: 'change',
    expectedSeconds: 2 + Math.ceil(reserved.count / 5),
    // An engine would give the PVCs other volumes.
    skippable: false,
    undo: {
      kind: 'revert',
      title: 'Keep the PVCs and PVs, because they hold data',
      run: async () => ({ left: 'the PVs in the plan may be reserved or bound; a new restore uses them' }),
    },
    run: () => {
      memory.hasReserved = true;
      const restoreName = directName(context.recoveryId);
      return reserveVolumes({
        ...directInput(work, { priorities: [] }, context),
        restoreName,
        modifiers: work.modifiers,
      });
    },
  };
}

function replaceClaimStep({ identity }: Run, replacement: Replacement, index: number): Step {
  const { namespace, name, uid, desired, currentVolume } = replacement;
  const { cluster } = identity;
  const volumeName = desired.spec.volumeName ?? null;
  const claim = { cluster, namespace, claim: name };
  // The former reclaim policy is not restored: Delete would destroy the volume of a Released PV.
  const undo = async () => ({
    left: `PVC ${namespace}/${name} may use PV ${volumeName} already; ${currentVolume === null ? 'it had no PV' : `PV ${currentVolume.name} is kept with its previous data`}`,
  });
  return {
    id: `replace-pvc-${index + 1}`,
    title: 'Set the current PV to Retain, delete the PVC, and recreate it on the PV with the saved data',
    target: `PVC ${namespace}/${name}`,
    effect: 'delete',
    expectedSeconds: 5,
    skippable: false,
    undo: { kind: 'revert', title: 'Keep both PVs', run: undo },
    run: async () => {
      if (currentVolume !== null) await retainVolume({ ...identity, ...currentVolume });
      await recreateClaim({ ...identity, desired, replaceUid: uid });
      const { handle } = await waitClaimBound({ ...claim, volumeName, limitSeconds: limits.bound });
      const kept = currentVolume === null ? '' : `; PV ${currentVolume.name} is kept with the previous data`;
      return `bound to ${volumeName} (${handle})${kept}`;
    },
  };
}

/** Restoring a workload's object also restores its replicas, after which a revert of its stop can no longer be seen. */
function checkStoppedStep({ work: { cluster }, memory }: Run, { workloads }: ClaimVolumesPlanData): Step {
  return {
    id: 'check-stopped',
    title: 'Check that the workloads are still stopped',
    target: plural(workloads.length, 'workload'),
    effect: 'read',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    run: async () => {
      const reverted = await findRevertedHolds({ cluster, workloads });
      for (const message of reverted) recordRevert(memory, message);
      return reverted.join('; ') || 'all are stopped';
    },
  };
}

/** A workload whose update was rejected would start its later release on the restored data. */
function checkRevertedStep({ memory }: Run): Step {
  return {
    id: 'check-reverted',
    title: 'Check that no object was rejected',
    target: 'the restored objects',
    effect: 'read',
    expectedSeconds: 0,
    skippable: true,
    undo: null,
    run: async () => {
      const failed = memory.applied?.failed ?? 0;
      if (failed === 0) return 'no rejection is known';
      throw failure(
        'restore-failed',
        `${plural(failed, 'object')} could not be restored, so a stopped workload may still have its later release`,
        'Check the stopped workloads, and revert them by hand if needed. Then decide `skip` to start them.',
      );
    },
  };
}

function startWorkloadsStep(run: Run, { workloads, startsLast }: ClaimVolumesPlanData): Step {
  return {
    id: 'start-workloads',
    title: 'Start the workloads on the new volumes',
    target: workloads.map(({ workload }) => `${workload.kind} ${workload.namespace}/${workload.name}`).join(', '),
    effect: 'change',
    expectedSeconds: 2,
    skippable: false,
    undo: null,
    run: async () => {
      const summaries: string[] = [];
      for (const [index, held] of [...workloads.entries()].toReversed()) {
        const input = getReleaseInput(run, held, index);
        summaries.push((await (startsLast ? releaseWorkload(input) : startWorkload(input, run.memory))).summary);
      }
      return summaries.join('; ');
    },
  };
}
