/**
 * The cloud controller deletes the Node of a terminated instance within seconds. Without a Node there is no out-of-service taint, and
 * Kubernetes then attaches its volumes elsewhere only after its next one-minute check. A finalizer keeps the Node until they are detached.
 */

import { marks } from '../../../contracts/marks.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { kinds } from '../api/kinds.ts';
import { type Node, patchNode } from '../api/node-objects.ts';
import type { VolumeAttachment } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { NodeRef } from './contract.ts';

const concurrency = 10;

function isNodeKept({ metadata }: Node): boolean {
  return metadata.finalizers?.includes(marks.detachVolumes) ?? false;
}

/** Call before their instances are terminated. Only nodes with an attached volume get the finalizer. */
export async function keepNodes(port: KubernetesPort, refs: readonly NodeRef[], signal: AbortSignal): Promise<void> {
  const [nodes, attachments] = await Promise.all([
    port.list<Node>(kinds.node, {}, signal),
    port.list<VolumeAttachment>(kinds.attachment, {}, signal),
  ]);
  const attached = new Set(attachments.map(({ spec }) => spec.nodeName));
  const uids = new Set(refs.flatMap(({ node, nodeUid }) => (attached.has(node) ? nodeUid : [])));
  const due = nodes.filter(
    (node) => uids.has(node.metadata.uid ?? '') && !node.metadata.deletionTimestamp && !isNodeKept(node),
  );
  await forEachLimited(due, concurrency, (node) =>
    patchNode(port, node, { metadata: { finalizers: [...(node.metadata.finalizers ?? []), marks.detachVolumes] } }),
  );
}

/** Only one node-replacement runs in a cluster, so this also removes the finalizer of a terminated run. */
export function releaseKeptNodes(port: KubernetesPort, nodes: readonly Node[]): Promise<void> {
  return forEachLimited(nodes.filter(isNodeKept), concurrency, (node) => {
    const finalizers = node.metadata.finalizers?.filter((one) => one !== marks.detachVolumes) ?? [];
    return patchNode(port, node, { metadata: { finalizers } });
  });
}

/** For the end of a run. `seen` may be outdated by the caller's own changes. */
export async function releaseAllKeptNodes(
  port: KubernetesPort,
  seen: readonly Node[],
  signal: AbortSignal,
): Promise<void> {
  if (seen.some(isNodeKept)) await releaseKeptNodes(port, await port.list<Node>(kinds.node, {}, signal));
}
