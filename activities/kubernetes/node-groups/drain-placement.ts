/** Decides which live nodes can be drained, which groups must launch more nodes first, and which new nodes are not needed. */

import { type AutoScalingRegion, type Group, isCounted } from '../../aws/autoscaling/port.ts';
import { type ActivityRuntime, getWaitDeadline } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { instanceIdOf, isReady, type Node, zoneOf } from '../api/node-objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { adviseOnBudget, listBlockingBudgets } from '../nodes/blocking-budgets.ts';
import type { NodeGroup } from '../scheduler/contract.ts';
import { LeavingPods, listUnplaced } from '../scheduler/leaving-pods.ts';
import { summarizePlaces } from '../scheduler/place-workloads.ts';
import type {
  DrainPlacement,
  DrainPreview,
  KeptNode,
  PlaceDrainInput,
  PlannedNode,
  PreviewDrainInput,
} from './contract.ts';
import { getGroupsByName } from './hold-groups.ts';
import { HeldGroup } from './surge.ts';

/** Keeps the result small. */
const maxListedPods = 5;
const maxListedBudgets = 20;
/** The check ends at its own deadline with a result. `poll` gives up only if an API stays unreachable. */
const pollMarginSeconds = 20;

/** Counts on new nodes in any zone of the groups. */
export async function previewDrain(
  port: KubernetesPort,
  { nodes, groups }: PreviewDrainInput,
  signal: AbortSignal,
): Promise<DrainPreview> {
  const pods = await LeavingPods.read(port, signal);
  const places = await pods.place(nodes, { groups: groups.map(toNodeGroup) });
  const needed = [...places].flatMap(([{ zone }, place]) => (zone && 'newNode' in place ? zone : []));
  const evicted = pods.storage.objects.nodes.flatMap((node) =>
    nodes.includes(node.metadata.name) ? pods.listPods(node) : [],
  );
  const budgets = (await listBlockingBudgets(port, evicted, signal))
    .slice(0, maxListedBudgets)
    .map(({ budget, description }) => ({ description, fix: adviseOnBudget(budget) }));
  return {
    placement: summarizePlaces(places, []),
    neededZones: [...new Set(needed)].sort(),
    ...(budgets.length > 0 && { budgets }),
  };
}

/** A node is Ready before it has lost its startup taints and registered its CSI drivers, so this waits for one that should fit. */
export function placeDrainedPods(
  port: KubernetesPort,
  region: AutoScalingRegion,
  input: PlaceDrainInput,
  pace: ActivityRuntime,
): Promise<DrainPlacement> {
  const deadline = getWaitDeadline(pace, pace.began(), input.limitSeconds);
  const check = async () => {
    const [pods, groups] = await Promise.all([
      LeavingPods.read(port, pace.signal()),
      getGroupsByName(region, input.groups, pace.signal()),
    ]);
    const drain: Drain = { input, pods, groups: groups.map((group) => describeGroup(group, region, pods, input)) };
    const { going, kept } = await selectNodes(drain, []);
    if (kept.length > 0 && pace.now() < deadline) {
      const settled = await selectNodes(drain, drain.groups.map(toLaunchedZones));
      if (settled.kept.length < kept.length) return { missing: 'the new nodes do not accept the pods yet' };
    }
    const lacking = kept.length === 0 ? [] : await countLackingNodes(drain, going);
    return { done: { kept, lacking, surplus: await findSurplus(drain, going) } };
  };
  return poll(pace, input.limitSeconds + pollMarginSeconds, 'new-node', check);
}

interface Drain {
  readonly input: PlaceDrainInput;
  readonly pods: LeavingPods;
  readonly groups: readonly DrainGroup[];
}

/** `memberIds` are the former members, which show what a settled node looks like. */
interface DrainGroup extends NodeGroup {
  /** The zone of each current member, by instance. */
  readonly memberZones: ReadonlyMap<string, string>;
  /** Its Ready nodes that have joined since the plan. */
  readonly launched: readonly Node[];
  /** The Ready capacity that this recovery has added. */
  readonly added: number;
}

function toNodeGroup({ name, zones, memberIds }: PreviewDrainInput['groups'][number]): NodeGroup {
  return { name, zones, memberIds, nodeTemplate: {}, canLaunch: true };
}

function toLaunchedZones(group: DrainGroup): NodeGroup {
  return { ...group, zones: [...new Set(group.launched.map(zoneOf))] };
}

