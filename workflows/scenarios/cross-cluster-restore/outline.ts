import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { PlanOutline } from '../../engine/scenario.ts';
import { outlinePlan as outlineRestore } from '../namespace-restore/outline.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import type { CrossFacts, CrossPlanData } from './model.ts';
import { listRemainingTasks } from './offsite.ts';

/** A move and a promotion keep their own descriptions. Pure. */
export function outlinePlan(
  work: CrossPlanData,
  facts: CrossFacts,
  { input }: Admitted<CrossClusterRestoreInput>,
): PlanOutline {
  const { snapshots: _moved, found, offsite, ...shared } = facts;
  if (work.kind !== 'restore' || found === null) return { routine: [] };
  const { outline, routine } = outlineRestore(work.restore, { ...shared, found }, input);
  const failover = {
    fromCluster: input.fromCluster,
    toCluster: input.toCluster,
    ...(offsite?.location && { copyRegion: offsite.location.region }),
    tasks: offsite ? listRemainingTasks(input, facts.survey?.heldBack !== undefined) : [],
  };
  return { routine, ...(outline && { outline: { ...outline, failover } }) };
}
