import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { ConsistencyCheckInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { CheckFacts, CheckPlanData, CheckStepState } from './model.ts';
import { recordBaseline, runChecks, waitUntilInitialized } from './steps.ts';
import { verify } from './verify.ts';

/** Checks databases and services, and compares their counts with a baseline or records one. */
export async function consistencyCheck(
  input: ConsistencyCheckInput,
  carry?: ContinueAsNewState,
): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<ConsistencyCheckInput, CheckFacts, CheckPlanData, CheckStepState> = {
  slug: 'consistency-check',
  target: ({ cluster, namespace }) => (namespace === undefined ? `data of ${cluster}` : `data of ${namespace}`),
  assess,
  decide,
  identify: identifyPlan,
  scopes: ({ namespace, afterRestore }) => (afterRestore ? [] : [`consistency/${namespace ?? ''}`]),
  memory: () => ({ answers: {}, baseline: null }),
  steps: (plan, state, context) => [
    ...(plan.afterRestore ? [waitUntilInitialized(plan)] : []),
    ...runChecks(plan, state, context),
    ...(plan.record ? [recordBaseline(plan, state, context)] : []),
  ],
  verify,
};
