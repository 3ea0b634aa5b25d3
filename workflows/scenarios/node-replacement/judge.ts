import type { Machine } from '../../../activities/aws/autoscaling/contract.ts';
import type { NodeView } from '../../../activities/kubernetes/nodes/contract.ts';
import type { NodeFacts } from './model.ts';

/**
 * What two independent signals say of a node.
 *
 * - `alive`       Kubernetes says Ready
 * - `dead`        NotReady beyond the grace with a stale Lease, and EC2 says stopped, terminated, gone or impaired
 * - `partitioned` the same in Kubernetes, but EC2 finds the instance well: its pods may still run
 * - `settling`    one of the two has not noticed yet, or EC2 does not report the instance
 * - `ill`         the kubelet is heard but not Ready: nothing that a new instance would surely fix
 * - `aside`       not Ready, and Auto Scaling says that somebody or something else has its instance in hand
 * - `changing`    Karpenter is launching or terminating it, which is routine
 * - `foreign`     its `spec.providerID` names no instance of AWS
 */
export type NodeState = 'alive' | 'dead' | 'partitioned' | 'settling' | 'ill' | 'aside' | 'changing' | 'foreign';

export interface JudgedNode {
  readonly node: Judged;
  readonly machine: Pick<Machine, 'instanceId' | 'state' | 'checks' | 'group'> | null;
  /** The named Auto Scaling group that it is or was a member of; null for a node of none of them. */
  readonly group: string | null;
  /** Auto Scaling's word for a member that is left alone, `Standby` for example; null for every other. */
  readonly lifecycle: string | null;
  readonly state: NodeState;
}

/** What the verdict needs of a node; of Ready nodes no more is known. */
export type Judged = Pick<NodeView, 'instanceId' | 'zone' | 'ready' | 'leaseAgeSeconds'> & Partial<NodeView>;

/** Two signals that have not agreed for so long will not agree by being waited for. */
const settlingSeconds = 300;
/** A kubelet renews its Lease every 10 s and Kubernetes waits 50 s. */
const staleLeaseSeconds = 40;

export function judgeNodes({ cluster, cloud }: NodeFacts): readonly JudgedNode[] {
  const machines = new Map(cloud.machines.map((machine) => [machine.instanceId, machine]));
  // An account or region that knows none of the instances is the wrong place to ask: "missing" then proves nothing.
  const rightPlace = cloud.well > 0 || cloud.machines.some(({ state }) => state !== 'missing' && state !== 'unknown');
  const plain = cluster.ready.map(
    ([instanceId, zone]): Judged => ({ instanceId, zone, ready: 'True', leaseAgeSeconds: 0 }),
  );
  const leftAlone = new Map(
    cloud.groups.flatMap((group) =>
      group.leftAlone.map(({ instanceId, lifecycle }) => [instanceId, lifecycle] as const),
    ),
  );
  return [...cluster.nodes, ...plain].map((node) => {
    const { instanceId } = node;
    const machine = instanceId === null ? null : (machines.get(instanceId) ?? wellMachine(instanceId));
    const lifecycle = leftAlone.get(instanceId ?? '') ?? null;
    const state = lifecycle !== null && node.ready !== 'True' ? 'aside' : stateOf(node, machine, rightPlace);
    const group = groupOf(machine, cloud.groups);
    return {
      node,
      machine,
      group,
      lifecycle,
      state: state !== 'dead' && isChanging(node, machine) ? 'changing' : state,
    };
  });
}

function isChanging({ ready, nodeClaim, sinceSeconds = 0 }: Judged, machine: JudgedNode['machine']): boolean {
  if (ready === 'True' || sinceSeconds > settlingSeconds) return false;
  if (nodeClaim?.phase === 'launching') return true;
  return nodeClaim?.phase === 'deleting' && (machine?.state === 'shutting-down' || machine?.state === 'terminated');
}

/** Whether deleting its NodeClaim replaces the node. */
export function isKarpenterNode({ node, group }: JudgedNode): boolean {
  return node.nodeClaim !== undefined && group === null && node.controlPlane !== true;
}

/** A member that is not listed runs well. */
function wellMachine(instanceId: string) {
  return { instanceId, state: 'running', checks: 'ok', group: null } as const;
}

