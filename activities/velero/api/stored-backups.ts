import * as names from '../../../contracts/names.ts';
import { isBucketFailure } from '../../../errors/advice.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { folderOf } from '../../aws/s3/keys.ts';
import type { LargeStoredObject, S3Regions } from '../../aws/s3/port.ts';
import type { BackupStore } from './contract.ts';
import type { FileKind, SignedFiles } from './download.ts';
import { type BackupObject, type StorageLocationObject, veleroKinds } from './objects.ts';

/** Velero stores a backup's record at `<prefix>/backups/<name>/velero-backup.json`, next to its other files. */
const record = 'velero-backup.json';
const suffixes: Readonly<Record<Exclude<FileKind, 'RestoreResults'> | 'PodVolumeBackups', string>> = {
  BackupContents: '.tar.gz',
  BackupResourceList: '-resource-list.json.gz',
  BackupResults: '-results.gz',
  BackupVolumeInfos: '-volumeinfo.json.gz',
  BackupVolumeSnapshots: '-volumesnapshots.json.gz',
  PodVolumeBackups: '-podvolumebackups.json.gz',
};

/** The number of records read concurrently. */
const atOnce = 8;

/** The bucket's actual region, which can differ from the planned one. */
export function findStoreRegion(stores: S3Regions, place: BackupStore, signal: AbortSignal): Promise<string> {
  return stores.region(place.region).findRegion(place.bucket, folderOf(place, 'backups'), signal);
}

/** Lists the backups in a bucket. A folder without a record is a running or unfinished backup. */
export async function listStoredBackups(
  stores: S3Regions,
  place: BackupStore,
  signal: AbortSignal,
): Promise<BackupObject[]> {
  const folder = folderOf(place, 'backups');
  const found = await stores.region(place.region).list(place.bucket, folder, signal);
  const names = found.flatMap(({ key }) => {
    const [name = '', file, ...deeper] = key.slice(folder.length).split('/');
    return file === record && deeper.length === 0 ? name : [];
  });
  const backups: BackupObject[] = [];
  for (let start = 0; start < names.length; start += atOnce) {
    const some = names.slice(start, start + atOnce);
    const read = await Promise.all(some.map((name) => readStoredBackup(stores, place, name, signal)));
    backups.push(...read.flatMap((one) => one ?? []));
  }
  return backups;
}

export async function readStoredBackup(
  stores: S3Regions,
  place: BackupStore,
  name: string,
  signal: AbortSignal,
): Promise<BackupObject | null> {
  const key = `${folderOf(place, 'backups')}${name}/${record}`;
  const text = await stores.region(place.region).getText(place.bucket, key, signal);
  return text === null ? null : parseBackupRecord(text, name, key);
}

/** A damaged record becomes an unusable backup with a failure reason, so that it does not hide the others. */
function parseBackupRecord(text: string, name: string, key: string): BackupObject {
  try {
    const { metadata, spec, status } = JSON.parse(text) as BackupObject;
    if (metadata.name === name && typeof spec === 'object')
      return { metadata, spec: spec ?? {}, ...(status && { status }) };
  } catch {
    // Invalid JSON, or not an object.
  }
  const status = { phase: 'Unreadable', failureReason: `${key} is not a valid backup record` };
  return { metadata: { name }, spec: {}, status };
}

/** Opens a file of a backup; null when there is none. */
export function openStored(
  stores: S3Regions,
  place: BackupStore,
  backup: string,
  kind: keyof typeof suffixes,
  signal: AbortSignal,
): Promise<LargeStoredObject | null> {
  const key = `${folderOf(place, 'backups')}${backup}/${backup}${suffixes[kind]}`;
  return stores.region(place.region).download(place.bucket, key, signal);
}

/** Finds a backup's bucket through its BackupStorageLocation. */
export function createBucketReader(stores: S3Regions): NonNullable<SignedFiles['openInBucket']> {
  return async (cluster, { veleroNamespace: namespace, kind, name }, signal) => {
    const backup = await cluster.read<BackupObject>(veleroKinds.backup, { namespace, name }, signal);
    const ref = { namespace, name: backup?.spec.storageLocation ?? 'default' };
    const { spec } = (await cluster.read<StorageLocationObject>(veleroKinds.storageLocation, ref, signal)) ?? {};
    const { bucket, prefix = '' } = spec?.objectStorage ?? {};
    const region = spec?.config?.region ?? '';
    if (kind === 'RestoreResults' || bucket === undefined || !names.region.accepts(region)) return undefined;
    const store = { region, bucket, prefix: prefix.replaceAll(/^\/+|\/+$/g, '') };
    try {
      return (await openStored(stores, store, name, kind, signal))?.body ?? null;
    } catch (error) {
      if (error instanceof RekindleError && isBucketFailure(error.code)) return undefined;
      throw error;
    }
  };
}

/** `s3://acme-velero/prod` */
export function describeStore({ bucket, prefix = '' }: BackupStore): string {
  return `s3://${bucket}${prefix === '' ? '' : `/${prefix}`}`;
}

/** @throws RekindleError `not-found` */
export async function getStoredBackup(
  stores: S3Regions,
  place: BackupStore,
  name: string,
  signal: AbortSignal,
): Promise<BackupObject> {
  const found = await readStoredBackup(stores, place, name, signal);
  if (found !== null) return found;
  throw new RekindleError('not-found', `${describeStore(place)} has no backup ${name}`);
}
