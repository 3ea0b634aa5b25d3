import type { SaveDefinitionsInput, SavedDefinitions } from '../../../activities/storage/reports/contract.ts';
import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { plural } from '../../../lib/text.ts';
import { describeHistory, saveToBucket } from '../../engine/bucket-outage.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { listSecretRevertSteps } from '../../shared/secrets/steps.ts';
import { createDetachStep } from '../../shared/volumes/detach-step.ts';
import type { Transition } from '../../shared/volumes/machine.ts';
import { VolumeMachine } from '../../shared/volumes/machine.ts';
import { listPeerSnapshotSteps } from '../../shared/volumes/peer-snapshots.ts';
import { saveDefinitions } from '../../shared/volumes/proxies.ts';
import { VolumeSteps } from '../../shared/volumes/steps.ts';
import { importSnapshot, listProvisioningSteps } from './csi/steps.ts';
import { listFreshSnapshotSteps } from './ebs/move-zone.ts';
import {
  claimTarget,
  type FreshSnapshot,
  identityOf,
  isCopyPlan,
  isCsiPlan,
  type RebindPlanData,
  type RebindStepState,
} from './model.ts';
import { listOnlyMemberSteps } from './operator/steps.ts';
import { createFlushStep, listPromotionSteps } from './peers/steps.ts';
import { listBatchWorkloads, listParts } from './pod-batch.ts';
import { withChosenSnapshot } from './recycle-bin/snapshots.ts';
import { undeleteSnapshots, undeleteVolume } from './recycle-bin/steps.ts';
import { planSet } from './sets.ts';
import { fetchSnapshot, stageStep } from './sources/steps.ts';
import { listReadySteps } from './wait-ready.ts';

export interface Rebind {
  readonly plan: RebindPlanData;
  readonly state: RebindStepState;
  readonly context: ScenarioContext;
  readonly machine: VolumeMachine;
  readonly volumes: VolumeSteps;
  /** Set if the source is a snapshot that the recovery takes of an intact volume. */
  readonly fresh: FreshSnapshot | undefined;
  /** Empty unless the PVC belongs to the last member of an operator's database. */
  readonly member: ReturnType<typeof listOnlyMemberSteps>;
}

export function createRebind(plan: RebindPlanData, state: RebindStepState, context: ScenarioContext): Rebind {
  const { cluster, region, source } = plan;
  const fresh = source.kind === 'ebs-snapshot' ? source.fresh : undefined;
  const listSets = (): VolumeSet[] => [planSet(plan, state)];
  const machine = new VolumeMachine({ cluster, region, listSets, stopsFirst: fresh !== undefined }, state, context);
  const member = listOnlyMemberSteps(plan, context);
  const volumes = new VolumeSteps(machine, context, {
    objects: { steps: member.primary },
    afterStart: [...listPromotionSteps(plan), ...member.after],
  });
  return { plan, state, context, machine, volumes, fresh, member };
}

/** Undeletes, copies or stages a source that cannot be used as it is. */
export function obtainSources(rebind: Rebind): Step[] {
  const { plan, state, context, fresh } = rebind;
  const [early] =
    plan.volumeObject && fresh && !fresh.replica ? listFreshSnapshotSteps(plan, state, context, fresh) : [];
  return [
    ...forEachPvc(rebind, listSourceSteps),
    ...(early ? [early] : []),
    ...precede(rebind, 'bound', isCsiPlan(plan) ? importSnapshot(plan, state, context) : []),
  ];
}

export function saveOldDefinitions(rebind: Rebind): Step[] {
  return precede(rebind, rebind.fresh ? 'created' : 'bound', forEachPvc(rebind, saveObjects));
}

export function createVolumes(rebind: Rebind): Step[] {
  const { plan, volumes, fresh } = rebind;
  const name =
    plan.source.kind === 'ebs-snapshot'
      ? { id: 'create-volume', label: 'Create the volumes' }
      : { id: 'retain-old-volume' };
  // The creation needs nothing of the save.
  const followsSave = forEachPvc(rebind, saveObjects).length > 0 && fresh === undefined;
  return [
    ...volumes.create({ ...name, ...(followsSave && { concurrent: true }) }),
    // After the PV is set to Retain, so that the driver does not delete the volume again.
    ...(plan.volumeObject === null ? [] : undeleteVolume(plan)),
  ];
}

/** Also snapshots a peer that would lose its newer data. */
export function stopWorkloads({ plan, state, context, volumes }: Rebind): Step[] {
  const [held] = listBatchWorkloads(plan);
  const name = held?.pod ? `pod-${held.pod.name}` : `${held?.workload.kind}-${held?.workload.name}`.toLowerCase();
  return [
    ...volumes.stop(
      held === undefined
        ? { id: 'wait-quiet', label: 'Wait until the PVC is unused' }
        : { id: `hold-${name}`, label: 'Stop the workload' },
    ),
    ...listPeerSnapshotSteps(plan, state, context),
  ];
}

