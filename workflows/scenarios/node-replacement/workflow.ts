import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { NodeReplacementInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { createFenceSteps, createRescheduleSteps } from './fence-steps.ts';
import { createKarpenterSteps, createPauseSteps } from './karpenter-steps.ts';
import { reportLoss } from './local-checks.ts';
import type { NodeFacts, ReplacementPlanData, ReplacementStepState } from './model.ts';
import { outlinePlan } from './outline.ts';
import { addNodes, suspendGroups, tagGroups } from './steps.ts';
import { createReleaseSteps } from './terminated.ts';
import { checks, getOutcomeScope } from './verify.ts';
import {
  drainWave,
  emptyWave,
  fenceWave,
  launchWave,
  listWaves,
  terminateWave,
  type WaveContext,
} from './wave-steps.ts';

/** Replaces dead nodes, drains and replaces live ones, or adds nodes. */
export async function nodeReplacement(
  input: NodeReplacementInput,
  carry?: ContinueAsNewState,
): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<NodeReplacementInput, NodeFacts, ReplacementPlanData, ReplacementStepState> = {
  slug: 'node-replacement',
  plansInActivity: true,
  checkpointed: true,
  target: ({ autoScalingGroups, cluster }) => autoScalingGroups?.join(', ') ?? `nodes of ${cluster}`,
  assess,
  decide,
  outline: outlinePlan,
  identify: identifyPlan,
  scopes: () => ['nodes'],
  memory: () => ({ grown: false }),
  steps: listSteps,
  verify: checks,
  outcomeScope: getOutcomeScope,
  report: reportLoss,
};

/**
 * Waves are sequential, so instances that do not join stop the run if pods need them. Fence-only nodes follow the dead
 * waves, which provide capacity for their pods, and precede the drains, which a PodDisruptionBudget would block while those
 * pods are down. Karpenter's nodes are the last of the dead ones, because its controller usually runs on the others.
 */
function listSteps(plan: ReplacementPlanData, state: ReplacementStepState, context: ScenarioContext): Step[] {
  return [
    ...(plan.groups.length === 0 ? [] : [suspendGroups(plan, state, context)]),
    ...(plan.unresized === undefined ? [] : [tagGroups(plan, plan.unresized, context)]),
    ...createPauseSteps(plan, context),
    ...listWaves('dead', plan, state, context)
      .flatMap(replaceDeadNodes)
      // Concurrently with the first launch.
      .toSpliced(1, 0, ...createReleaseSteps(plan, context)),
    ...createFenceSteps(plan, context),
    ...createKarpenterSteps(plan, context),
    ...listWaves('drained', plan, state, context).flatMap(replaceLiveNodes),
    ...addNodes(plan, state, context),
    ...createRescheduleSteps(plan),
  ];
}

/** The fence starts together with the launch. */
function replaceDeadNodes(wave: WaveContext): Step[] {
  return [...(wave.wave.keepsSize ? [] : [launchWave(wave)]), fenceWave(wave), terminateWave(wave), emptyWave(wave)];
}

function replaceLiveNodes(wave: WaveContext): Step[] {
  return [launchWave(wave), drainWave(wave), terminateWave(wave)];
}
