import type { Machine } from '../../../activities/aws/autoscaling/contract.ts';
import type { NodeView } from '../../../activities/kubernetes/nodes/contract.ts';
import { isInstanceEnding, isKubeletGone } from '../../../contracts/aws-states.ts';
import { plural } from '../../../lib/text.ts';
import type { NodeFacts } from './model.ts';

/**
 * The state of a node according to both Kubernetes and EC2.
 *
 * - `alive`       Ready
 * - `dead`        NotReady with a stale Lease, and the instance is stopped, terminated, missing or impaired; or see `isKubeletGone`;
 *                 or its kubelet or container runtime hangs, see `findHungNodes`
 * - `partitioned` NotReady with a stale Lease, but the instance is healthy, so its pods may still run
 * - `settling`    Kubernetes and EC2 disagree, or EC2 does not report the instance
 * - `ill`         NotReady with a live kubelet, which a new instance may not fix
 * - `aside`       NotReady, and its Auto Scaling lifecycle state shows that another actor manages the instance
 * - `changing`    Karpenter is launching or terminating it
 * - `foreign`     `spec.providerID` names no EC2 instance
 */
export type NodeState = 'alive' | 'dead' | 'partitioned' | 'settling' | 'ill' | 'aside' | 'changing' | 'foreign';

export interface ClassifiedNode {
  readonly node: NodeSignals;
  readonly machine: Pick<Machine, 'instanceId' | 'state' | 'checks' | 'group'> | null;
  /** The named Auto Scaling group that it is or was a member of, or null. */
  readonly group: string | null;
  /** The Auto Scaling lifecycle state of a member that is skipped, such as `Standby`; otherwise null. */
  readonly lifecycle: string | null;
  readonly state: NodeState;
  /** Its instance still runs, so terminating it needs approval. */
  readonly isHung?: true;
  /** The Terminate process of its group is suspended. */
  readonly isProtected?: true;
}

/** The fields that classification needs. Healthy nodes have only these. */
export type NodeSignals = Pick<NodeView, 'instanceId' | 'zone' | 'ready' | 'leaseAgeSeconds'> & Partial<NodeView>;

/** After this long, waiting will not resolve a disagreement between Kubernetes and EC2. */
const settlingSeconds = 300;
/** A kubelet renews its Lease every 10 s and Kubernetes waits 50 s. */
const staleLeaseSeconds = 40;

/** A larger share of silent nodes suggests a network partition. */
const maxHungShare = 0.1;

/** `named`: the nodes that the operator wants replaced. */
export function classifyNodes(facts: NodeFacts, named: readonly string[] = []): readonly ClassifiedNode[] {
  const classified = classifyEach(facts);
  const hung = findHungNodes(classified, named);
  return classified.map((one) => (hung.includes(one) ? { ...one, state: 'dead', isHung: true } : one));
}

/**
 * The silent or stuck nodes on healthy instances, if they are too few for a common cause. Next to dead nodes only the named ones count, so
 * that their approval does not delay the replacement of the dead ones.
 */
function findHungNodes(classified: readonly ClassifiedNode[], named: readonly string[]): readonly ClassifiedNode[] {
  const silent = classified.filter(
    ({ state, machine, node }) =>
      (state === 'partitioned' || (state === 'ill' && node.hasHungRuntime)) && machine?.state === 'running',
  );
  const areFew = (some: readonly ClassifiedNode[]): boolean => {
    const hasOwnZone = (zone: string): boolean =>
      classified.every((one) => one.node.zone !== zone || some.includes(one));
    return (
      some.length === 1 ||
      (some.length <= classified.length * maxHungShare && !some.some(({ node }) => hasOwnZone(node.zone)))
    );
  };
  const isReplaceable = (one: ClassifiedNode): boolean =>
    (one.group !== null && !one.node.controlPlane) || isKarpenterNode(one);
  if (!classified.some(({ state }) => state === 'alive')) return [];
  const hasDead = classified.some((one) => one.state === 'dead' && isReplaceable(one));
  const wanted = !hasDead && areFew(silent) ? silent : silent.filter(({ node }) => named.includes(node.name ?? ''));
  return areFew(wanted) ? wanted.filter(isReplaceable) : [];
}