function describeGroup(group: Group, region: AutoScalingRegion, pods: LeavingPods, input: PlaceDrainInput): DrainGroup {
  const { name, zones, desired } = group;
  const former = input.groups.find((one) => one.name === name)?.formerMembers ?? [];
  const memberZones = new Map(group.members.filter(isCounted).map(({ instanceId, zone }) => [instanceId, zone]));
  const launched = pods.storage.objects.nodes.filter((node) => {
    const id = instanceIdOf(node) ?? '';
    return isReady(node) && memberZones.has(id) && !former.includes(id);
  });
  const notJoined = desired - launched.length - former.filter((id) => memberZones.has(id)).length;
  const added = new HeldGroup(region, group, input.recoveryId, 0).added - Math.max(0, notJoined);
  return { ...toNodeGroup({ name, zones, memberIds: former }), memberZones, launched, added };
}

function listNames(nodes: readonly PlannedNode[]): string[] {
  return nodes.map(({ node }) => node);
}

/** Keeps one node at a time, because its pods then need no room, which may be enough for the others. */
async function selectNodes(
  drain: Drain,
  groups: readonly NodeGroup[],
): Promise<{ readonly going: readonly PlannedNode[]; readonly kept: readonly KeptNode[] }> {
  const kept: KeptNode[] = [];
  for (;;) {
    const going = drain.input.nodes.filter(({ node }) => !kept.some((one) => one.node === node));
    const blocked = await findBlockedNode(drain, going, groups);
    if (blocked === null) return { going, kept };
    kept.push(blocked);
  }
}

async function findBlockedNode(
  { input, pods }: Drain,
  going: readonly PlannedNode[],
  groups: readonly NodeGroup[],
): Promise<KeptNode | null> {
  const names = listNames(going);
  const unapproved = pods.storage.listLostWith(names).filter(({ pv }) => !input.approvedPvs.includes(pv));
  const unplaced = listUnplaced(await pods.place(names, { groups }));
  const node = unapproved[0]?.nodes[0] ?? unplaced[0]?.node;
  if (node === undefined) return null;
  return {
    node,
    pvs: unapproved.flatMap(({ pv, nodes }) => (nodes.includes(node) ? pv : [])),
    pods: unplaced
      .filter((pod) => pod.node === node)
      .slice(0, maxListedPods)
      .map(({ name, zone = null, reasons }) => ({ name, zone, reasons })),
  };
}

/** The further nodes with which more of the wave could be drained. */
async function countLackingNodes(drain: Drain, going: readonly PlannedNode[]): Promise<DrainPlacement['lacking']> {
  const { pods, groups } = drain;
  const possible = await selectNodes(drain, groups);
  if (possible.going.length <= going.length) return [];
  const places = await pods.place(listNames(possible.going), { groups });
  const newNodes = [...places.values()].flatMap((place) => ('newNode' in place ? (place.newNode ?? []) : []));
  return groups.flatMap(({ name, zones }) => {
    const nodes = new Set(newNodes.flatMap(({ group, index }) => (group === name ? index : []))).size;
    return nodes === 0 ? [] : { group: name, nodes, zones: zones.length };
  });
}

/** The empty new nodes that replace no node, and that no pod needs. */
async function findSurplus(drain: Drain, going: readonly PlannedNode[]): Promise<readonly PlannedNode[]> {
  const leaving = [...going];
  for (const group of drain.groups) {
    const candidates = group.launched.filter((node) => drain.pods.listPods(node).length === 0);
    while (leaving.filter((one) => one.group === group.name).length < group.added) {
      const node = sortByExpendability(candidates, group, leaving).shift();
      if (node === undefined) break;
      const planned = toPlannedNode(node, group.name);
      if ((await findBlockedNode(drain, [...leaving, planned], [])) === null) leaving.push(planned);
    }
  }
  return leaving.slice(going.length);
}

/** In place. First the nodes that an earlier attempt has cordoned, then those of the fullest zone, so that Auto Scaling need not rebalance. */
function sortByExpendability(nodes: Node[], { memberZones }: DrainGroup, leaving: readonly PlannedNode[]): Node[] {
  const staying = [...memberZones].filter(([id]) => !leaving.some(({ instanceId }) => instanceId === id));
  const getRank = (node: Node): number =>
    node.spec.unschedulable ? staying.length + 1 : staying.filter(([, zone]) => zone === zoneOf(node)).length;
  return nodes.sort((one, other) => getRank(other) - getRank(one));
}

function toPlannedNode(node: Node, group: string): PlannedNode {
  const { name, uid = '' } = node.metadata;
  return { node: name, nodeUid: uid, instanceId: instanceIdOf(node) ?? '', group, zone: zoneOf(node) };
}
