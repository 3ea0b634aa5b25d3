/**
 * Gives PVCs their volumes before either engine starts, with the activities of volume-rebind. No volume is ever deleted, except a new
 * one that no PVC can have used.
 */

import type { KubernetesDefinition } from '../../../../activities/kubernetes/api/objects.ts';
import type { RecordedPv } from '../../../../activities/restore/core/contract.ts';
import { marks } from '../../../../contracts/marks.ts';
import { plural } from '../../../../lib/text.ts';
import { saveToBucket } from '../../../engine/bucket-outage.ts';
import { failure } from '../../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { reserveVolumes } from '../../../shared/velero/proxies.ts';
import { concurrentVolumes, toPv, VolumeExecutor, type VolumeReplacement } from '../../../shared/volumes/executor.ts';
import {
  findRevertedHolds,
  limits,
  readClaimUse,
  recreateClaim,
  retainVolume,
  saveDefinitions,
  waitClaimBound,
} from '../../../shared/volumes/proxies.ts';
import { describeHeld, recordRevert, type UnusedPvc, WorkloadHolds } from '../../../shared/volumes/workload-holds.ts';
import { directInput } from '../direct-steps.ts';
import type { RestorePlanData, RestoreStepState } from '../model.ts';
import { directName } from '../restore-object.ts';
import type { ClaimVolumesPlanData, Replacement } from './model.ts';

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
  const { newVolumes, replacements, startsLast: isRestored, clientCount = 0 } = claimData;
  const workloads = claimData.workloads.map((held) => ({ ...held, ...(isRestored && { isRestored }) }));
  const { recoveryId, workflowId } = context;
  const run = { work, memory, context, identity: { cluster, recoveryId, workflowId } };
  const holds = new WorkloadHolds(run.identity, workloads, memory, work.reconcilers);
  const stops = workloads.map((held, index) =>
    holds.createStopStep(held, `stop-workload-${index + 1}`, 'Scale the workload to 0, or suspend it'),
  );
  const start = workloads.length === 0 ? [] : [startWorkloadsStep(holds, claimData)];
  return [
    ...newVolumes.map((volume, index) => createVolumeStep(run, volume, index)),
    ...stops.slice(0, clientCount),
    ...(clientCount === 0 ? [] : [waitClientsStep(run, claimData)]),
    ...stops.slice(clientCount),
    ...(replacements.length === 0 ? [] : [waitUnusedStep(holds, claimData)]),
    reserveStep(run, claimData),
    ...replacements.map((one, index) => holds.guard(replaceClaimStep(run, one, index), toUnusedPvc(one))),
    ...(claimData.startsLast
      ? [checkStoppedStep(run, claimData), ...objectSteps, checkRevertedStep(run), ...start]
      : [...start, ...objectSteps]),
  ];
}

/** The record must outlive the PV and its volume. */
async function saveLineage({ work, context, identity }: Run, { claim, pv }: RecordedPv): Promise<void> {
  const input = { ...identity, region: work.region, bucket: work.artefactBucket, claim };
  await saveToBucket(context.bucketOutage, 'keep the lineage only on the PV and its volume', (isOutageKnown) =>
    saveDefinitions({ ...input, objects: [pv as KubernetesDefinition] }, isOutageKnown),
  );
}

function createVolumeStep(run: Run, wanted: VolumeReplacement, index: number): Step {
  const { work, memory, context, identity } = run;
  const { volume, object, formerPolicy, lineage } = wanted;
  const { pvName, snapshotId, zone } = volume;
  const { namespace = '', name = '' } = object.template.spec.claimRef ?? {};
  const executor = new VolumeExecutor(work, context);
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
    return executor.rollBack(wanted);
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
      const { volumeId } = await executor.create(wanted, [memory.volumeTries, pvName]);
      if (lineage?.abandoned.length) {
        const pv = toPv(wanted, volumeId);
        const saved = { ...pv, spec: { ...pv.spec, persistentVolumeReclaimPolicy: formerPolicy } };
        await saveLineage(run, { claim: { namespace, name }, pv: saved as RecordedPv['pv'] });
      }
      await executor.bind(wanted, volumeId, null);
      return `created PV ${pvName} for EBS volume ${volumeId}`;
    },
  };
}

function toUnusedPvc({ namespace, name, currentVolume }: Replacement): UnusedPvc {
  return { namespace, claim: name, volumeName: currentVolume?.name ?? null, completedPodsCount: true };
}

/** The databases still run, so that a Job can finish. */
function waitClientsStep(
  { identity, memory }: Run,
  { workloads, clientCount, replacements }: ClaimVolumesPlanData,
): Step {
  const clients = workloads.slice(0, clientCount);
  const holds = new WorkloadHolds(identity, clients, memory);
  const owners = clients.map(({ workload }) => workload.uid);
  return {
    id: 'wait-later-release',
    title: 'Wait until the pods and Jobs of the later release have exited',
    target: plural(clients.length, 'workload'),
    effect: 'read',
    expectedSeconds: 10,
    skippable: true,
    undo: null,
    run: async () => {
      for (const pvc of new Map(replacements.map((one) => [one.namespace, toUnusedPvc(one)])).values())
        await holds.waitUnused({ ...pvc, volumeName: null, owners });
      return 'all have exited';
    },
  };
}

function waitUnusedStep(holds: WorkloadHolds, { replacements }: ClaimVolumesPlanData): Step {
  return {
    id: 'wait-unused',
    title: 'Wait until no pod uses the PVCs',
    target: replacements.map(({ namespace, name }) => `PVC ${namespace}/${name}`).join(', '),
    effect: 'read',
    expectedSeconds: 10,
    skippable: false,
    undo: null,
    run: async () => {
      for (const replacement of replacements) await holds.waitUnused(toUnusedPvc(replacement));
      return `${plural(replacements.length, 'PVC')} unused`;
    },
  };
}

function reserveStep(run: Run, { reserved, recordedPvs = [] }: ClaimVolumesPlanData): Step {
  const { work, memory, context } = run;
  const lineages = recordedPvs.map(({ pv: { metadata } }) => [metadata.name, metadata.annotations?.[marks.lineage]]);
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
    run: async () => {
      for (const one of recordedPvs) await saveLineage(run, one);
      memory.hasReserved = true;
      const restoreName = directName(context.recoveryId);
      return reserveVolumes({
        ...directInput(work, { priorities: [] }, context),
        restoreName,
        modifiers: work.modifiers,
        ...(lineages.length > 0 && { lineages: Object.fromEntries(lineages) }),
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

function startWorkloadsStep(holds: WorkloadHolds, { workloads }: ClaimVolumesPlanData): Step {
  return {
    id: 'start-workloads',
    title: 'Start the workloads on the new volumes',
    target: workloads.map(describeHeld).join(', '),
    effect: 'change',
    expectedSeconds: 2,
    skippable: false,
    undo: null,
    run: () => holds.start(),
  };
}
