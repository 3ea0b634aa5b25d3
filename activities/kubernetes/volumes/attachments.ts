/** The VolumeAttachments of a PV that is being replaced. */

import { fieldsOf } from '../../../lib/objects.ts';
import { kinds } from '../api/kinds.ts';
import { isReady } from '../api/node-objects.ts';
import type { Node, PersistentVolume, VolumeAttachment } from '../api/objects.ts';
import { ignoreForbidden, type KubernetesPort } from '../api/port.ts';
import { deleteAttachment, type TerminatedInstanceCleaner } from '../nodes/terminated-instances.ts';
import { getEbsVolumeId } from './volume-state.ts';

export async function listAttachments(
  port: KubernetesPort,
  pvName: string,
  signal: AbortSignal,
): Promise<VolumeAttachment[]> {
  const all = await port.list<VolumeAttachment>(kinds.attachment, {}, signal);
  return all.filter(({ spec }) => spec.source.persistentVolumeName === pvName);
}

/** Whether the node's kubelet confirms that it does not use the volume. */
export function isUnmounted(node: Node, handle: string): boolean {
  return isReady(node) && !JSON.stringify(fieldsOf(node.status).volumesInUse ?? []).includes(handle);
}

/** Deletes those that Kubernetes would keep for minutes although nothing can write through them. Call only when no pod uses the volume. */
export async function releaseAttachments(
  port: KubernetesPort,
  attachments: readonly VolumeAttachment[],
  signal: AbortSignal,
  cleaner?: TerminatedInstanceCleaner,
): Promise<void> {
  for (const attachment of attachments) {
    try {
      if (await isFailedAndUnused(port, attachment, signal)) await deleteAttachment(port, attachment);
      else await cleaner?.releaseAttachment(attachment);
    } catch (error) {
      ignoreForbidden(error);
    }
  }
}

/**
 * If an attachment fails after its pod was deleted, the attach-detach controller assumes that the volume is mounted until the Node next
 * changes (kubernetes#117042). An idle kubelet reports only every five minutes.
 */
async function isFailedAndUnused(
  port: KubernetesPort,
  { metadata, spec, status }: VolumeAttachment,
  signal: AbortSignal,
): Promise<boolean> {
  if (metadata.deletionTimestamp !== undefined || status?.attached || status?.attachError === undefined) return false;
  const [volume, nodes] = await Promise.all([
    port.read<PersistentVolume>(kinds.volume, { name: spec.source.persistentVolumeName ?? '' }, signal),
    port.list<Node>(kinds.node, { fieldSelector: `metadata.name=${spec.nodeName}` }, signal),
  ]);
  const handle = volume && (getEbsVolumeId(volume) ?? volume.spec.csi?.volumeHandle);
  const node = nodes.find((one) => one.metadata.name === spec.nodeName);
  return node !== undefined && !!handle && isUnmounted(node, handle);
}
