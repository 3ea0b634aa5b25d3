/** Other scenarios may import only this module and the contract. */

import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { NodeReplacementInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { reportLoss } from './local-checks.ts';
import type { NodeFacts, ReplacementPlanData, ReplacementStepState } from './model.ts';
import { outlinePlan } from './outline.ts';
import { steps } from './steps.ts';
import { checks, getOutcomeScope } from './verify.ts';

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
  steps,
  verify: checks,
  outcomeScope: getOutcomeScope,
  report: reportLoss,
};