function classifyEach({ cluster, cloud }: NodeFacts): readonly ClassifiedNode[] {
  const machines = new Map(cloud.machines.map((machine) => [machine.instanceId, machine]));
  // If EC2 knows none of the instances, the account or region is wrong, and "missing" proves nothing.
  const rightPlace = cloud.well > 0 || cloud.machines.some(({ state }) => state !== 'missing' && state !== 'unknown');
  const plain = cluster.ready.map(
    ([instanceId, zone]): NodeSignals => ({ instanceId, zone, ready: 'True', leaseAgeSeconds: 0 }),
  );
  const leftAlone = new Map(
    cloud.groups.flatMap((group) =>
      group.leftAlone.map(({ instanceId, lifecycle }) => [instanceId, lifecycle] as const),
    ),
  );
  const protectedGroups = new Set(
    cloud.groups.flatMap(({ name, suspended }) => (suspended.includes('Terminate') ? name : [])),
  );
  return [...cluster.nodes, ...plain].map((node) => {
    const { instanceId } = node;
    const machine = instanceId === null ? null : (machines.get(instanceId) ?? healthyInstance(instanceId));
    const lifecycle = leftAlone.get(instanceId ?? '') ?? null;
    const found = classifyNode(node, machine, rightPlace);
    const state = lifecycle !== null && (node.ready !== 'True' || found === 'dead') ? 'aside' : found;
    const group = findGroup(machine, cloud.groups);
    return {
      node,
      machine,
      group,
      lifecycle,
      ...(protectedGroups.has(group ?? '') && { isProtected: true as const }),
      state: state !== 'dead' && isChanging(node, machine) ? 'changing' : state,
    };
  });
}

function isChanging({ ready, nodeClaim, sinceSeconds = 0 }: NodeSignals, machine: ClassifiedNode['machine']): boolean {
  if (ready === 'True' || sinceSeconds > settlingSeconds) return false;
  if (nodeClaim?.phase === 'launching') return true;
  return nodeClaim?.phase === 'deleting' && (machine?.state === 'shutting-down' || machine?.state === 'terminated');
}

/** Whether deleting its NodeClaim replaces the node. */
export function isKarpenterNode({ node, group }: ClassifiedNode): boolean {
  return node.nodeClaim !== undefined && group === null && node.controlPlane !== true;
}

/** Only unhealthy members are listed. */
function healthyInstance(instanceId: string) {
  return { instanceId, state: 'running', checks: 'ok', group: null } as const;
}

function findGroup(machine: ClassifiedNode['machine'], groups: NodeFacts['cloud']['groups']): string | null {
  if (machine === null) return null;
  const { instanceId } = machine;
  const member = groups.find(
    ({ memberIds, endingIds, leftAlone }) =>
      memberIds.includes(instanceId) ||
      endingIds.includes(instanceId) ||
      leftAlone.some((one) => one.instanceId === instanceId),
  );
  return member?.name ?? groups.find(({ name }) => name === machine.group)?.name ?? null;
}

function classifyNode(node: NodeSignals, machine: ClassifiedNode['machine'], rightPlace: boolean): NodeState {
  if (machine === null) return 'foreign';
  if (node.hasMissedHeartbeat && isKubeletGone(machine.state, node.leaseAgeSeconds)) return 'dead';
  const gone = isGone(machine, rightPlace);
  if (node.ready === 'True') return gone || isInstanceEnding(machine.state) ? 'settling' : 'alive';
  const silent = node.leaseAgeSeconds === null || node.leaseAgeSeconds > staleLeaseSeconds;
  if (!silent) return gone ? 'settling' : 'ill';
  if (gone || machine.checks === 'impaired') return 'dead';
  if (machine.state === 'running') return machine.checks === 'initializing' ? 'settling' : 'partitioned';
  // The instance is starting or stopping, or is missing from what may be the wrong account.
  return machine.state === 'missing' ? 'partitioned' : 'settling';
}

function isGone({ state }: Pick<Machine, 'state'>, rightPlace: boolean): boolean {
  return state === 'stopped' || state === 'terminated' || (state === 'missing' && rightPlace);
}

