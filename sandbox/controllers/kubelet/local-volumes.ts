/** Local PersistentVolumes where a kubelet shows them, and the init container by which Velero holds a pod until its files are back. */
import { existsSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { V1Pod } from '@kubernetes/client-node';
import { replaceLink } from '../../parts/binaries-directory.ts';
import { localDriver, type PodVolume } from './pod-volumes.ts';

/** `<pods>/<pod uid>/volumes/<plugin>/<PersistentVolume>`, as links. A local volume's directory has the name of its PersistentVolume. */
export function mountLocalVolumes(pods: string, pod: V1Pod, volumes: readonly PodVolume[]): void {
  const plugin = join(pods, pod.metadata?.uid ?? '', 'volumes', 'kubernetes.io~local-volume');
  for (const { source } of volumes) {
    const link = join(plugin, basename(source.handle));
    if (source.driver !== localDriver || existsSync(link)) continue;
    mkdirSync(plugin, { recursive: true });
    replaceLink(link, source.handle);
  }
}

/** As Velero's restore helper: it ends once the data mover has left the uid of the Restore in each volume. */
export function awaitsFiles(pod: V1Pod, volumes: readonly PodVolume[]): boolean {
  const { args = [], volumeMounts = [] } = pod.spec?.initContainers?.find(({ name }) => name === 'restore-wait') ?? {};
  return volumes
    .filter((volume) => volumeMounts.some(({ name }) => name === volume.name))
    .some(({ source }) => !existsSync(join(source.handle, '.velero', ...args)));
}
