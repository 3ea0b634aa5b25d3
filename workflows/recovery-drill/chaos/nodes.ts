import type { ScenarioContext } from '../../recovery/scenario.ts';
import { readGroups, resumeReplacement } from '../proxies.ts';
import type { Chaos, DrillMemory, DrillWork } from '../work.ts';

const replacing = 'ReplaceUnhealthy';

/**
 * Groups that would replace the nodes before anybody is called. On the day it is their failure to do so that calls somebody. One in which that is
 * suspended already is not ours to resume.
 */
export async function groupsInTheWay(
  { cluster, restore: { restore } }: DrillWork,
  { instanceIds }: Chaos,
): Promise<readonly string[]> {
  if (instanceIds.length === 0) return [];
  const { groups } = await readGroups({
    cluster,
    region: restore.region,
    groups: null,
    allowNoGroups: true,
    instanceIds,
  });
  return groups
    .filter(
      ({ memberIds, suspended }) => !suspended.includes(replacing) && memberIds.some((id) => instanceIds.includes(id)),
    )
    .map(({ name }) => name);
}

export function letGroupsReplace(
  { cluster, restore: { restore } }: DrillWork,
  { heldGroups: groups }: DrillMemory,
  { recoveryId, workflowId }: ScenarioContext,
): Promise<string> {
  return resumeReplacement({ cluster, region: restore.region, groups, recoveryId, workflowId });
}
