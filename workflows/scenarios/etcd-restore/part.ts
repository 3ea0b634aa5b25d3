/** Other scenarios may import only this module and the contract. */

import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { EtcdRestoreInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { RestoreFacts, RestorePlanData, RestoreStepState } from './model.ts';
import { outlinePlan } from './outline.ts';
import { steps } from './steps.ts';
import { checks } from './verify.ts';

export { needsSnapshot } from './decide.ts';
export type { RestoreFacts } from './model.ts';

export const scenario: Scenario<EtcdRestoreInput, RestoreFacts, RestorePlanData, RestoreStepState> = {
  slug: 'etcd-restore',
  checkpointed: true,
  target: ({ cluster }) => `etcd of ${cluster}`,
  assess,
  decide,
  outline: outlinePlan,
  identify: identifyPlan,
  // Locks the whole cluster, because the restore would revert any other recovery's changes. Velero child recoveries
  // lock their own namespaces.
  scopes: ({ remedy }) => (remedy === 'velero' ? [] : ['']),
  memory: () => ({ tokenKey: null, tokenDigest: null, snapshot: null, before: {}, joined: {}, waves: {} }),
  steps,
  verify: checks,
  // Only a restore of the data affects workloads outside kube-system. The child recoveries of the Velero fallback check their own namespaces.
  outcomeScope: (_input, _facts, work) => {
    if (work?.remedy === 'velero') return null;
    const keepsData = work === null || work.remedy === 'replace-members';
    return { namespaces: keepsData ? ['kube-system'] : null, infrastructureOnly: true };
  },
};
