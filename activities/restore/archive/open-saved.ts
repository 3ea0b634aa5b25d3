import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { assertApprovedContent } from '../../velero/api/approved-content.ts';
import type { BackedUpItem, BackupStore, VeleroTarget } from '../../velero/api/contract.ts';
import { explainMissingVelero, readGzipText } from '../../velero/api/download.ts';
import type { BackupObject, StorageLocationObject } from '../../velero/api/objects.ts';
import { veleroKinds } from '../../velero/api/objects.ts';
import { parseBackupList } from '../../velero/api/results.ts';
import { describeStore, getStoredBackup, readStoredBackup } from '../../velero/api/stored-backups.ts';
import { deriveVolumeInfos } from '../../velero/api/volume-infos.ts';
import type { BackupFileKind, BackupFiles } from './backup-files.ts';
import { bucketFiles, signedFiles } from './backup-files.ts';
import type { RestoreDependencies } from './dependencies.ts';
import type { TarballContents } from './read-tarball.ts';

export interface OpenSavedInput extends WantedBackup {
  /** The digest of the approved tarball, which allows a cache hit. If absent, the current tarball is read. */
  readonly content?: string | undefined;
}

/** The contents of a backup. */
export interface SavedBackup extends TarballContents {
  readonly backup: BackupObject;
  /** Velero's results and volume-info files. `infos` is null if there is no volume information. */
  readonly results: string;
  readonly infos: string | null;
  /** The items that Velero tried to save. Read only for a PartiallyFailed backup. */
  readonly listed?: readonly BackedUpItem[];
}

/** The backup last opened for each cached tarball. */
const opened = new WeakMap<TarballContents, SavedBackup>();

/**
 * Opens a backup. Its objects stay on disk until they are accessed.
 * @throws RekindleError `not-found`, `artefact-changed` if the content is not the approved one, `backup-unreadable`,
 * `velero-silent`, `velero-file-damaged`
 */
export async function openSaved(deps: RestoreDependencies, input: OpenSavedInput): Promise<SavedBackup> {
  const { content, backup } = input;
  const kept = content === undefined ? null : deps.contents.find(content);
  const before = kept === null ? undefined : opened.get(kept);
  if (before?.backup.metadata.name === backup) return before;
  const saved = await openFound(deps, await findFiles(deps, input));
  if (content !== undefined) assertApprovedContent(saved.content, backup, content);
  return saved;
}

/** Opens a backup whose files have been located. */
export async function openFound(
  { contents }: Pick<RestoreDependencies, 'contents'>,
  { backup, files }: FoundFiles,
): Promise<SavedBackup> {
  const { name } = backup.metadata;
  const tarball = await files.open('BackupContents');
  if (tarball === null) throw buildMissingFileError(files, name, 'BackupContents');
  const read = await contents.read(`BackupContents of ${name}`, tarball);
  const [results, written] = await Promise.all([
    textOf(files, name, 'BackupResults'),
    textOf(files, name, 'BackupVolumeInfos'),
  ]);
  if (results === null) throw buildMissingFileError(files, name, 'BackupResults');
  const infos = written ?? (await deriveVolumeInfos(read.objects, name, (kind) => textOf(files, name, kind)));
  const listed = (backup.status?.phase === 'PartiallyFailed' && (await readObjectList({ backup, files }))) || [];
  const saved = { ...read, backup, results, infos, listed };
  opened.set(read, saved);
  return saved;
}

/** The items that Velero tried to save; null if the backup lacks that file. */
export async function readObjectList({ backup, files }: FoundFiles): Promise<readonly BackedUpItem[] | null> {
  const { name } = backup.metadata;
  const list = await textOf(files, name, 'BackupResourceList');
  return list === null ? null : parseBackupList(list, `BackupResourceList of ${name}`);
}

async function textOf(files: BackupFiles, name: string, kind: BackupFileKind): Promise<string | null> {
  const file = await files.open(kind);
  return file === null ? null : readGzipText(file.body, `${kind} of ${name}`);
}

function buildMissingFileError({ place }: BackupFiles, name: string, kind: BackupFileKind): RekindleError {
  const details = { kind, name };
  return new RekindleError('backup-unreadable', `${place} has no ${kind} of ${name}: the backup did not finish`, {
    details,
  });
}

export interface WantedBackup extends VeleroTarget, RecoveryIdentity {
  readonly backup: string;
  /** The bucket of another cluster's backup. Defaults to this cluster's own. */
  readonly store?: BackupStore;
}

export interface FoundFiles {
  readonly backup: BackupObject;
  readonly files: BackupFiles;
}

/**
 * Reads from the bucket if the inventory names it and the worker has access, and otherwise through Velero. If the
 * cluster has no such Backup, for example after Velero was deleted, only the inventory locates the bucket.
 * @throws RekindleError `not-found`
 */
export async function findFiles(deps: RestoreDependencies, input: WantedBackup): Promise<FoundFiles> {
  const { cluster, veleroNamespace, backup: name } = input;
  if (input.store !== undefined) {
    const backup = await getStoredBackup(deps.regions, input.store, name, deps.pace.signal());
    return { backup, files: bucketFiles(deps, input.store, name) };
  }
  const known = await readClusterBackup(deps, input);
  const store = known === null ? deps.stores(cluster) : await storeOf(deps, input, known);
  const stored = store === null ? null : await readRecord(deps, store, name, known === null);
  if (store !== null && stored !== null && (known === null || isSame(stored, known)))
    return { backup: known ?? stored, files: bucketFiles(deps, store, name) };
  if (known !== null)
    return { backup: known, files: signedFiles(deps, { cluster, veleroNamespace, name, holder: input }) };
  const also = store === null ? '' : ` or in ${describeStore(store)}`;
  throw new RekindleError('not-found', `Backup ${name} was not found in cluster ${cluster}${also}`);
}

/** Null if the Backup or Velero itself is missing. */
async function readClusterBackup(
  { clusters, pace }: RestoreDependencies,
  { cluster: name, veleroNamespace: namespace, backup }: WantedBackup,
): Promise<BackupObject | null> {
  const cluster = clusters.cluster(name);
  try {
    return await cluster.read<BackupObject>(veleroKinds.backup, { namespace, name: backup }, pace.signal());
  } catch (error) {
    if ((await explainMissingVelero(cluster, namespace, error, pace.signal())) !== null) return null;
    throw error;
  }
}

/**
 * The bucket of the backup's storage location. Null unless the inventory names it, so that a cluster object cannot
 * redirect the worker.
 */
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

/** Returns null on an access error if Velero is available as a fallback. */
async function readRecord(
  { regions, pace }: RestoreDependencies,
  store: BackupStore,
  name: string,
  alone: boolean,
): Promise<BackupObject | null> {
  try {
    return await readStoredBackup(regions, store, name, pace.signal());
  } catch (error) {
    if (!alone && error instanceof RekindleError && /^(forbidden|bucket-missing)$/.test(error.code)) return null;
    throw error;
  }
}

/** A location with its own S3 endpoint can have a different bucket of the same name. */
function isSame(stored: BackupObject, known: BackupObject): boolean {
  return stored.status?.startTimestamp === known.status?.startTimestamp;
}
