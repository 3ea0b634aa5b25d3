/** Deletes the NodeClaims of dead nodes. Karpenter then terminates the instances and deletes the Nodes; its finalizers are never removed. */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { Machine } from '../../aws/autoscaling/contract.ts';
import { type AutoScalingRegion, isConfirmedDead } from '../../aws/autoscaling/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { kinds } from '../api/kinds.ts';
import {
  fencedByAnnotation,
  getConditionStatus,
  karpenterKinds,
  listShiftedZones,
  type Node,
  type NodeClaim,
} from '../api/node-objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { requireDead } from '../node-groups/retire.ts';
import { fenceNodes } from '../nodes/fencing.ts';
import type { NodeClaimRef, RemainingNodeClaims, WaitNodeClaimsInput } from './contract.ts';

/** Concurrent deletions. */
const concurrency = 10;
/** Karpenter's own node repair sets it to the present, so that no PodDisruptionBudget or `do-not-disrupt` pod blocks the termination. */
const deadlineAnnotation = 'karpenter.sh/nodeclaim-termination-timestamp';
/** A zonal shift can last three days. This is long enough to see whether Karpenter terminates instances in that zone anyway. */
const zonalShiftPatienceMs = 60_000;
/** Each check also queries EC2, and a termination takes tens of seconds. */
const pauses = { firstMs: 1_000, longestMs: 3_000, perLook: 4 };

interface FoundNodeClaim {
  readonly ref: NodeClaimRef;
  readonly claim: NodeClaim;
}

/** The planned NodeClaims that still exist, matched by uid. */
export async function findNodeClaims(
  port: KubernetesPort,
  refs: readonly NodeClaimRef[],
  signal: AbortSignal,
): Promise<readonly FoundNodeClaim[]> {
  const claims = await port.list<NodeClaim>(karpenterKinds.nodeClaim, {}, signal);
  const byUid = new Map(claims.map((claim) => [claim.metadata.uid, claim]));
  return refs.flatMap((ref) => {
    const claim = byUid.get(ref.nodeClaimUid);
    return claim === undefined ? [] : [{ ref, claim }];
  });
}

export async function deleteNodeClaims(
  port: KubernetesPort,
  region: AutoScalingRegion,
  refs: readonly NodeClaimRef[],
  pace: ActivityRuntime,
): Promise<string> {
  const found = await findNodeClaims(port, refs, pace.signal());
  const instances = found.map(({ ref }) => ref);
  const machines = await requireDead(port, region, instances, pace);
  let deleted = 0;
  await forEachLimited(
    found,
    concurrency,
    async ({ ref: { nodeClaim: name, nodeClaimUid: uid, instanceId }, claim }) => {
      const isDeleted = claim.metadata.deletionTimestamp !== undefined;
      if (!isDeleted && (await port.remove(karpenterKinds.nodeClaim, { name }, { uid }))) deleted += 1;
      // An impaired instance cannot be fenced, so its pods are still on the node.
      const isImpaired = machines.some((one) => one.instanceId === instanceId && one.state === 'running');
      if (isImpaired) await expireDrain(port, claim, pace.now());
    },
  );
  return `${plural(deleted, 'NodeClaim')} deleted${deleted === refs.length ? '' : `, ${refs.length - deleted} already deleted`}`;
}

async function expireDrain(port: KubernetesPort, { metadata }: NodeClaim, now: number): Promise<void> {
  if (Date.parse(metadata.annotations?.[deadlineAnnotation] ?? '') <= now) return;
  const annotations = { [deadlineAnnotation]: `${new Date(now).toISOString().slice(0, 19)}Z` };
  try {
    const { name, uid = '' } = metadata;
    await port.patch(karpenterKinds.nodeClaim, { name }, { metadata: { annotations } }, { uid });
  } catch (error) {
    // Without the annotation Karpenter drains as usual, and the wait reports a drain that is blocked.
    const tolerated: readonly string[] = ['not-found', 'forbidden', 'rejected-by-api'];
    if (!(error instanceof RekindleError && tolerated.includes(error.code))) throw error;
  }
}

interface NodeClaimState extends FoundNodeClaim {
  readonly node: Node | undefined;
  readonly machine: Machine | undefined;
  readonly reason: WaitReason;
}

async function readStates(
  port: KubernetesPort,
  region: AutoScalingRegion,
  refs: readonly NodeClaimRef[],
  signal: AbortSignal,
): Promise<readonly NodeClaimState[]> {
  const found = await findNodeClaims(port, refs, signal);
  if (found.length === 0) return [];
  const instanceIds = found.map(({ ref }) => ref.instanceId);
  const [nodes, machines] = await Promise.all([
    port.list<Node>(kinds.node, {}, signal),
    region.machines(instanceIds, signal),
  ]);
  const byUid = new Map(nodes.map((node) => [node.metadata.uid, node]));
  const shiftedZones = listShiftedZones(nodes);
  return found.map(({ ref, claim }, index) => {
    const [node, machine] = [byUid.get(ref.nodeUid), machines[index]];
    const zone = claim.status?.providerID?.split('/').at(-2) ?? '';
    return { ref, claim, node, machine, reason: findReason(claim, node, machine, shiftedZones.includes(zone)) };
  });
}

