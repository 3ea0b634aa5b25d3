/** Volumes where a kubelet shows them, and the init container by which Velero holds a pod until its files are back. */
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { V1Container, V1Pod } from '@kubernetes/client-node';
import { replaceLink } from '../../parts/binaries-directory.ts';
import type { ClusterView } from '../cluster-view.ts';
import { localDriver, type PodVolume, volumeDirectory } from './pod-volumes.ts';

export function restoreHelper(pod: V1Pod): V1Container | undefined {
  return pod.spec?.initContainers?.find(({ name }) => name === 'restore-wait');
}

/**
 * Lays out `<pods>/<pod uid>/volumes/<plugin>/<PersistentVolume>`, and returns the paths by the names in the pod. Other volumes than local ones only for
 * pods whose files Velero is to copy: finding their directories costs calls to EC2.
 */
export async function mountVolumes(
  view: ClusterView,
  pods: string,
  pod: V1Pod,
  volumes: readonly PodVolume[],
): Promise<ReadonlyMap<string, string>> {
  const { uid = '', namespace, annotations = {} } = pod.metadata ?? {};
  const copied = restoreHelper(pod) !== undefined || 'backup.velero.io/backup-volumes' in annotations;
  const pathOf = (plugin: string, ...rest: string[]) => join(pods, uid, 'volumes', `kubernetes.io~${plugin}`, ...rest);
  const paths = new Map<string, string>();
  for (const { name, claim, source } of volumes.filter((one) => copied || one.source.driver === localDriver)) {
    const volumeName = view.claims.get(`${namespace}/${claim}`)?.spec?.volumeName ?? '';
    const link =
      source.driver === localDriver ? pathOf('local-volume', volumeName) : pathOf('csi', volumeName, 'mount');
    paths.set(name, link);
    const directory = existsSync(link) ? undefined : await volumeDirectory(view, pod, source);
    if (directory === undefined) continue;
    mkdirSync(dirname(link), { recursive: true });
    replaceLink(link, directory);
  }
  for (const { name } of pod.spec?.volumes?.filter(({ emptyDir }) => copied && emptyDir) ?? []) {
    paths.set(name, pathOf('empty-dir', name));
    mkdirSync(pathOf('empty-dir', name), { recursive: true });
  }
  return paths;
}

/** As Velero's restore helper: it ends once the data mover has left the uid of the Restore in each volume. */
export function awaitsFiles(pod: V1Pod, paths: ReadonlyMap<string, string>): boolean {
  const { args = [], volumeMounts = [] } = restoreHelper(pod) ?? {};
  return volumeMounts
    .flatMap(({ name }) => paths.get(name) ?? [])
    .some((path) => !existsSync(join(path, '.velero', ...args)));
}
