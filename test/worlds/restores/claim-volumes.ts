/** Situations in which a PVC's name and its data have come apart. */
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { deleteNamespace } from './restore-world.ts';

/** The PVs whose claimRef is in the namespace. */
export async function listVolumesOf(port: KubernetesPort, namespace: string): Promise<PersistentVolume[]> {
  const all = await port.list<PersistentVolume>(kinds.volume);
  return all.filter(({ spec }) => spec.claimRef?.namespace === namespace);
}

export async function setReclaimPolicy(port: KubernetesPort, name: string, policy: 'Retain' | 'Delete'): Promise<void> {
  await port.patch(kinds.volume, { name }, { spec: { persistentVolumeReclaimPolicy: policy } });
}

/** Waits until the PVs are deleted too, or Released if they are retained. */
export async function loseNamespace(port: KubernetesPort, namespace: string): Promise<void> {
  await deleteNamespace(port, namespace);
  const isRetained = ({ spec, status }: PersistentVolume) =>
    spec.persistentVolumeReclaimPolicy === 'Retain' && status?.phase === 'Released';
  await waitFor(`the PVs of ${namespace}`, async () => (await listVolumesOf(port, namespace)).every(isRetained), {
    timeoutMs: 150_000,
    intervalMs: 250,
  });
}

export async function removeWithVolumes(port: KubernetesPort, namespace: string): Promise<void> {
  for (const { metadata } of await listVolumesOf(port, namespace))
    await setReclaimPolicy(port, metadata.name, 'Delete');
  await port.remove(kinds.namespace, { name: namespace });
}
