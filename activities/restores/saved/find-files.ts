import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { absenceBehind } from '../../velero/absence.ts';
import type { BackupStore, VeleroPlace } from '../../velero/contract.ts';
import { veleroKinds } from '../../velero/kinds.ts';
import type { BackupObject, StorageLocationObject } from '../../velero/objects.ts';
import { describeStore, knownStoredBackup, storedBackup } from '../../velero/stored-backups.ts';
import type { RestoreDependencies } from '../dependencies.ts';
import { type BackupFiles, bucketFiles, signedFiles } from './backup-files.ts';

export interface WantedBackup extends VeleroPlace, RecoveryIdentity {
  readonly backup: string;
  /** The bucket of another cluster, whose backup it is; default: the cluster's own. */
  readonly store?: BackupStore;
}

export interface FoundFiles {
  readonly backup: BackupObject;
  readonly files: BackupFiles;
}

/**
 * Where the files of a backup are read: in the bucket where the inventory names it and the worker may read it, else by Velero. Where the cluster
 * has no such Backup, because Velero, its namespace or its definitions are gone, the inventory alone says where the bucket is.
 * @throws RekindleError `not-found`
 */
export async function findFiles(deps: RestoreDependencies, input: WantedBackup): Promise<FoundFiles> {
  const { cluster, veleroNamespace, backup: name } = input;
  if (input.store !== undefined) {
    const backup = await knownStoredBackup(deps.regions, input.store, name, deps.pace.signal());
    return { backup, files: bucketFiles(deps, input.store, name) };
  }
  const known = await knownBackup(deps, input);
  const store = known === null ? deps.stores(cluster) : await storeOf(deps, input, known);
  const stored = store === null ? null : await readRecord(deps, store, name, known === null);
  if (store !== null && stored !== null && (known === null || isSame(stored, known)))
    return { backup: known ?? stored, files: bucketFiles(deps, store, name) };
  if (known !== null)
    return { backup: known, files: signedFiles(deps, { cluster, veleroNamespace, name, holder: input }) };
  const also = store === null ? '' : `, nor in ${describeStore(store)}`;
  throw new RekindleError('not-found', `Backup ${name} is not in cluster ${cluster}${also}`);
}

/** As the cluster has it; null where Velero is gone, too. */
async function knownBackup(
  { clusters, pace }: RestoreDependencies,
  { cluster: name, veleroNamespace: namespace, backup }: WantedBackup,
): Promise<BackupObject | null> {
  const cluster = clusters.cluster(name);
  try {
    return await cluster.read<BackupObject>(veleroKinds.backup, { namespace, name: backup }, pace.signal());
  } catch (error) {
    if ((await absenceBehind(cluster, namespace, error, pace.signal())) !== null) return null;
    throw error;
  }
}

/** The bucket of a backup's location; null for one that the inventory does not name: an object of a cluster does not lead the worker anywhere. */
async function storeOf(
  { clusters, stores, pace }: RestoreDependencies,
  { cluster, veleroNamespace: namespace }: WantedBackup,
  { spec }: BackupObject,
): Promise<BackupStore | null> {
  const ref = { namespace, name: spec.storageLocation || 'default' };
  const port = clusters.cluster(cluster);
  const location = await port.read<StorageLocationObject>(veleroKinds.storageLocation, ref, pace.signal());
  if (location === null) return stores(cluster);
  const { bucket, prefix = '' } = location.spec.objectStorage ?? { bucket: '' };
  const named = stores(cluster, bucket);
  return named === null ? null : { region: named.region, bucket, prefix };
}

/** Null where the worker may not read it, and somebody else can be asked. */
async function readRecord(
  { regions, pace }: RestoreDependencies,
  store: BackupStore,
  name: string,
  alone: boolean,
): Promise<BackupObject | null> {
  try {
    return await storedBackup(regions, store, name, pace.signal());
  } catch (error) {
    if (!alone && error instanceof RekindleError && /^(forbidden|bucket-missing)$/.test(error.code)) return null;
    throw error;
  }
}

/** A bucket of that name may be another one where the location names a store of its own. */
function isSame(stored: BackupObject, known: BackupObject): boolean {
  return stored.status?.startTimestamp === known.status?.startTimestamp;
}