export function takeFinalSnapshot(rebind: Rebind, fresh: FreshSnapshot): Step[] {
  const { plan, state, context } = rebind;
  const flush = fresh.replica ? [createFlushStep(plan, fresh.replica)] : [];
  if (plan.volumeObject === null) return flush;
  const [, final] = listFreshSnapshotSteps(plan, state, context, fresh);
  // The first save does not know the time of the fresh snapshot.
  const title = 'Save the lineage of the new volume';
  const saveLineage = forEachPvc(rebind, saveObjects).map((step) => ({
    ...step,
    id: 'save-lineage',
    title,
    label: title,
  }));
  return [...flush, final, ...precede(rebind, 'created', saveLineage)];
}

export function bindVolumes({ plan, context, volumes }: Rebind): Step[] {
  if (plan.volumeObject === null) return volumes.bind({ id: 'replace-claim', label: 'Recreate the PVC' });
  const pvName = plan.volumeObject.name;
  const strays = plan.attachedTo?.map((node) => ({ pvName, node })) ?? [];
  return [
    ...volumes.bind({ id: 'swap-volume-object', label: 'Bind the PVC' }),
    ...(strays.length === 0 ? [] : [createDetachStep(plan.cluster, strays, context)]),
  ];
}

export function revertSecrets({ plan, state, context }: Rebind): Step[] {
  const lists = { region: plan.region, bucket: plan.bucket };
  return listSecretRevertSteps(plan, { lists, hasOldVolumes: true }, state, context);
}

/** The point of no return. Also promotes a database that starts as a standby. */
export function startWorkloads({ plan, state, volumes }: Rebind): Step[] {
  return [
    ...volumes.start({ id: 'start-workload', label: 'Start the workload' }),
    ...listProvisioningSteps(plan, state),
  ];
}

export function waitForPods({ plan, state, machine, context }: Rebind): Step[] {
  return listReadySteps({ ...plan, workloads: listBatchWorkloads(plan) }, state, machine, context);
}

function forEachPvc({ plan, state, context }: Rebind, list: typeof saveObjects): Step[] {
  return listParts(plan, state).flatMap((part, index) =>
    list(part.work, part.memory, context).map((step) =>
      index === 0 ? step : { ...step, id: `${step.id}-${index + 1}` },
    ),
  );
}

/** No transition begins without these steps, so a run that finds the transition done need not repeat them. */
function precede({ machine }: Rebind, transition: Transition, steps: readonly Step[]): Step[] {
  const hasHappened = (): boolean => machine.listSets().every((set) => machine.hasReached(set, transition));
  return steps.map((step) => ({ ...step, observed: { hasHappened } }));
}

function listSourceSteps(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  if (isCopyPlan(work)) return [stageStep(work, memory, context)];
  return isCsiPlan(work) ? [] : [...undeleteSnapshots(work, memory), ...fetchSnapshot(work, memory, context)];
}

/** Saves the definitions outside the cluster before anything is deleted. */
export function saveObjects(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  if (work.save.length === 0) return [];
  return [
    {
      id: 'save-definitions',
      label: 'Save the definitions',
      title: 'Save the PVC and PV definitions',
      target: claimTarget(work),
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: null,
      ...(work.companions === undefined && { batchStage: 'saved' }),
      run: async () => {
        const { namespace, claim, save } = work;
        const input = toSaveInput(work, memory, context);
        const saved = await saveToBucket(
          context.bucketOutage,
          'keep the definitions in the workflow history',
          (isOutageKnown) => saveDefinitions(input, isOutageKnown),
        );
        if (saved === null) {
          // Temporal stored the input when the activity was scheduled.
          const location = `${describeHistory()}, as the input of the saveDefinitions activity`;
          context.bucketOutage.record(`The previous definitions of ${namespace}/${claim} are in ${location}.`);
          return `${plural(save.length, 'object')} in ${location}`;
        }
        return describeSave(saved);
      },
    },
  ];
}

export function toSaveInput(
  work: RebindPlanData,
  memory: RebindStepState,
  context: ScenarioContext,
): SaveDefinitionsInput {
  const { region, bucket, namespace, claim, save } = work;
  // The saved copy of the lineage outlives the PVC, the PV and the new volume.
  const { lineage } = withChosenSnapshot(work, memory);
  return {
    ...identityOf(work, context),
    region,
    bucket,
    claim: { namespace, name: claim },
    objects: save.map((definition) => withLineage(definition, lineage)),
  };
}

export function describeSave({ objects, uri }: SavedDefinitions): string {
  return `${plural(objects, 'object')} in ${uri}`;
}
