import type { OutcomeScope } from '../../../activities/kubernetes/outcome/contract.ts';
import { adviseRecovery } from '../../../contracts/recovery/advice.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { Check } from '../../engine/scenario.ts';
import type { NodeReplacementInput } from './contract.ts';
import { createRescheduleChecks } from './fence-steps.ts';
import { createKarpenterChecks } from './karpenter-steps.ts';
import { createKeptNodeChecks } from './kept-nodes.ts';
import { createLostVolumeChecks } from './local-checks.ts';
import type { NodeFacts } from './model.ts';
import { type GroupPlan, listWaveNodes, type ReplacementPlanData, type ReplacementStepState } from './model.ts';
import { readGroups, readNodes } from './proxies.ts';
import { unreplaceableRemarks } from './skipped-nodes.ts';
import { createReleaseChecks } from './terminated.ts';

/**
 * Runs after the groups are released. Checks capacity, node readiness, and that dead nodes are empty. The group checks
 * share one read.
 */
export function checks(work: ReplacementPlanData, memory: ReplacementStepState): readonly Check[] {
  let cached: Promise<ClusterState> | null = null;
  const readState = () => {
    cached ??= readClusterState(work);
    return cached;
  };
  return [
    ...createKeptNodeChecks(work, memory),
    ...createLostVolumeChecks(work, memory),
    ...work.groups.flatMap((group) => [
      createCapacityCheck(work, memory, group, readState),
      ...createOtherMembersChecks(work, group, readState),
    ]),
    ...(work.unresized ?? []).map((group) => createCapacityCheck(work, memory, group, readState)),
    ...(listGroupNames(work).length === 0 ? [] : [createDeadNodesEmptyCheck(work, readState)]),
    ...createReleaseChecks(work),
    ...createKarpenterChecks(work),
    ...createRescheduleChecks(work),
    ...createUnreplaceableChecks(work),
    ...createUnlistedGroupChecks(work),
  ];
}

/** The group of a fenced node still lacks that capacity. */
function createUnlistedGroupChecks({ cluster, fenced = [] }: ReplacementPlanData): readonly Check[] {
  const autoScalingGroups = [...new Set(fenced.flatMap(({ unlistedGroup }) => unlistedGroup ?? []))];
  if (autoScalingGroups.length === 0) return [];
  const about = { claim: 'restored', target: `group ${formatList(autoScalingGroups)}`, source: 'none' } as const;
  const { next, nextActions } = adviseRecovery(
    'node-replacement',
    { cluster, autoScalingGroups },
    (command) =>
      `Auto Scaling ${about.target} is not in the inventory, so its dead nodes were not replaced. Run: ${command}`,
  );
  return [{ ...about, run: async () => ({ ...about, notes: [next], nextActions }) }];
}

/** Replacing the other nodes does not make the run `recovered` while one of these is down. */
function createUnreplaceableChecks({ cluster, unreplaceable }: ReplacementPlanData): readonly Check[] {
  if (unreplaceable === undefined) return [];
  const about = { claim: 'ready', target: 'nodes that Rekindle cannot replace', source: 'GET nodes' } as const;
  const run = async (): Promise<Evidence> => {
    const { nodes } = await readNodes({ cluster, named: [] });
    const notReady = new Set(nodes.filter(({ ready }) => ready !== 'True').map(({ uid }) => uid));
    const down = unreplaceable.filter(({ nodeUid }) => notReady.has(nodeUid));
    if (down.length === 0) {
      const detail = `Ready again or deleted: ${formatList(unreplaceable.map(({ node }) => node))}`;
      return { ...about, outcome: 'proved', detail };
    }
    const remarks = [...new Set(down.map(({ computeType }) => unreplaceableRemarks[computeType]))];
    const detail = `still NotReady: ${formatList(down.map(({ node }) => node))}`;
    return {
      ...about,
      outcome: 'disproved',
      detail,
      next: remarks.map(({ what, next }) => `For a ${what}: ${next}.`).join(' '),
    };
  };
  return [{ ...about, run }];
}

/** The pods that the failure of these nodes may have affected, wherever they are now. Pure. */
export function getOutcomeScope(
  { autoScalingGroups }: NodeReplacementInput,
  { cluster, failingBefore }: NodeFacts,
  work: ReplacementPlanData | null,
): OutcomeScope {
  const failedAt = cluster.nodes.flatMap(({ ready, since, hasMissedHeartbeat }) =>
    (ready === 'True' && !hasMissedHeartbeat) || since === null ? [] : Date.parse(since),
  );
  return {
    namespaces: null,
    infrastructureOnly: true,
    ...(failingBefore !== undefined && { failingBefore }),
    ...(autoScalingGroups !== undefined && { autoScalingGroups }),
    ...(failedAt.length > 0 && { nodesFailedAt: Math.min(...failedAt) }),
    ...(work?.fenced !== undefined && { fencedNodes: work.fenced.map(({ node }) => node) }),
  };
}

type ClusterState = Awaited<ReturnType<typeof readClusterState>>;

async function readClusterState(work: ReplacementPlanData) {
  const { cluster, region } = work;
  const { groups } = await readGroups({ cluster, region, groups: listGroupNames(work), instanceIds: [] });
  return { groups, nodes: await readNodes({ cluster, named: [] }) };
}

