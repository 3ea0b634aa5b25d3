/** Runs the steps that restore objects in their place among those of the shared state machine. */

import type { KubernetesDefinition } from '../../../../activities/kubernetes/api/objects.ts';
import type { RecordedPv } from '../../../../activities/restore/core/contract.ts';
import type { SetPvc, VolumeSet } from '../../../../activities/volume-sets/contract.ts';
import { marks } from '../../../../contracts/marks.ts';
import { getPvcKey } from '../../../../contracts/volume-sets.ts';
import { plural } from '../../../../lib/text.ts';
import { saveToBucket } from '../../../engine/bucket-outage.ts';
import { runLimited } from '../../../engine/concurrency.ts';
import { failure } from '../../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { listReverted } from '../../../shared/secrets/describe.ts';
import { listSecretRevertSteps } from '../../../shared/secrets/steps.ts';
import { reserveVolumes, revertUpdated } from '../../../shared/velero/proxies.ts';
import { VolumeMachine } from '../../../shared/volumes/machine.ts';
import { saveDefinitions } from '../../../shared/volumes/proxies.ts';
import { toPv } from '../../../shared/volumes/replacement.ts';
import type { VolumeStepOptions } from '../../../shared/volumes/steps.ts';
import { VolumeSteps } from '../../../shared/volumes/steps.ts';
import { applyAgain, buildListInput, directInput } from '../direct-steps.ts';
import type { RestorePlanData, RestoreStepState } from '../model.ts';
import { directName } from '../restore-object.ts';
import { createSaveUpdatedStep } from '../rollback-steps.ts';
import type { ClaimVolumesPlanData } from './model.ts';
import { listVolumeUndeleteSteps } from './recycle-bin.ts';
import { getClaimRef, listCreatedVolumes, planSets } from './sets.ts';

interface Run {
  readonly work: RestorePlanData;
  readonly memory: RestoreStepState;
  readonly context: ScenarioContext;
}

/**
 * PVCs get their volumes before either engine starts. If `objectSteps` revert objects, the workloads stay stopped until then, so that no pod
 * of a later release starts on the restored data. `otherSets`: those that the plan data of a restore does not have.
 */
export function listClaimDataSteps(
  work: RestorePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
  objectSteps: readonly Step[] = [],
  otherSets: readonly VolumeSet[] = [],
): readonly Step[] {
  const { cluster, region, claimData, reconcilers: stillPaused } = work;
  const run = { work, memory, context };
  const sets = [...otherSets, ...planSets(work)];
  const machine = new VolumeMachine({ cluster, region, stillPaused, listSets: () => sets }, memory, context);
  const startsLast = claimData?.startsLast === true;
  const lists = { region, bucket: work.artefactBucket };
  const hasOldVolumes = Boolean(claimData?.replacements.length);
  const awaited = listAwaitedPvcs(work);
  const volumes = new VolumeSteps(machine, context, {
    objects: startsLast ? planObjectChanges(run, objectSteps) : undefined,
    mayBeLate: (set) => {
      if (otherSets.includes(set) || restoresVolumesWithVelero(work)) return false;
      if (set.pvcs.some((pvc) => awaited.has(getPvcKey(pvc)))) return false;
      return !startsLast || (set.holds.length === 0 && machine.needs(set, 'committed'));
    },
  });
  const undelete = listVolumeUndeleteSteps(work);
  const reserve = claimData === undefined ? [] : [createReserveStep(run, claimData, machine)];
  const applyToLateVolumes = async (): Promise<void> => {
    const { length } = Object.keys(listCreatedVolumes(work, memory));
    if (length > (memory.applied?.volumes ?? length)) await applyAgain(work, memory, context);
  };
  return [
    ...volumes.create(claimData ? { id: 'create-volume-1', label: 'Create the volumes' } : { id: 'make-volumes' }),
    ...undelete,
    ...volumes.stop({ id: 'stop-workload-1', label: 'Stop the workload' }),
    ...reserve,
    ...volumes.bind(
      hasOldVolumes ? { id: 'replace-pvc-1', label: 'Bind the PVCs' } : { id: 'recreate-claim', label: 'Bind the PVC' },
    ),
    ...(work.savesForUndo ? [createSaveUpdatedStep(work, memory, context)] : []),
    ...listSecretRevertSteps(work, { lists, hasOldVolumes }, memory, context),
    ...volumes.start({ id: 'start-workloads', label: 'Start the workloads' }),
    // The other workloads must not wait for a late set.
    ...(startsLast ? [] : objectSteps),
    ...volumes.finishLateSets({ repeats: [...undelete, ...reserve], afterLateSets: applyToLateVolumes }),
  ];
}

/** No pod may find a restored workload or Secret together with the old volume of one of these. */
function listAwaitedPvcs({ awaitedPvcs = [], secrets }: RestorePlanData): ReadonlySet<string> {
  const withSecrets = secrets === undefined ? [] : listReverted(secrets).flatMap(({ pvcs }) => pvcs);
  return new Set([...awaitedPvcs, ...withSecrets]);
}

/** Velero would create a volume of its own for each PV that is missing. */
function restoresVolumesWithVelero({ waves, direct, excludedResources }: RestorePlanData): boolean {
  const all = [...waves, ...(direct?.later ?? [])];
  return (
    !excludedResources.includes('persistentvolumes') &&
    all.some(({ resources }) => resources?.includes('persistentvolumes') ?? true)
  );
}

