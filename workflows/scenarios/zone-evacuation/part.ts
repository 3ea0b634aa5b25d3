/** Other scenarios may import only this module and the contract. */

import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { ZoneEvacuationInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { outlineEvacuation } from './draft.ts';
import { dryRunVolumes } from './guard-steps.ts';
import type { ZoneFacts, ZonePlanData, ZoneStepState } from './model.ts';
import { createMemory } from './model.ts';
import { steps } from './steps.ts';
import { checks, getOutcomeScope, listRestorePoints, reportDataLoss } from './verify.ts';

export { previewZoneLoss, type ZoneLoss } from './preview.ts';

export const scenario: Scenario<ZoneEvacuationInput, ZoneFacts, ZonePlanData, ZoneStepState> = {
  slug: 'zone-evacuation',
  plansInActivity: true,
  checkpointed: true,
  target: ({ zone }) => `zone ${zone}`,
  assess,
  decide,
  dryRun: dryRunVolumes,
  outline: (work, facts) => (work.kind === 'end' ? { routine: [] } : outlineEvacuation(work, facts)),
  identify: identifyPlan,
  scopes: (work) => [
    'nodes',
    ...new Set(work.kind === 'end' ? [] : work.moves.map(({ namespace }) => `namespaces/${namespace}/claims`)),
  ],
  memory: createMemory,
  steps,
  verify: checks,
  outcomeScope: getOutcomeScope,
  restoredFrom: listRestorePoints,
  report: reportDataLoss,
};
