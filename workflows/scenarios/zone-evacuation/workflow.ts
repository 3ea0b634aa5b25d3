import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { createDetachStep } from '../../shared/volumes/detach-step.ts';
import { VolumeMachine } from '../../shared/volumes/machine.ts';
import { VolumeSteps } from '../../shared/volumes/steps.ts';
import { assess } from './assess.ts';
import type { ZoneEvacuationInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { outlineEvacuation } from './draft.ts';
import { checkTestsOfSnapshots, createReturnStep, dryRunVolumes, listGuardSteps } from './guard-steps.ts';
import type { ZoneFacts, ZonePlanData, ZoneStepState } from './model.ts';
import { createMemory, type EndPlanData, type EvacuationPlanData, hasSeveralSets } from './model.ts';
import { createSaveStep } from './saved-pvs.ts';
import type { PlannedVolumes } from './sets.ts';
import { planSets } from './sets.ts';
import { createSnapshotStep, followLateSnapshots } from './snapshots.ts';
import {
  addCapacity,
  deletePods,
  endZonalShift,
  evacuateLateNodes,
  fenceNodes,
  releaseHeldPvs,
  shiftTraffic,
  unfenceNodes,
  waitForWorkloads,
} from './steps.ts';
import { checks, getOutcomeScope, listRestorePoints, reportDataLoss } from './verify.ts';

/** Moves the pods and volumes of one Availability Zone to the others, or ends that evacuation. */
export async function zoneEvacuation(input: ZoneEvacuationInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<ZoneEvacuationInput, ZoneFacts, ZonePlanData, ZoneStepState> = {
  slug: 'zone-evacuation',
  plansInActivity: true,
  checkpointed: true,
  target: ({ zone }) => `zone ${zone}`,
  assess,
  decide,
  dryRun: async (plan, context) =>
    (await Promise.all([dryRunVolumes(plan, context), checkTestsOfSnapshots(plan, context)])).flat(),
  outline: (work, facts) => (work.kind === 'end' ? { routine: [] } : outlineEvacuation(work, facts)),
  identify: identifyPlan,
  scopes: (work) => [
    'nodes',
    ...new Set(work.kind === 'end' ? [] : work.moves.map(({ namespace }) => `namespaces/${namespace}/claims`)),
  ],
  memory: createMemory,
  steps: (plan, state, context) =>
    plan.kind === 'end' ? endEvacuation(plan, context) : evacuate(plan, state, context),
  verify: checks,
  outcomeScope: getOutcomeScope,
  restoredFrom: listRestorePoints,
  report: reportDataLoss,
};

/**
 * The zone is fenced before a pod is deleted, and pods are deleted before their volumes are snapshotted, so that a
 * reachable volume loses nothing. New nodes launch while the volumes move.
 */
function evacuate(plan: EvacuationPlanData, state: ZoneStepState, context: ScenarioContext): Step[] {
  const { cluster, region, moves, shiftMinutes } = plan;
  const takesSnapshots = moves.length > 0 && plan.snapshotTimeoutSeconds > 0;
  const plannedVolumes: PlannedVolumes = new Map();
  const listSets = (): VolumeSet[] => planSets(plan, state, plannedVolumes);
  const options = { cluster, region, listSets, stopsFirst: true, skipsStop: !takesSnapshots };
  const machine = new VolumeMachine(options, state, context);
  const volumes = new VolumeSteps(machine, context, { leavesFailedSets: true });
  const savePvs = moves.length === 0 ? [] : [createSaveStep(plan, state, context)];
  return [
    ...(shiftMinutes === null ? [] : [shiftTraffic(plan, shiftMinutes, state, context)]),
    fenceNodes(plan, context),
    ...(plan.additions.length === 0 ? [] : [addCapacity(plan, state, context)]),
    ...listGuardSteps(plan, state, context),
    ...volumes.stop({ id: 'hold-pvs', label: 'Recreate the PVs on hold' }),
    deletePods(plan, state, context, machine),
    ...(takesSnapshots ? [createSnapshotStep(plan, state, context)] : []),
    ...volumes.create({ id: 'create-volumes', label: 'Create the volumes' }),
    ...savePvs,
    ...volumes.bind({ id: 'move-pvcs', label: 'Replace the pods and PVs' }),
    ...volumes.finishLateSets({
      name: { id: 'move-late-pvcs', label: 'Move late PVCs' },
      repeats: savePvs,
      ...(takesSnapshots && hasSeveralSets(plan) && followLateSnapshots(plan, state, context)),
    }),
    waitForWorkloads(plan, state, context),
    evacuateLateNodes(plan, state, context),
    ...(moves.length === 0 ? [] : [createReturnStep(plan, state, context, machine)]),
  ];
}

function endEvacuation(plan: EndPlanData, context: ScenarioContext): Step[] {
  const { attached = [] } = plan.leftovers ?? {};
  return [
    ...(attached.length === 0 ? [] : [createDetachStep(plan.cluster, attached, context)]),
    ...releaseHeldPvs(plan, context),
    ...(plan.cancelsShift ? [endZonalShift(plan)] : []),
    unfenceNodes(plan),
  ];
}