function groupOf(machine: JudgedNode['machine'], groups: NodeFacts['cloud']['groups']): string | null {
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

function stateOf(node: Judged, machine: JudgedNode['machine'], rightPlace: boolean): NodeState {
  if (machine === null) return 'foreign';
  const gone = isGone(machine, rightPlace);
  if (node.ready === 'True') return gone ? 'settling' : 'alive';
  const silent = node.leaseAgeSeconds === null || node.leaseAgeSeconds > staleLeaseSeconds;
  if (!silent) return gone ? 'settling' : 'ill';
  if (gone || machine.checks === 'impaired') return 'dead';
  if (machine.state === 'running') return machine.checks === 'initializing' ? 'settling' : 'partitioned';
  // On its way up or down, or missing where nothing is known: no proof of anything.
  return machine.state === 'missing' ? 'partitioned' : 'settling';
}

function isGone({ state }: Pick<Machine, 'state'>, rightPlace: boolean): boolean {
  return state === 'stopped' || state === 'terminated' || (state === 'missing' && rightPlace);
}

/** Nodes on which the two signals may agree within moments. One that has been so for long is not waited for. */
export function settlingNodes(judged: readonly JudgedNode[]): readonly JudgedNode[] {
  return judged.filter(
    ({ state, machine, node }) =>
      state === 'settling' &&
      machine?.checks !== 'initializing' &&
      (node.ready === 'True' || (node.sinceSeconds ?? 0) <= settlingSeconds),
  );
}

export type Extent =
  | { readonly kind: 'none' }
  | { readonly kind: 'observer'; readonly reason: string }
  | { readonly kind: 'partition'; readonly reason: string }
  | { readonly kind: 'settling'; readonly reason: string }
  | { readonly kind: 'zone-outage' | 'isolated'; readonly reason: string };

/**
 * The overall extent across the named groups and Karpenter's nodes. Dead nodes decide it: what is cut off or undecided beside them keeps nobody from replacing
 * them. Whether the observer is to be trusted is judged over the whole cluster: when no node at all is Ready, nothing is done.
 */
export function judgeExtent(judged: readonly JudgedNode[]): Extent {
  const of = (state: NodeState) =>
    judged.filter((one) => one.state === state && (one.group !== null || isKarpenterNode(one)));
  const dead = of('dead');
  const partitioned = of('partitioned');
  const ours = judged.filter(({ state }) => state !== 'foreign');
  if (ours.length > 1 && ours.every(({ node }) => node.ready !== 'True') && !judged.some(isWitness)) {
    const well = judged.filter(({ state }) => state === 'partitioned' || state === 'ill').length;
    return {
      kind: 'observer',
      reason: `none of ${ours.length} nodes is Ready, and EC2 finds ${well} of their instances well`,
    };
  }
  if (dead.length === 0 && partitioned.length > 0) {
    return {
      kind: 'partition',
      reason: `NotReady, but EC2 finds the instances well: ${namesOf(partitioned)}`,
    };
  }
  const settling = of('settling').filter(({ machine }) => machine?.checks !== 'initializing');
  if (dead.length === 0 && settling.length > 0) {
    return { kind: 'settling', reason: `Kubernetes and EC2 do not agree yet: ${namesOf(settling)}` };
  }
  if (dead.length === 0) return { kind: 'none' };
  const zones = [...new Set(dead.map(({ node }) => node.zone))].filter((zone) => {
    const there = ours.filter(({ node }) => node.zone === zone);
    return there.length > 1 && there.every(({ state }) => state === 'dead');
  });
  const count = `${dead.length} of ${ours.length} nodes are dead by Kubernetes and by EC2`;
  if (zones.length > 0) return { kind: 'zone-outage', reason: `${count}; none lives in ${zones.sort().join(', ')}` };
  return { kind: 'isolated', reason: count };
}

/** A Ready Fargate or hybrid node shows that the API server still receives heartbeats. */
function isWitness({ node }: JudgedNode): boolean {
  return node.ready === 'True' && (node.computeType === 'fargate' || node.computeType === 'hybrid');
}

export function namesOf(judged: readonly JudgedNode[]): string {
  const told = judged
    .slice(0, 10)
    .map(
      ({ node, machine }) => `${node.name ?? 'a node'} (${[...machineTold(machine), ...sinceTold(node)].join(', ')})`,
    );
  return judged.length > 10 ? `${told.join(', ')} and ${judged.length - 10} more` : told.join(', ');
}

function machineTold(machine: JudgedNode['machine']): readonly string[] {
  return machine === null ? ['no instance'] : [machine.instanceId, machine.state];
}

/** By the clock, not as an age: the text of a plan stays the same while it waits for its approval. */
function sinceTold({ ready, since }: Judged): readonly string[] {
  return ready === 'True' || !since ? [] : [`not Ready since ${since.slice(0, 16).replace('T', ' ')} UTC`];
}
