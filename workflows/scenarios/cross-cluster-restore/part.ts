/** Other scenarios may import only this module and the contract. */

import { restoreTarget } from '../../../contracts/restore-point-key.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { getRestoreOutcomeScope } from '../../shared/velero/selection.ts';
import { reportReplacements } from '../../shared/volumes/replaced.ts';
import { dryRunVolumes, restoredFromVelero } from '../namespace-restore/part.ts';
import { assess } from './assess.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { CrossFacts, CrossPlanData, CrossStepState } from './model.ts';
import { outlinePlan } from './outline.ts';
import { steps } from './steps.ts';
import { verify } from './verify.ts';

export { assessRestore, surveyFailover } from './assess.ts';
export { identifyPlan as identifyCrossRestore } from './decide.ts';
export type { CrossFacts, CrossPlanData, CrossStepState } from './model.ts';
export { getStore } from './model.ts';
export { assessCopies, restrictToCopies } from './offsite.ts';
export { listNeutralised, readBackupStore, surveyWriters } from './proxies.ts';
export { releaseSnapshots } from './share-snapshots.ts';
export { locationSteps } from './steps.ts';

export const scenario: Scenario<CrossClusterRestoreInput, CrossFacts, CrossPlanData, CrossStepState> = {
  slug: 'cross-cluster-restore',
  plansInActivity: true,
  checkpointed: true,
  target: (input) =>
    input.promote === true
      ? `what was restored from ${input.fromCluster}`
      : restoreTarget(input, `${input.move ? 'a final backup' : (input.backup ?? 'latest')} of ${input.fromCluster}`),
  assess,
  decide,
  // Another account's snapshots are shared only while the recovery runs.
  dryRun: async (work, context) =>
    work.kind === 'restore' && !work.sharing ? dryRunVolumes(work.restore, context) : [],
  outline: outlinePlan,
  identify: identifyPlan,
  scopes: (work) => {
    if (work.kind === 'move') return work.namespaces.map((name) => `namespaces/${name}`);
    if (work.kind === 'promote')
      return [...new Set(work.objects.map(({ namespace }) => `namespaces/${namespace}`))].sort();
    return work.restore.targets?.map((name) => `namespaces/${name}`) ?? [''];
  },
  memory: () => ({ attempts: [], restores: [], saved: null, judgement: null }),
  steps,
  verify,
  outcomeScope: (input, { survey, neutralised, move }) => {
    if (move !== undefined) return { namespaces: input.namespaces ?? [], failingBefore: move.failingBefore };
    const promoted = [...new Set(neutralised?.map(({ namespace }) => namespace))];
    return promoted.length > 0 ? { namespaces: promoted } : getRestoreOutcomeScope(input, survey);
  },
  report: (_work, memory) => reportReplacements(memory),
  restoredFrom: (work, memory) => (work.kind === 'restore' ? restoredFromVelero(work.restore, memory) : []),
};
