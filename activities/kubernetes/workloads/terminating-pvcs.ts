import { formerPolicyAnnotation } from '../api/annotations.ts';
import { kinds } from '../api/kinds.ts';
import { listPvcNames, type PersistentVolume, type PersistentVolumeClaim, type Pod } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { readOwnedPodFilter } from './check-stopped.ts';
import type { WorkloadRef } from './contract.ts';

/**
 * Sets the reclaim policy Retain on the PVs of a workload's Terminating PVCs. Only its pods keep such a PVC, so stopping them would destroy the
 * volume. The policy is never reverted here, for the same reason.
 */
export async function retainTerminatingPvcs(
  port: KubernetesPort,
  { namespace, uid }: WorkloadRef,
  signal: AbortSignal,
): Promise<void> {
  const terminating = (await port.list<PersistentVolumeClaim>(kinds.claim, { namespace }, signal)).filter(
    ({ metadata }) => metadata.deletionTimestamp !== undefined,
  );
  if (terminating.length === 0) return;
  const isOwned = await readOwnedPodFilter(port, namespace, [uid], signal);
  const pods = await port.list<Pod>(kinds.pod, { namespace }, signal);
  const used = new Set(pods.filter((pod) => isOwned(pod) || pod.metadata.uid === uid).flatMap(listPvcNames));
  for (const { metadata, spec } of terminating) {
    if (!used.has(metadata.name) || !spec.volumeName) continue;
    const pv = await port.read<PersistentVolume>(kinds.volume, { name: spec.volumeName }, signal);
    if (pv?.spec.persistentVolumeReclaimPolicy !== 'Delete') continue;
    await port.patch(kinds.volume, pv.metadata, {
      metadata: { annotations: { [formerPolicyAnnotation]: 'Delete' } },
      spec: { persistentVolumeReclaimPolicy: 'Retain' },
    });
  }
}
