import type { ServerDeployment } from '../../activities/backups/objects.ts';
import { kinds } from '../../activities/kubernetes/kinds.ts';
import type { KubernetesPort } from '../../activities/kubernetes/port.ts';
import { veleroKinds } from '../../activities/velero/kinds.ts';
import type { StorageLocationObject } from '../../activities/velero/objects.ts';
import { locationSummary } from '../../activities/velero/translate.ts';
import { entryOf } from '../../errors/codes.ts';
import { checkVeleroVersion } from '../../workflows/velero/supported-versions.ts';
import { type Finding, look, ok, warn } from './finding.ts';

/** Whether backups and restores by Velero could run: its kinds, a storage location that it finds usable, and its version. Changes nothing. */
export function lookAtVelero(
  name: string,
  cluster: Pick<KubernetesPort, 'list' | 'read'>,
  namespace: string,
  now: number,
): Promise<readonly Finding[]> {
  const check = `cluster ${name}: Velero`;
  return look(check, 'Let the worker read Velero: deploy/rbac/velero.yaml.', async (signal) => {
    // Empty also where the kind is not served.
    const found = await cluster.list<StorageLocationObject>(veleroKinds.storageLocation, { namespace }, signal);
    const locations = found.map((location) => locationSummary(location, now));
    if (locations.length === 0) {
      const missing = `no storage location in namespace ${namespace}: it is not installed there`;
      return [warn(check, missing, entryOf('velero-not-installed').next)];
    }
    const { met, detail, fix } = checkVeleroVersion(await readImageTag(cluster, namespace, signal));
    const version = met ? ok(`${check} version`, detail) : warn(`${check} version`, detail, fix);
    const usable = locations.filter((location) => location.usable).map((location) => location.name);
    if (usable.length > 0) return [ok(check, `usable storage locations: ${usable.join(', ')}`), version];
    const told = locations.map((location) => `${location.name} is ${location.phase || 'new'}`).join(', ');
    return [warn(check, `no usable storage location: ${told}`, entryOf('backup-location-unusable').next), version];
  });
}

/** Empty if the Deployment cannot be read or its image has no tag. Plans query the server instead, which takes a ServerStatusRequest. */
async function readImageTag(
  cluster: Pick<KubernetesPort, 'read'>,
  namespace: string,
  signal: AbortSignal,
): Promise<string> {
  const deployment = await cluster
    .read<ServerDeployment>(kinds.deployment, { namespace, name: 'velero' }, signal)
    .catch(() => null);
  const { image = '' } = deployment?.spec.template?.spec?.containers?.find(({ name }) => name === 'velero') ?? {};
  return /^[^@]*:([^:/@]+)(?:@|$)/.exec(image)?.[1] ?? '';
}
