/** Groups whose instances are terminated without a resize. Auto Scaling then replaces them. Pure. */

import type { GroupFacts } from '../../../activities/kubernetes/node-groups/contract.ts';
import { formatList } from '../../../lib/text.ts';
import type { ClassifiedNode } from './classify.ts';
import type { NodeFacts, ReplacementPlanData } from './model.ts';
import { listWaveNodes } from './model.ts';
import type { Candidate } from './waves.ts';

/** Why Rekindle must not resize the group now; null if it may. */
export function explainBusy({ busyNodeGroup, refresh, suspended }: GroupFacts): string | null {
  if (busyNodeGroup !== undefined) return `managed node group ${busyNodeGroup.name} is ${busyNodeGroup.status}`;
  if (refresh !== null) return `instance refresh ${refresh} is in progress`;
  return suspended.includes('Launch') ? 'its Launch process is suspended' : null;
}

/** Members that have run for minutes without a Node, or whose deleted Node still has volumes attached. */
export function findUnjoined(facts: NodeFacts, classified: readonly ClassifiedNode[]): readonly Candidate[] {
  const joined = new Set(classified.map(({ node }) => node.instanceId));
  return facts.cloud.groups
    .filter((group) => explainBusy(group) === null && !group.suspended.includes('Terminate'))
    .flatMap((group) =>
      listMembersWithoutNode(facts, group)
        .filter(({ instanceId }) => !joined.has(instanceId))
        .map((member) => ({ ...member, group: group.name, pods: 0, ready: false, isHung: true, isUnjoined: true })),
    );
}

/** A member that never joined stands for its node under the instance's ID. No Node has these uids. */
function listMembersWithoutNode(
  { cluster, cloud }: NodeFacts,
  { unjoined = [], memberIds, leftAlone, zones: [zone = ''] }: GroupFacts,
): Pick<Candidate, 'node' | 'nodeUid' | 'instanceId' | 'zone'>[] {
  const deleted = (cluster.deleted ?? []).filter(({ instanceId }) => {
    // Healthy instances are not listed.
    const state = cloud.machines.find((one) => one.instanceId === instanceId)?.state ?? 'running';
    const isManaged = memberIds.includes(instanceId) && !leftAlone.some((one) => one.instanceId === instanceId);
    return isManaged && (state === 'running' || state === 'stopped');
  });
  return [
    ...unjoined.map((one) => ({ node: one.instanceId, nodeUid: 'unjoined', ...one })),
    ...deleted.map((one) => ({ ...one, nodeUid: 'deleted', zone })),
  ];
}

export function listUnjoinedIds(work: ReplacementPlanData): string[] {
  return listWaveNodes(work, 'dead').flatMap(({ instanceId, isUnjoined }) => (isUnjoined ? instanceId : []));
}

export function listUnjoinedApprovalReasons(work: ReplacementPlanData): string[] {
  const ids = listUnjoinedIds(work);
  if (ids.length === 0) return [];
  return [
    `${formatList(ids)} has no Node, so whatever runs on the instance is unknown, and the launch template must work now`,
  ];
}

export function listUnresizedWarnings({ unresized = [] }: ReplacementPlanData, { cloud }: NodeFacts): string[] {
  return cloud.groups.flatMap((group) => {
    const because = unresized.some(({ name }) => name === group.name) ? explainBusy(group) : null;
    if (because === null) return [];
    return `group ${group.name} is not resized, because ${because}: its dead instances are terminated first, and replacing them is left to Auto Scaling`;
  });
}