/** Nodes whose state may resolve soon. Those that have been unclear for long are not waited for. */
export function findSettlingNodes(classified: readonly ClassifiedNode[]): readonly ClassifiedNode[] {
  return classified.filter(
    ({ state, machine, node }) =>
      state === 'settling' &&
      machine?.checks !== 'initializing' &&
      (node.ready === 'True' || (node.sinceSeconds ?? 0) <= settlingSeconds),
  );
}

export type FailureExtent =
  | { readonly kind: 'none' }
  | { readonly kind: 'observer'; readonly reason: string }
  | { readonly kind: 'partition'; readonly reason: string }
  | { readonly kind: 'settling'; readonly reason: string }
  | { readonly kind: 'zone-outage' | 'isolated'; readonly reason: string };

/**
 * The extent of the failure across the named groups and Karpenter's nodes. Partitioned or unclear nodes do not block
 * the replacement of dead ones. If no node in the whole cluster is Ready, the view itself is suspect and nothing is
 * done.
 */
export function classifyExtent(classified: readonly ClassifiedNode[]): FailureExtent {
  const of = (state: NodeState) =>
    classified.filter((one) => one.state === state && (one.group !== null || isKarpenterNode(one)));
  const dead = of('dead');
  const partitioned = of('partitioned');
  const ours = classified.filter(({ state }) => state !== 'foreign');
  if (
    ours.length > 1 &&
    ours.every(({ node, state }) => node.ready !== 'True' || state === 'dead') &&
    !classified.some(isWitness)
  ) {
    const well = classified.filter(({ state }) => state === 'partitioned' || state === 'ill').length;
    return {
      kind: 'observer',
      reason: `none of the ${ours.length} nodes is Ready, and EC2 reports ${well} of their instances as healthy`,
    };
  }
  if (dead.length === 0 && partitioned.length > 0) {
    return {
      kind: 'partition',
      reason: `NotReady, but EC2 reports the instances as healthy: ${describeNodes(partitioned)}`,
    };
  }
  const settling = of('settling').filter(({ machine }) => machine?.checks !== 'initializing');
  if (dead.length === 0 && settling.length > 0) {
    return { kind: 'settling', reason: `Kubernetes and EC2 do not agree yet: ${describeNodes(settling)}` };
  }
  if (dead.length === 0) return { kind: 'none' };
  const zones = [...new Set(dead.map(({ node }) => node.zone))].filter((zone) => {
    const there = ours.filter(({ node }) => node.zone === zone);
    return there.length > 1 && there.every(({ state }) => state === 'dead');
  });
  const evidence = dead.some(({ isHung }) => isHung)
    ? 'dead or unresponsive'
    : 'dead according to both Kubernetes and EC2';
  const count = `${dead.length} of ${plural(ours.length, 'node')} ${evidence}`;
  if (zones.length > 0)
    return { kind: 'zone-outage', reason: `${count}; no node is alive in ${zones.sort().join(', ')}` };
  return { kind: 'isolated', reason: count };
}

/** A Ready Fargate or hybrid node shows that the API server still receives heartbeats. */
function isWitness({ node }: ClassifiedNode): boolean {
  return node.ready === 'True' && (node.computeType === 'fargate' || node.computeType === 'hybrid');
}

export function describeNodes(classified: readonly ClassifiedNode[]): string {
  const descriptions = classified
    .slice(0, 10)
    .map(
      ({ node, machine }) =>
        `${node.name ?? 'a node'} (${[...describeInstance(machine), ...describeNotReadySince(node)].join(', ')})`,
    );
  return classified.length > 10
    ? `${descriptions.join(', ')} and ${classified.length - 10} more`
    : descriptions.join(', ');
}

function describeInstance(machine: ClassifiedNode['machine']): readonly string[] {
  return machine === null ? ['no instance'] : [machine.instanceId, machine.state];
}

/** Uses a timestamp, not an age, so that the plan text stays the same while it waits for approval. */
function describeNotReadySince({ ready, since }: NodeSignals): readonly string[] {
  return ready === 'True' || !since ? [] : [`NotReady since ${since.slice(0, 16).replace('T', ' ')} UTC`];
}
