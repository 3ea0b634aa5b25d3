/** What a rebind leases, and what must work when it ends. Pure. */

import type { OutcomeScope } from '../../../activities/kubernetes/outcome/contract.ts';
import type { VolumeRebindInput } from './contract.ts';
import type { OperatorFacts, RebindPlanData } from './model.ts';
import type { DatabasePlanData } from './operator/model.ts';

/** Two PVCs of one workload can be recovered in parallel, and share its scale-down. The members of one database cannot. */
export function listVolumeScopes(plan: RebindPlanData): string[] {
  const { namespace, companions = [], onlyMember } = plan;
  return [
    ...[plan, ...companions].map(({ claim }) => `namespaces/${namespace}/claims/${claim}`),
    ...(onlyMember ? listDatabaseScopes({ namespace, database: onlyMember.database }) : []),
  ];
}

export function listDatabaseScopes({
  namespace,
  database,
}: Pick<DatabasePlanData, 'namespace' | 'database'>): string[] {
  return [`namespaces/${namespace}/${database.operator.plural}/${database.name}`];
}

export function getOutcomeScope(
  { namespace, pvc }: VolumeRebindInput,
  _facts: OperatorFacts,
  plan: RebindPlanData | DatabasePlanData | null,
): OutcomeScope {
  return { namespaces: [namespace], pvc: plan?.claim ?? pvc, ...(plan && 'route' in plan && { membersChecked: true }) };
}
