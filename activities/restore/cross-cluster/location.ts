import { RekindleError } from '../../../errors/rekindle-error.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import { getRecoveryId, recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { BackupObject, StorageLocationObject } from '../../velero/api/objects.ts';
import { veleroKinds } from '../../velero/api/objects.ts';
import type { LocationInput } from './contract.ts';

type LocationSpec = StorageLocationObject['spec'] & { readonly config?: Readonly<Record<string, string>> };

/**
 * Adds the source's bucket as a read-only location, so that the target's Velero never deletes the source's backups.
 * Other settings are copied from the default location.
 * @throws RekindleError `already-exists` if a location of that name is writable or has another bucket
 */
export async function ensureReadOnlyLocation(
  cluster: KubernetesPort,
  input: LocationInput,
  signal: AbortSignal,
): Promise<'created' | 'as it was'> {
  const { veleroNamespace: namespace, name, store } = input;
  const all = await cluster.list<StorageLocationObject>(veleroKinds.storageLocation, { namespace }, signal);
  const before = all.find(({ metadata }) => metadata.name === name);
  if (before !== undefined) {
    const { accessMode, objectStorage } = before.spec;
    const samePlace = objectStorage?.bucket === store.bucket && (objectStorage.prefix ?? '') === (store.prefix ?? '');
    if (accessMode === 'ReadOnly' && samePlace) {
      if (getRecoveryId(before) !== input.recoveryId && !isShared(before)) await share(cluster, before, input);
      const { region = store.region } = (before.spec as LocationSpec).config ?? {};
      if (region !== store.region) {
        const body = { spec: { config: { region: store.region } } };
        await cluster.patch(veleroKinds.storageLocation, { namespace, name }, body, { uid: before.metadata.uid ?? '' });
      }
      return 'as it was';
    }
    const message = `BackupStorageLocation ${name} already exists with access mode ${accessMode ?? 'ReadWrite'} and bucket ${[objectStorage?.bucket, objectStorage?.prefix].filter(Boolean).join('/')}`;
    throw new RekindleError('already-exists', message);
  }
  const own = all.find(({ spec }) => spec.default === true) ?? all[0];
  if (own === undefined)
    throw new RekindleError(
      'not-found',
      `${cluster.cluster} has no BackupStorageLocation to copy the provider settings from`,
    );
  await cluster.create<StorageLocationObject>(veleroKinds.storageLocation, {
    metadata: { namespace, name, annotations: recoveryAnnotations(input) },
    spec: readOnlySpec(own.spec, input),
  });
  return 'created';
}

/** Set when a recovery reuses a location, so that the drill that created it does not delete it. */
const sharedAnnotation = 'rekindle.io/shared-with';

export function isShared({ metadata }: StorageLocationObject): boolean {
  return metadata.annotations?.[sharedAnnotation] !== undefined;
}

async function share(
  cluster: KubernetesPort,
  { metadata }: StorageLocationObject,
  input: LocationInput,
): Promise<void> {
  const { veleroNamespace: namespace, name, recoveryId } = input;
  const body = { metadata: { annotations: { [sharedAnnotation]: recoveryId } } };
  await cluster.patch(veleroKinds.storageLocation, { namespace, name }, body, { uid: metadata.uid ?? '' });
}

function readOnlySpec(own: LocationSpec, { store, credential }: Pick<LocationInput, 'store' | 'credential'>) {
  const { provider, config, backupSyncPeriod, validationFrequency } = own as LocationSpec & {
    readonly backupSyncPeriod?: string;
  };
  const { bucket: _bucket, prefix: _prefix, ...trust } = own.objectStorage ?? { bucket: '' };
  return {
    provider,
    default: false,
    accessMode: 'ReadOnly',
    objectStorage: { ...trust, bucket: store.bucket, ...(store.prefix !== undefined && { prefix: store.prefix }) },
    ...(config === undefined ? {} : { config: { ...config, region: store.region } }),
    ...(backupSyncPeriod === undefined ? {} : { backupSyncPeriod }),
    ...(validationFrequency === undefined ? {} : { validationFrequency }),
    ...(credential === null ? {} : { credential: { name: credential.secret, key: credential.key } }),
  };
}

/**
 * Deletes the location if this recovery created it, and the Backup objects synced from it. The bucket is not changed.
 */
export async function removeReadOnlyLocation(
  cluster: KubernetesPort,
  { veleroNamespace: namespace, name, recoveryId }: LocationInput,
  signal: AbortSignal,
): Promise<string> {
  const location = await cluster.read<StorageLocationObject>(veleroKinds.storageLocation, { namespace, name }, signal);
  if (location === null || getRecoveryId(location) !== recoveryId)
    return `this recovery has no BackupStorageLocation ${name} to delete`;
  await cluster.remove(veleroKinds.storageLocation, { namespace, name }, { uid: location.metadata.uid ?? '' });
  const synced = (await cluster.list<BackupObject>(veleroKinds.backup, { namespace }, signal)).filter(
    ({ spec }) => spec.storageLocation === name,
  );
  for (const { metadata } of synced) await cluster.remove(veleroKinds.backup, { namespace, name: metadata.name });
  return `deleted BackupStorageLocation ${name} and ${plural(synced.length, 'Backup object')} synced from it; the bucket is unchanged`;
}

/** @throws RekindleError `not-yet` on timeout */
export function waitSynced(
  cluster: KubernetesPort,
  input: { veleroNamespace: string; name: string; backup: string; limitSeconds: number },
  pace: ActivityRuntime,
): Promise<{ uid: string }> {
  const { veleroNamespace: namespace, name, backup } = input;
  return poll(pace, input.limitSeconds, 'velero-sync', async () => {
    const seen = await cluster.read<BackupObject>(veleroKinds.backup, { namespace, name: backup }, pace.signal());
    if (seen?.spec.storageLocation === name) return { done: { uid: seen.metadata.uid ?? '' } };
    const location = await cluster.read<StorageLocationObject>(
      veleroKinds.storageLocation,
      { namespace, name },
      pace.signal(),
    );
    const { phase = 'not validated', lastSyncedTime = 'never', message = '' } = location?.status ?? {};
    const why = message === '' ? '' : `: ${message.slice(0, 200)}`;
    return {
      missing: `Backup ${backup} has not synced from ${name} yet (${phase}, last sync: ${formatTime(lastSyncedTime)})${why}`,
    };
  });
}
