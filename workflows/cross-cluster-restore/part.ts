/** What other scenarios may use of this one: the only module here that they may import beside the contract. */

import { restoreTarget } from '../../contracts/restore-target.ts';
import { restoredFromVelero } from '../namespace-restore/part.ts';
import type { Scenario } from '../recovery/scenario.ts';
import { getRestoreOutcomeScope } from '../velero/outcome-scope.ts';
import { assess } from './assess.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import { decide } from './decide.ts';
import type { CrossFacts } from './facts.ts';
import { identifyPlan } from './plan-identity.ts';
import { steps } from './steps.ts';
import { verify } from './verify.ts';
import type { CrossMemory, CrossWork } from './work.ts';

export type { CrossFacts } from './facts.ts';
export { identifyPlan as identifyCrossRestore } from './plan-identity.ts';
export { releaseSnapshots } from './share-snapshots.ts';
export { locationSteps } from './steps.ts';
export type { CrossMemory, CrossWork } from './work.ts';

/** A backup of one cluster is restored into another, which only reads the bucket; what would act twice is held back. */
export const scenario: Scenario<CrossClusterRestoreInput, CrossFacts, CrossWork, CrossMemory> = {
  slug: 'cross-cluster-restore',
  checkpointed: true,
  target: (input) =>
    input.promote === true
      ? `what was restored from ${input.fromCluster}`
      : restoreTarget(input, `${input.backup} of ${input.fromCluster}`),
  assess,
  decide,
  identify: identifyPlan,
  scopes: (work) => {
    if (work.kind === 'promote')
      return [...new Set(work.objects.map(({ namespace }) => `namespaces/${namespace}`))].sort();
    return work.restore.targets?.map((name) => `namespaces/${name}`) ?? [''];
  },
  memory: () => ({
    ...{ attempts: [], restores: [], saved: null, judgement: null },
    ...{ volumeAttempts: [], namespaces: [] },
  }),
  steps,
  verify,
  outcomeScope: (input, { survey, neutralised }) => {
    const promoted = [...new Set(neutralised?.map(({ namespace }) => namespace))];
    return promoted.length > 0 ? { namespaces: promoted } : getRestoreOutcomeScope(input, survey);
  },
  restoredFrom: (work, memory) => (work.kind === 'restore' ? restoredFromVelero(work.restore, memory) : []),
};