function findReason(
  claim: NodeClaim,
  node: Node | undefined,
  machine: Machine | undefined,
  isZoneShifted: boolean,
): WaitReason {
  if (claim.metadata.deletionTimestamp === undefined) return 'not-deleted';
  if (machine?.state === 'shutting-down') return 'terminating';
  // Karpenter deletes the Node first. It removes both finalizers as soon as the instance is terminated.
  const isIgnored = node !== undefined && node.metadata.deletionTimestamp === undefined;
  if (isIgnored || machine?.state === 'terminated') return 'no-controller';
  if (isZoneShifted) return 'zonal-shift';
  const isDraining = ['Drained', 'VolumesDetached'].some((type) => getConditionStatus(claim, type) === 'Unknown');
  return isDraining ? 'draining' : 'terminating';
}

export async function findRemainingNodeClaims(
  port: KubernetesPort,
  region: AutoScalingRegion,
  refs: readonly NodeClaimRef[],
  signal: AbortSignal,
): Promise<RemainingNodeClaims> {
  return describeRemaining(await readStates(port, region, refs, signal));
}

/** Returns the NodeClaims that still exist at the limit. Meanwhile it fences each node whose impaired instance has stopped. */
export async function waitNodeClaimsRemoved(
  port: KubernetesPort,
  region: AutoScalingRegion,
  input: WaitNodeClaimsInput,
  pace: ActivityRuntime,
): Promise<RemainingNodeClaims> {
  const began = pace.began();
  let latest: RemainingNodeClaims | null = null;
  const check = async () => {
    latest = null;
    const states = await readStates(port, region, input.nodes, pace.signal());
    const unfenced = states.filter(
      (state) => isStopped(state) && state.node?.metadata.annotations?.[fencedByAnnotation] !== input.recoveryId,
    );
    const nodes = unfenced.flatMap(({ ref, node }) => (node === undefined ? [] : [ref]));
    await fenceNodes(port, region, { ...input, nodes }, pace);
    const remaining = describeRemaining(states);
    latest = remaining;
    const isShiftLasting = pace.now() - began >= zonalShiftPatienceMs;
    const isAwaited = (state: NodeClaimState): boolean =>
      state.reason !== 'not-deleted' && !(state.reason === 'zonal-shift' && isShiftLasting && isStopped(state));
    if (!states.some(isAwaited)) return { done: remaining };
    return { missing: `${remaining.detail}. ${remaining.next}` };
  };
  try {
    return await poll(pace, input.limitSeconds, 'nodeclaim', check, began, pauses);
  } catch (error) {
    if (latest !== null && error instanceof RekindleError && error.code === 'not-yet') return latest;
    throw error;
  }
}

function isStopped({ machine }: NodeClaimState): boolean {
  return machine !== undefined && isConfirmedDead(machine);
}

const explanations = {
  'not-deleted': {
    cause: 'not deleted',
    next: 'Run `rekindle recover nodes` again.',
  },
  'no-controller': {
    cause: 'deleted, but Karpenter has not reacted',
    next: 'Check that the Karpenter controller runs: `kubectl get pods --all-namespaces -l app.kubernetes.io/name=karpenter`. If it is Pending, add a node to its node group; it cannot launch one for itself. On EKS Auto Mode, check AWS Health.',
  },
  'zonal-shift': {
    cause: 'deleted, but in a zone with an active zonal shift, where Karpenter does not terminate instances',
    next: 'Karpenter terminates the instances when the zonal shift ends (`aws arc-zonal-shift list-zonal-shifts`). Until then they count toward the NodePool limits. To free pods from an impaired instance sooner, terminate it yourself and run `rekindle recover nodes` again.',
  },
  draining: {
    cause: 'deleted, and Karpenter is waiting for pods or volumes to leave the node',
    next: 'If this lasts, run `kubectl describe nodeclaim` to see what blocks the drain.',
  },
  terminating: {
    cause: 'deleted, and the instance is not terminated yet',
    next: "If this lasts, check Karpenter's logs for a denied TerminateInstances call or a zonal shift.",
  },
} as const;

export type WaitReason = keyof typeof explanations;

const maxNames = 5;

function describeRemaining(
  remaining: readonly { readonly ref: NodeClaimRef; readonly reason: WaitReason }[],
): RemainingNodeClaims {
  const byReason = [...groupBy(remaining, ({ reason }) => reason)] as [WaitReason, typeof remaining][];
  const details = byReason.map(([reason, all]) => {
    const names = all.map(({ ref }) => `${ref.nodeClaim} (${ref.instanceId})`);
    return `NodeClaim ${formatList(names, maxNames)}: ${explanations[reason].cause}`;
  });
  return {
    names: remaining.map(({ ref }) => ref.nodeClaim),
    detail: details.join('; '),
    next: byReason.map(([reason]) => explanations[reason].next).join(' '),
  };
}
