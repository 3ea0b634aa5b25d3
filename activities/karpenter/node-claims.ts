/** Deletes the NodeClaims of dead nodes. Karpenter then terminates the instances and deletes the Nodes; its finalizers are never removed. */
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Machine } from '../autoscaling/contract.ts';
import { type AutoScalingRegion, isProvedDead } from '../autoscaling/port.ts';
import { requireDead } from '../autoscaling/retire.ts';
import { inChunks } from '../in-chunks.ts';
import { kinds } from '../kubernetes/kinds.ts';
import type { KubernetesPort } from '../kubernetes/port.ts';
import { fenceNodes } from '../nodes/fencing.ts';
import { fencedByAnnotation, listShiftedZones, type Node } from '../nodes/node-objects.ts';
import type { Pace } from '../pace.ts';
import { poll } from '../polling.ts';
import type { NodeClaimRef, RemainingNodeClaims, WaitNodeClaimsInput } from './contract.ts';
import { getConditionStatus, karpenterKinds, type NodeClaim } from './objects.ts';
import { describeRemaining, type WaitReason } from './wait-reasons.ts';

/** Deletions under way at once. */
const width = 10;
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
  pace: Pace,
): Promise<string> {
  const found = await findNodeClaims(port, refs, pace.signal());
  const instances = found.map(({ ref }) => ref);
  const machines = await requireDead(port, region, instances, pace);
  let deleted = 0;
  await inChunks(found, width, async ({ ref: { nodeClaim: name, nodeClaimUid: uid, instanceId }, claim }) => {
    const isDeleted = claim.metadata.deletionTimestamp !== undefined;
    if (!isDeleted && (await port.remove(karpenterKinds.nodeClaim, { name }, { uid }))) deleted += 1;
    // An impaired instance cannot be fenced, so its pods are still on the node.
    const isImpaired = machines.some((one) => one.instanceId === instanceId && one.state === 'running');
    if (isImpaired) await expireDrain(port, claim, pace.now());
  });
  return `${deleted} NodeClaims deleted${deleted === refs.length ? '' : `, ${refs.length - deleted} had been deleted before`}`;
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
  pace: Pace,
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
    return await poll(pace, input.limitSeconds, 'not-yet', check, began, pauses);
  } catch (error) {
    if (latest !== null && error instanceof RekindleError && error.code === 'not-yet') return latest;
    throw error;
  }
}

function isStopped({ machine }: NodeClaimState): boolean {
  return machine !== undefined && isProvedDead(machine);
}
