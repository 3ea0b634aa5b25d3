/** Other scenarios may import only this module and the contract. */

import { restoreTarget } from '../../../contracts/restore-point-key.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { getRestoreOutcomeScope } from '../../shared/velero/selection.ts';
import { reportReplacements } from '../../shared/volumes/replaced.ts';
import { dryRunVolumes } from './claim-data/verify.ts';
import type { NamespaceRestoreInput } from './contract.ts';
import { kastenChecks, kastenSteps } from './kasten/steps.ts';
import type { KastenPlanData, RestorePlanData, RestoreStepState, ToolFacts } from './model.ts';
import { outlinePlan } from './outline.ts';
import { identifyPlan, restoredFromKasten, restoredFromVelero } from './plan-identity.ts';
import { steps } from './steps.ts';
import { assessTools } from './tools/assess.ts';
import { chooseTool } from './tools/choose.ts';
import { checks } from './verify.ts';

export { assess, type RestoringInput } from './assess.ts';
export { describeReplacedData } from './claim-data/plan.ts';
export { assessClaimData, dryRunVolumes } from './claim-data/verify.ts';
export { decide } from './decide.ts';
export { noCancelWarning } from './draft.ts';
export { findEarlierState } from './earlier-state.ts';
export type { ClaimDataFacts, RestoreFacts, RestorePlanData, RestoreStepState } from './model.ts';
export { createIngressClassStep } from './neutralised.ts';
export { outlinePlan } from './outline.ts';
export { identifyVeleroRestore, restoredFromVelero } from './plan-identity.ts';
export { directName } from './restore-object.ts';
export { needsVelero, steps } from './steps.ts';
export { checks } from './verify.ts';

export const scenario: Scenario<NamespaceRestoreInput, ToolFacts, RestorePlanData | KastenPlanData, RestoreStepState> =
  {
    slug: 'namespace-restore',
    plansInActivity: true,
    checkpointed: true,
    target: (input) => restoreTarget(input, input.backup ?? 'latest'),
    assess: assessTools,
    decide: chooseTool,
    dryRun: async (work, context) => ('points' in work ? [] : dryRunVolumes(work, context)),
    outline: (work, { velero }, { input }) =>
      'points' in work || !velero ? { routine: [] } : outlinePlan(work, velero, input),
    identify: identifyPlan,
    scopes: ({ targets }) => targets?.map((name) => `namespaces/${name}`) ?? [''],
    memory: () => ({ attempts: [], restores: [], saved: null, judgement: null }),
    steps: (work, ...rest) => ('points' in work ? kastenSteps(work, ...rest) : steps(work, ...rest)),
    verify: (work, ...rest) => ('points' in work ? kastenChecks(work, ...rest) : checks(work, ...rest)),
    outcomeScope: (input, { velero }, work) =>
      getRestoreOutcomeScope(input, work !== null && 'points' in work ? null : (velero?.survey ?? null)),
    report: (_work, memory) => reportReplacements(memory),
    restoredFrom: (work, memory) =>
      'points' in work ? restoredFromKasten(work, memory) : restoredFromVelero(work, memory),
  };
