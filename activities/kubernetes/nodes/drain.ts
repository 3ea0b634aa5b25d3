import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { plural } from '../../../lib/text.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { recoveryAnnotations } from '../api/annotations.ts';
import { kinds } from '../api/kinds.ts';
import { cordonedByAnnotation, isInShiftedZone, type Node, patchNode } from '../api/node-objects.ts';
import type { Pod } from '../api/objects.ts';
import { controllerOf, hasPodFinished, isNodeBoundPod } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { DrainInput, NodeRef } from './contract.ts';
import { describePods, podsOf, readNodeContents } from './pods-of-nodes.ts';

/** Concurrent evictions. */
const concurrency = 10;
/** Delay before retrying a blocked eviction, as in `kubectl drain`. */
const refusedPauseMs = 5_000;

/**
 * Cordons the nodes and evicts their pods, subject to PodDisruptionBudgets. Retries blocked evictions until the
 * timeout, which counts from the first attempt. Skips DaemonSet pods, and fails if a pod has no controller.
 */
export async function drainNodes(port: KubernetesPort, input: DrainInput, pace: ActivityRuntime): Promise<string> {
  const began = pace.began();
  await cordon(port, input, pace.signal());
  const first = await listEvictablePods(port, input.nodes, pace.signal());
  const bare = first.filter((pod) => controllerOf(pod) === undefined);
  if (bare.length > 0) {
    throw new RekindleError(
      'pod-unmanaged',
      `these pods have no controller and would not be recreated: ${describePods(bare)}`,
    );
  }
  let evicted = 0;
  const refusals = new Map<string, { readonly until: number; readonly message: string }>();
  const check = async () => {
    const pods = await listEvictablePods(port, input.nodes, pace.signal());
    if (pods.length === 0)
      return { done: `${plural(input.nodes.length, 'node')} drained, ${plural(evicted, 'pod')} evicted` };
    const waiting = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    const due = waiting.filter(({ metadata }) => (refusals.get(metadata.uid ?? '')?.until ?? 0) <= pace.now());
    await forEachLimited(due, concurrency, async ({ metadata: { name, namespace, uid = '' } }) => {
      const { outcome, message } = await port.evict({ name, namespace }, uid);
      if (outcome === 'several-budgets') throw new RekindleError('several-budgets', message);
      if (outcome === 'accepted') evicted += 1;
      if (outcome === 'refused') refusals.set(uid, { until: pace.now() + refusedPauseMs, message });
    });
    const why = waiting.flatMap(({ metadata }) => refusals.get(metadata.uid ?? '')?.message ?? [])[0];
    const going = pods.length - waiting.length;
    const description = `${plural(going, 'pod')} terminating, ${waiting.length} waiting for eviction`;
    return {
      missing: waiting.length === 0 ? description : `${description} (${describePods(waiting)})${why ? `; ${why}` : ''}`,
    };
  };
  return poll(pace, input.limitSeconds, 'budget-blocks-eviction', check, began);
}

/** Why the nodes are not drained; null if all are cordoned and have no evictable pods. */
export async function explainUndrained(
  port: KubernetesPort,
  refs: readonly NodeRef[],
  signal: AbortSignal,
): Promise<string | null> {
  const contents = await readNodeContents(port, refs, signal);
  const { nodes, theirs } = contents;
  const open = theirs.filter(({ node }) => {
    const found = nodes.get(node);
    return found !== undefined && found.spec.unschedulable !== true;
  });
  if (open.length > 0) return `no longer cordoned: ${open.map(({ node }) => node).join(', ')}`;
  const left = podsOf(contents).filter(isEvictable);
  return left.length === 0 ? null : `pods remain: ${describePods(left)}`;
}

/** Uncordons only nodes that this recovery cordoned. */
export async function uncordonNodes(port: KubernetesPort, recoveryId: string, signal: AbortSignal): Promise<string> {
  const ours = (await port.list<Node>(kinds.node, {}, signal)).filter((node) => isCordonedBy(node, recoveryId));
  await forEachLimited(ours, concurrency, async (node) => {
    // The cordon now belongs to the zonal shift, and EKS removes it when the shift ends.
    const spec = isInShiftedZone(node) ? {} : { spec: { unschedulable: null } };
    const body = { metadata: { annotations: { [cordonedByAnnotation]: null } }, ...spec };
    await patchNode(port, node, body);
  });
  if (ours.length === 0) return 'no node is cordoned by this run';
  const kept = ours.filter(isInShiftedZone).length;
  return `${plural(ours.length - kept, 'node')} uncordoned${kept === 0 ? '' : `; ${kept} left cordoned for a zonal shift`}`;
}

async function cordon(port: KubernetesPort, input: DrainInput, signal: AbortSignal): Promise<void> {
  const { nodes, recoveryId } = input;
  const present = new Map((await port.list<Node>(kinds.node, {}, signal)).map((node) => [node.metadata.name, node]));
  await forEachLimited(nodes, concurrency, async ({ node: name, nodeUid }) => {
    const node = present.get(name);
    // A node that was already cordoned gets no annotation, so it stays cordoned after this run.
    if (node === undefined || node.metadata.uid !== nodeUid || node.spec.unschedulable === true) return;
    await patchNode(port, node, {
      metadata: { annotations: { ...recoveryAnnotations(input), [cordonedByAnnotation]: recoveryId } },
      spec: { unschedulable: true },
    });
  });
}

async function listEvictablePods(
  port: KubernetesPort,
  refs: readonly NodeRef[],
  signal: AbortSignal,
): Promise<readonly Pod[]> {
  return podsOf(await readNodeContents(port, refs, signal)).filter(isEvictable);
}

function isEvictable(pod: Pod): boolean {
  return !isNodeBoundPod(pod) && !hasPodFinished(pod);
}

function isCordonedBy({ metadata }: Node, recoveryId: string): boolean {
  return metadata.annotations?.[cordonedByAnnotation] === recoveryId;
}
