import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { plural } from '../../../lib/text.ts';
import { describeHistory, saveToBucket } from '../../engine/bucket-outage.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { listSecretRestartSteps, listSecretRevertSteps } from '../../shared/secrets/steps.ts';
import { createDetachStep } from '../../shared/volumes/detach-step.ts';
import type { Transition } from '../../shared/volumes/machine.ts';
import { VolumeMachine } from '../../shared/volumes/machine.ts';
import { listMarkSteps } from '../../shared/volumes/mark-copies.ts';
import { listPeerSnapshotSteps } from '../../shared/volumes/peer-snapshots.ts';
import { saveDefinitions } from '../../shared/volumes/proxies.ts';
import type { HeldWorkloadPlan } from '../../shared/volumes/quiesce.ts';
import type { VolumeStepOptions } from '../../shared/volumes/steps.ts';
import { listVolumeSteps } from '../../shared/volumes/steps.ts';
import { importSnapshot, listProvisioningSteps } from './csi/steps.ts';
import { listFreshSnapshotSteps } from './ebs/move-zone.ts';
import { claimTarget, identityOf, isCopyPlan, isCsiPlan, type RebindPlanData, type RebindStepState } from './model.ts';
import { listOnlyMemberSteps } from './operator/steps.ts';
import { createFlushStep, listPromotionSteps } from './peers/steps.ts';
import { listBatchWorkloads, listParts } from './pod-batch.ts';
import { withChosenSnapshot } from './recycle-bin/snapshots.ts';
import { undeleteSnapshots, undeleteVolume } from './recycle-bin/steps.ts';
import { planSet } from './sets.ts';
import { fetchSnapshot, stageStep } from './sources/steps.ts';
import { listReadySteps } from './wait-ready.ts';

/** Obtains the source and saves the definitions. The shared state machine then replaces the volumes. */
export function steps(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  const { cluster, region, source } = work;
  const ebs = work.volumeObject === null ? null : work;
  const fresh = source.kind === 'ebs-snapshot' ? source.fresh : undefined;
  const listSets = (): VolumeSet[] => [planSet(work, memory)];
  const machine = new VolumeMachine({ cluster, region, listSets, stopsFirst: fresh !== undefined }, memory, context);
  const forEachPvc = (list: typeof saveObjects): Step[] =>
    listParts(work, memory).flatMap((part, index) =>
      list(part.work, part.memory, context).map((step) =>
        index === 0 ? step : { ...step, id: `${step.id}-${index + 1}` },
      ),
    );
  // Release 0.3.0 left no record of these steps, but it began no transition without them.
  const precede = (phase: Transition, list: readonly Step[]): Step[] =>
    list.map((step) => ({
      ...step,
      observed: { hasHappened: () => listSets().every((set) => machine.hasReached(set, phase)) },
    }));
  const save = forEachPvc(saveObjects);
  const [early, final] = ebs && fresh ? listFreshSnapshotSteps(ebs, memory, context, fresh) : [];
  // The first save does not know the time of the fresh snapshot.
  const saveLineage = save.map((step) => ({
    ...step,
    id: 'save-lineage',
    title: 'Save the lineage of the new volume',
  }));
  const member = listOnlyMemberSteps(work, context);
  const strays = ebs?.attachedTo?.map((node) => ({ pvName: ebs.volumeObject.name, node })) ?? [];
  const lists = { region, bucket: work.bucket };
  const secrets = listSecretRevertSteps(work, { lists, hasOldVolumes: true }, memory, context);
  const workloads = listBatchWorkloads(work);
  return [
    ...forEachPvc(listSourceSteps),
    ...(early && !fresh?.replica ? [early] : []),
    ...precede('bound', isCsiPlan(work) ? importSnapshot(work, memory, context) : []),
    ...precede(fresh ? 'created' : 'bound', save),
    ...listVolumeSteps(machine, context, {
      ids: listStepIds(work, workloads),
      createsConcurrently: save.length > 0 && fresh === undefined,
      // After the PV is set to Retain, so that the driver does not delete the volume again.
      afterCreate: ebs ? undeleteVolume(ebs) : [],
      afterStop: [
        ...listPeerSnapshotSteps(work, memory, context),
        ...(fresh?.replica ? [createFlushStep(work, fresh.replica)] : []),
        ...(final ? [final, ...precede('created', saveLineage)] : []),
      ],
      afterBind: [
        ...(strays.length === 0 ? [] : [createDetachStep(cluster, strays, context)]),
        ...secrets,
        ...member.before,
      ],
      objects: { steps: member.primary },
      afterStart: [...listPromotionSteps(work), ...member.after],
    }),
    ...listProvisioningSteps(work, memory),
    ...listMarkSteps(work, memory, context),
    ...listReadySteps({ ...work, workloads }, machine, context),
    ...member.ready,
    ...listSecretRestartSteps(work, memory),
  ];
}

function listSourceSteps(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  if (isCopyPlan(work)) return [stageStep(work, memory, context)];
  return isCsiPlan(work) ? [] : [...undeleteSnapshots(work, memory), ...fetchSnapshot(work, memory, context)];
}

function listStepIds(
  { source, volumeObject }: RebindPlanData,
  [held]: readonly HeldWorkloadPlan[],
): VolumeStepOptions['ids'] {
  const name = held?.pod ? `pod-${held.pod.name}` : `${held?.workload.kind}-${held?.workload.name}`.toLowerCase();
  return {
    created: source.kind === 'ebs-snapshot' ? 'create-volume' : 'retain-old-volume',
    stopped: held === undefined ? 'wait-quiet' : `hold-${name}`,
    bound: volumeObject === null ? 'replace-claim' : 'swap-volume-object',
    started: 'start-workload',
  };
}

/** Saves the definitions outside the cluster before anything is deleted. */
export function saveObjects(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  if (work.save.length === 0) return [];
  return [
    {
      id: 'save-definitions',
      title: 'Save the PVC and PV definitions',
      target: claimTarget(work),
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: null,
      run: async () => {
        const { region, bucket, namespace, claim, save } = work;
        // The saved copy of the lineage outlives the PVC, the PV and the new volume.
        const { lineage } = withChosenSnapshot(work, memory);
        const input = {
          ...identityOf(work, context),
          region,
          bucket,
          claim: { namespace, name: claim },
          objects: save.map((definition) => withLineage(definition, lineage)),
        };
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
        return `${plural(saved.objects, 'object')} in ${saved.uri}`;
      },
    },
  ];
}
