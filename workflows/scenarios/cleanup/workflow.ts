import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { CleanupInput } from './contract.ts';
import { type CleanupFacts, type CleanupPlanData, decide, identifyPlan } from './decide.ts';
import { type CleanupStepState, checkRemoved, remove } from './steps.ts';

/** Removes what finished recoveries have kept for an undo, once newer backups exist. */
export async function cleanup(input: CleanupInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<CleanupInput, CleanupFacts, CleanupPlanData, CleanupStepState> = {
  slug: 'cleanup',
  plansInActivity: true,
  target: ({ cluster }) => `leftovers in ${cluster}`,
  assess,
  decide,
  identify: identifyPlan,
  scopes: ({ leftovers }) => [
    ...new Set(leftovers.map(({ namespace, pvc }) => `namespaces/${namespace}/claims/${pvc}`)),
  ],
  memory: () => ({}),
  steps: (plan, state) => [
    ...remove('exclusion', plan, state),
    ...remove('volume', plan, state),
    ...remove('snapshot', plan, state),
    ...remove('policy', plan, state),
  ],
  verify: (plan, state) => [checkRemoved(plan, state)],
};
