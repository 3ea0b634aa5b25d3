import { forEachLimited } from '../../../lib/concurrency.ts';
import { plural } from '../../../lib/text.ts';
import { type AutoScalingRegion, isConfirmedDead } from '../../aws/autoscaling/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { kinds } from '../api/kinds.ts';
import type { Pod } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { ClearNodesInput } from './contract.ts';
import { fencedByAnnotation, isReady } from './node-objects.ts';
import {
  attachmentsOf,
  describePods,
  isNodeBoundPod,
  type NodeContents,
  podsOf,
  readNodeContents,
  staysIndefinitely,
  staysWithNode,
} from './pods-of-nodes.ts';

/** Concurrent deletions. */
const concurrency = 10;

/**
 * Waits until dead nodes have no pods or VolumeAttachments. Kubernetes normally removes them through the
 * out-of-service taint and pod garbage collection. After `patienceSeconds`, and only after EC2 confirms again that the
 * instance is dead, this force-deletes stuck pods, then the Node of a terminated instance, then pods that tolerate
 * every taint. It never deletes VolumeAttachments or removes finalizers.
 * Clear fenced nodes before terminating their instances: without the Node and its taint, Kubernetes waits six minutes
 * to detach a volume.
 */
export async function clearNodes(
  port: KubernetesPort,
  region: AutoScalingRegion,
  input: ClearNodesInput,
  pace: ActivityRuntime,
): Promise<string> {
  const began = pace.began();
  const patience = began + input.patienceSeconds * 1000;
  const forced = { pods: 0, nodes: 0 };
  const check = async () => {
    const contents = selectNodes(await readNodeContents(port, input.nodes, pace.signal()), input);
    const all = podsOf(contents);
    const pods = all.filter((pod) =>
      input.which === 'all' ? !isOrphanOfNode(pod, contents) : !stays(pod, input.which),
    );
    // A pod that stays on its node keeps its volumes attached.
    const staying = all.filter((pod) => !pods.includes(pod) && pod.spec.volumes?.some(isClaimed));
    const kept = new Set(staying.map(({ spec }) => spec.nodeName));
    const attachments = attachmentsOf(contents).filter(({ spec }) => !kept.has(spec.nodeName));
    if (pods.length === 0 && attachments.length === 0) {
      const by =
        forced.pods + forced.nodes === 0
          ? ''
          : `; force-deleted ${plural(forced.pods, 'pod')} and ${plural(forced.nodes, 'Node object')}`;
      return { done: `cleared ${plural(contents.theirs.length, 'dead node')}${by}` };
    }
    if (pace.now() >= patience) await forceDelete(port, region, contents, input.which, forced, pace);
    const description = pods.length === 0 ? '' : ` (${describePods(pods)})`;
    return {
      missing: `${plural(pods.length, 'pod')}${description} and ${plural(attachments.length, 'VolumeAttachment')} remain on dead nodes`,
    };
  };
  return poll(pace, input.limitSeconds, 'node-not-empty', check, began);
}

function stays(pod: Pod, which: ClearNodesInput['which']): boolean {
  return which === 'unreplaced' ? staysIndefinitely(pod) : staysWithNode(pod);
}

/** A DaemonSet or mirror pod of a deleted node. Kubernetes collects it within a minute, and it blocks nothing. */
function isOrphanOfNode(pod: Pod, { nodes }: NodeContents): boolean {
  return isNodeBoundPod(pod) && !nodes.has(pod.spec.nodeName ?? '');
}

function isClaimed(volume: { readonly persistentVolumeClaim?: unknown; readonly ephemeral?: unknown }): boolean {
  return volume.persistentVolumeClaim !== undefined || volume.ephemeral !== undefined;
}

function selectNodes(contents: NodeContents, { which, recoveryId }: ClearNodesInput): NodeContents {
  if (which === 'all') return contents;
  const fenced = ({ node }: NodeContents['theirs'][number]) =>
    contents.nodes.get(node)?.metadata.annotations?.[fencedByAnnotation] === recoveryId;
  return { ...contents, theirs: contents.theirs.filter(fenced) };
}

async function forceDelete(
  port: KubernetesPort,
  region: AutoScalingRegion,
  contents: NodeContents,
  which: ClearNodesInput['which'],
  forced: { pods: number; nodes: number },
  pace: ActivityRuntime,
): Promise<void> {
  const { nodes, theirs } = contents;
  const machines = await region.machines(
    theirs.map(({ instanceId }) => instanceId),
    pace.signal(),
  );
  const proved = theirs.filter(({ node }, index) => {
    const [machine, object] = [machines[index], nodes.get(node)];
    return machine !== undefined && isConfirmedDead(machine) && (object === undefined || !isReady(object));
  });
  const names = new Set(proved.map(({ node }) => node));
  // A pod that was already force-deleted is waiting for its finalizers.
  const due = podsOf(contents).filter(
    (pod) =>
      names.has(pod.spec.nodeName ?? '') &&
      !(stays(pod, which) && nodes.has(pod.spec.nodeName ?? '')) &&
      pod.metadata.deletionGracePeriodSeconds !== 0,
  );
  await forEachLimited(due, concurrency, async ({ metadata: { name, namespace, uid = '' } }) => {
    if (await port.remove(kinds.pod, { name, namespace }, { uid }, 0)) forced.pods += 1;
  });
  // A terminated instance never returns, so delete its Node as the cloud controller would.
  if (which !== 'all') return;
  const terminated = proved.filter(({ instanceId, node }) => {
    const machine = machines.find((one) => one.instanceId === instanceId);
    return machine?.state === 'terminated' && nodes.get(node)?.metadata.deletionTimestamp === undefined;
  });
  await forEachLimited(terminated, concurrency, async ({ node, nodeUid }) => {
    if (nodes.has(node) && (await port.remove(kinds.node, { name: node }, { uid: nodeUid }))) forced.nodes += 1;
  });
}
