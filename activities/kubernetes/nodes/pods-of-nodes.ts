import { groupBy } from '../../../lib/objects.ts';
import { kinds } from '../api/kinds.ts';
import { type Node, outOfService } from '../api/node-objects.ts';
import type { Pod, VolumeAttachment } from '../api/objects.ts';
import { isNodeBoundPod } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { NodeRef } from './contract.ts';

/**
 * Whether the pod stays despite the taint, until the Node is deleted. If deleted earlier it would return to the same
 * node, because a pod that tolerates every taint also tolerates a cordon.
 */
export function staysWithNode(pod: Pod): boolean {
  const tolerates = pod.spec.tolerations?.some(({ key, operator = 'Equal', value = '', effect }) => {
    if (effect !== undefined && effect !== '' && effect !== outOfService.effect) return false;
    if (key === undefined || key === '') return operator === 'Exists';
    return key === outOfService.key && (operator === 'Exists' || value === outOfService.value);
  });
  return isNodeBoundPod(pod) || tolerates === true;
}

/** Like `staysWithNode`, except that a toleration with a time limit does not count. */
export function staysIndefinitely(pod: Pod): boolean {
  const tolerations = (pod.spec.tolerations ?? []).filter((one) => !('tolerationSeconds' in one));
  return staysWithNode({ ...pod, spec: { ...pod.spec, tolerations } });
}

/** The pods and VolumeAttachments on a set of nodes. */
export interface NodeContents {
  /** By name. */
  readonly nodes: ReadonlyMap<string, Node>;
  /** The requested nodes, except those whose name now belongs to another instance. */
  readonly theirs: readonly NodeRef[];
  /** By node name, even if the Node is deleted. */
  readonly pods: ReadonlyMap<string, readonly Pod[]>;
  readonly attachments: ReadonlyMap<string, readonly VolumeAttachment[]>;
}

export async function readNodeContents(
  port: KubernetesPort,
  asked: readonly NodeRef[],
  signal: AbortSignal,
): Promise<NodeContents> {
  const [all, pods, attachments] = await Promise.all([
    port.list<Node>(kinds.node, {}, signal),
    port.list<Pod>(kinds.pod, {}, signal),
    port.list<VolumeAttachment>(kinds.attachment, {}, signal),
  ]);
  const nodes = new Map(all.map((node) => [node.metadata.name, node]));
  const theirs = asked.filter(({ node, nodeUid }) => (nodes.get(node)?.metadata.uid ?? nodeUid) === nodeUid);
  return {
    nodes,
    theirs,
    pods: groupBy(pods, ({ spec }) => spec.nodeName ?? ''),
    attachments: groupBy(attachments, ({ spec }) => spec.nodeName),
  };
}

/** Of `theirs`. */
export function podsOf({ theirs, pods }: NodeContents): readonly Pod[] {
  return theirs.flatMap(({ node }) => pods.get(node) ?? []);
}

/** Of `theirs`. */
export function attachmentsOf({ theirs, attachments }: NodeContents): readonly VolumeAttachment[] {
  return theirs.flatMap(({ node }) => attachments.get(node) ?? []);
}

/** Up to three pods as `namespace/name`, with their finalizers. */
export function describePods(pods: readonly Pod[]): string {
  const names = pods.slice(0, 3).map(({ metadata }) => {
    const { finalizers = [] } = metadata;
    const held = finalizers.length === 0 ? '' : ` blocked by finalizer ${finalizers.join(', ')}`;
    return `${metadata.namespace}/${metadata.name}${held}`;
  });
  return pods.length > names.length ? `${names.join(', ')} and ${pods.length - names.length} more` : names.join(', ');
}