/** The record must outlive the PV and its volume. */
async function saveLineage({ work, context }: Run, { claim, pv }: RecordedPv): Promise<void> {
  const { cluster, region, artefactBucket: bucket } = work;
  const { recoveryId, workflowId } = context;
  const input = { cluster, region, bucket, recoveryId, workflowId, claim, objects: [pv as KubernetesDefinition] };
  await saveToBucket(context.bucketOutage, 'keep the lineage only on the PV and its volume', (isOutageKnown) =>
    saveDefinitions(input, isOutageKnown),
  );
}

/** The new PVs that replace other data, with the reclaim policies of the backup. */
function listRecordedPvs(
  { newVolumes }: ClaimVolumesPlanData,
  memory: RestoreStepState,
  keys: ReadonlySet<string>,
): RecordedPv[] {
  return newVolumes.flatMap((one) => {
    const claim = getClaimRef(one.object.template);
    if (!one.lineage?.abandoned.length || !keys.has(getPvcKey(claim))) return [];
    const pv = toPv(one, memory.newVolumes?.[getPvcKey(claim)]?.volumeId ?? '');
    return { claim, pv: { ...pv, spec: { ...pv.spec, persistentVolumeReclaimPolicy: one.formerPolicy ?? 'Retain' } } };
  });
}

const concurrentSaves = 25;

function createReserveStep(run: Run, plan: ClaimVolumesPlanData, machine: VolumeMachine): Step {
  const { work, memory, context } = run;
  const { reserved, recordedPvs = [] } = plan;
  const lineages = recordedPvs.map(({ pv: { metadata } }) => [metadata.name, metadata.annotations?.[marks.lineage]]);
  const listPvcs = (isWanted: (set: VolumeSet) => boolean): SetPvc[] =>
    machine
      .listSets()
      .filter(isWanted)
      .flatMap(({ pvcs }) => pvcs);
  const hasOtherPvs = listPvcs((set) => machine.needs(set, 'committed')).length < reserved.count;
  return {
    id: 'reserve-volumes',
    label: 'Reserve the volumes',
    title: 'Reserve the PVs for their PVCs, and create the missing PVCs',
    target: `${plural(reserved.count, 'PV')} in ${work.cluster}`,
    effect: 'change',
    expectedSeconds: 2 + Math.ceil(reserved.count / 5),
    // An engine would give the PVCs other volumes.
    skippable: false,
    undo: {
      kind: 'revert',
      title: 'Keep the retained PVs and their PVCs, because they hold data',
      run: async () =>
        hasOtherPvs
          ? { left: 'the PVs in the plan may be reserved or bound; a new restore uses them' }
          : 'there are none',
    },
    run: async () => {
      const ready = listPvcs((set) => !machine.getState(set).failure && !machine.isCommitted(set));
      const records = [...recordedPvs, ...listRecordedPvs(plan, memory, new Set(ready.map(getPvcKey)))];
      await runLimited(records, concurrentSaves, (one) => saveLineage(run, one));
      const late = listPvcs((set) => machine.findNext(set) === 'created').flatMap(
        ({ newPv }) => newPv?.definition ?? [],
      );
      return reserveVolumes({
        ...directInput(work, { priorities: [] }, context),
        restoreName: directName(context.recoveryId),
        modifiers: work.modifiers,
        ...(lineages.length > 0 && { lineages: Object.fromEntries(lineages) }),
        ...(late.length > 0 && {
          latePvs: Object.fromEntries(late.map(({ metadata, spec }) => [metadata.name, spec.storageClassName ?? ''])),
        }),
      });
    },
  };
}

function planObjectChanges(run: Run, objectSteps: readonly Step[]): VolumeStepOptions['objects'] {
  const { work, memory, context } = run;
  const steps = [...objectSteps, createRevertCheckStep(run)];
  if (!work.savesUpdated) return { steps };
  const revert = async (): Promise<string> => {
    const { savedUpdated: saved } = memory;
    if (saved === undefined) return 'no object was updated';
    return `reverted ${plural(await revertUpdated({ ...buildListInput(work, context), saved }), 'object')}`;
  };
  return { steps: [createSaveUpdatedStep(work, memory, context), ...steps], revert };
}

/** A workload whose update was rejected would start its later release on the restored data. */
function createRevertCheckStep({ work, memory, context }: Run): Step {
  return {
    id: 'check-reverted',
    title: 'Check that no object was rejected',
    target: 'the restored objects',
    effect: 'read',
    expectedSeconds: 0,
    skippable: true,
    undo: null,
    run: async () => {
      if (memory.applied?.isReported) await applyAgain(work, memory, context);
      if (!memory.applied?.failed) return 'no rejection is known';
      memory.applied.isReported = true;
      const abort = work.savesUpdated
        ? '`abort` restores the previous volumes and objects'
        : 'After `abort` they stay stopped';
      throw failure(
        'restore-failed',
        `${plural(memory.applied.failed, 'object')} could not be restored, so a stopped workload may still have its later release`,
        `Remove the cause and decide \`retry\`, or revert the stopped workloads by hand and decide \`skip\` to start them. ${abort}.`,
      );
    },
  };
}