function listGroupNames({ groups, unresized = [] }: ReplacementPlanData): string[] {
  return [...new Set([...groups, ...unresized].map(({ name }) => name))];
}

function createCapacityCheck(
  { cluster }: ReplacementPlanData,
  memory: ReplacementStepState,
  planned: GroupPlan,
  readState: () => Promise<ClusterState>,
): Check {
  const { name } = planned;
  const about = {
    claim: 'restored',
    target: `group ${name}`,
    source: 'Auto Scaling DescribeAutoScalingGroups',
  } as const;
  return {
    ...about,
    isAboutCapacity: true,
    run: async () => {
      const { groups, nodes } = await readState();
      const group = groups.find((one) => one.name === name);
      if (group === undefined) return { ...about, outcome: 'disproved', detail: 'the group no longer exists' };
      const ready = new Set(readyIds(nodes));
      const joined = group.memberIds.filter((id) => ready.has(id)).length;
      const desired = memory.grown ? (planned.grownTo ?? planned.desired) : planned.desired;
      // Other controllers may resize the group. A scale-down lowers the target; nodes of a scale-up are not waited for.
      const right = group.heldBy === null && joined >= Math.min(desired, group.desired) - planned.leftAlone.length;
      const detail = `min ${group.min}, max ${group.max}, desired ${group.desired}, ${plural(joined, 'Ready node')}, suspended: ${group.suspended.join(', ') || 'none'}`;
      const shortfall = memory.shortfalls?.[name];
      if (right || shortfall === undefined) return { ...about, outcome: right ? 'proved' : 'disproved', detail };
      const input = { cluster, autoScalingGroups: [name] };
      const advice = adviseRecovery(
        'node-replacement',
        input,
        (command) => `${shortfall.fix} Then refill the group with: ${command}`,
      );
      return {
        ...about,
        outcome: 'disproved',
        detail: `${joined} of ${plural(desired, 'node')} Ready; ${shortfall.cause}`,
        ...advice,
      };
    },
  };
}

/** Checks that the members that were not replaced are still Ready. */
function createOtherMembersChecks(
  work: ReplacementPlanData,
  { name, members, leftAlone, desired }: GroupPlan,
  readState: () => Promise<ClusterState>,
): readonly Check[] {
  const replaced = new Set(work.waves.flatMap(({ nodes }) => nodes.map(({ instanceId }) => instanceId)));
  const others = members.filter((id) => !replaced.has(id) && !leftAlone.includes(id));
  if (others.length === 0) return [];
  const about = {
    claim: 'ready',
    target: `instances in group ${name} that were not replaced`,
    source: 'Auto Scaling DescribeAutoScalingGroups, GET nodes',
  } as const;
  const run = async (): Promise<Evidence> => {
    const { groups, nodes } = await readState();
    const memberIds = new Set(groups.find((one) => one.name === name)?.memberIds);
    const ready = new Set(readyIds(nodes));
    const lost = others.filter((id) => !memberIds.has(id) || !ready.has(id));
    if (lost.length === 0)
      return {
        ...about,
        outcome: 'proved',
        detail: `${plural(others.length, 'instance')} still in the group and Ready`,
      };
    const scaledDown = desired - (groups.find((one) => one.name === name)?.desired ?? desired);
    if (lost.length <= scaledDown && lost.every((id) => !memberIds.has(id))) {
      const detail = `${others.length - lost.length} Ready; another controller scaled the group down by ${scaledDown}`;
      return { ...about, outcome: 'proved', detail };
    }
    const named = lost.slice(0, 10).map((id) => `${id} (${memberIds.has(id) ? 'no longer Ready' : 'left the group'})`);
    const more = lost.length > named.length ? ` and ${lost.length - named.length} more` : '';
    return { ...about, outcome: 'disproved', detail: `${named.join(', ')}${more}` };
  };
  return [{ ...about, run }];
}

/** Nodes that report a problem are listed in full, Ready or not. */
function readyIds({ ready, nodes }: ClusterState['nodes']): readonly string[] {
  const inFull = nodes.filter((node) => node.ready === 'True').map(({ instanceId }) => instanceId);
  return [...ready.map(([instanceId]) => instanceId), ...inFull].flatMap((id) => id ?? []);
}

function createDeadNodesEmptyCheck(work: ReplacementPlanData, readState: () => Promise<ClusterState>): Check {
  const about = {
    claim: 'ready',
    target: `cluster ${work.cluster}`,
    source: 'GET nodes, pods, volumeattachments',
  } as const;
  return {
    ...about,
    run: async (): Promise<Evidence> => {
      const { nodes, pending } = (await readState()).nodes;
      const dead = new Set(listWaveNodes(work, 'dead').map(({ nodeUid }) => nodeUid));
      const busy = nodes.filter(({ uid, pods, attachments }) => dead.has(uid) && pods + attachments > 0);
      const waiting = pending.map(({ cause, count, examples }) => `${count} for ${cause} (${examples.join(', ')})`);
      const rest =
        busy.length === 0
          ? 'no pods or volumes remain on dead nodes'
          : `pods or volumes remain on ${plural(busy.length, 'dead node')}`;
      const detail = `${rest}; pending pods: ${waiting.join('; ') || 'none'}`;
      return { ...about, outcome: busy.length === 0 ? 'proved' : 'disproved', detail };
    },
  };
}
