import { createHash, createHmac } from 'node:crypto';
import { z } from 'zod';
import type { MasterKey } from '../../../config/keys/key-ring.ts';
import { macFor } from '../../../config/keys/key-ring.ts';
import { type Authenticity, checkAuthenticity } from '../../../config/keys/signed-record.ts';
import type { UnreadableBackup } from '../../../contracts/etcd-snapshots.ts';
import { checkFormat, checkFormatVersion, isUnsupportedFormat, versionMetadataKey } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { s3Uri } from '../../aws/s3/keys.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { type ConfigObject, parseArchiveText } from './clean-yaml.ts';
import type { ConfigDiff, ConfigPlace, DiffSummary } from './contract.ts';
import type { ConfigDependencies } from './port.ts';

/** Archives are `config/<cluster>/<time>-<run>-<part>.yaml.age`, each next to its record. Keys sort by time. */
export function configPrefix(cluster: string): string {
  return `config/${encodeURIComponent(cluster)}/`;
}

export const recordSuffix = '.record.json';
const archiveName = /^\d{4}-\d{2}-\d{2}T[\w-]{1,120}\.yaml\.age$/;
const maxRecordsRead = 20;

type StoreDependencies = Pick<ConfigDependencies, 'stores' | 'keys'> & {
  readonly pace: Pick<ActivityRuntime, 'signal'>;
};
type BucketPlace = Pick<ConfigPlace, 'cluster' | 'region' | 'bucket'>;

export interface AuthenticatedRecord {
  readonly record: ConfigRecord;
  readonly authenticity: Exclude<Authenticity, 'forged'>;
}

export interface StoredRecords {
  /** Newest first, at most 20. */
  readonly records: readonly AuthenticatedRecord[];
  /** Archives whose record is invalid, modified or moved. They are not used. */
  readonly distrusted: readonly string[];
  /** Archives whose record a newer release wrote, newest first. */
  readonly unsupported: readonly UnreadableBackup[];
}

/** Keys of the cluster's archives that have a record, newest first. Ignores objects with foreign names. */
export async function archiveKeys(
  { stores, pace }: StoreDependencies,
  { cluster, region, bucket }: BucketPlace,
): Promise<readonly string[]> {
  const listed = await stores.region(region).list(bucket, configPrefix(cluster), pace.signal());
  return listed
    .map(({ key }) => key)
    .filter((key) => key.endsWith(recordSuffix))
    .map((key) => key.slice(0, -recordSuffix.length))
    .filter((key) => isArchiveOf(cluster, key))
    .sort()
    .reverse();
}

export async function readRecords(deps: StoreDependencies, place: BucketPlace): Promise<StoredRecords> {
  const records: AuthenticatedRecord[] = [];
  const distrusted: string[] = [];
  const unsupported: UnreadableBackup[] = [];
  for (const key of (await archiveKeys(deps, place)).slice(0, maxRecordsRead)) {
    try {
      const judged = await readRecord(deps, place, key);
      if (judged === 'distrusted') distrusted.push(key);
      else if (judged !== null) records.push(judged);
    } catch (error) {
      if (!isUnsupportedFormat(error)) throw error;
      unsupported.push({ key, message: error.message, isNewer: true });
    }
  }
  return { records, distrusted, unsupported };
}

/** The encrypted archive, or null when it does not exist. @throws RekindleError `format-unsupported` */
export async function readArchive(
  { stores, pace }: StoreDependencies,
  { region, bucket }: BucketPlace,
  archive: string,
): Promise<string | null> {
  const stored = await stores.region(region).get(bucket, archive, pace.signal());
  checkFormatVersion('config-archive', s3Uri(bucket, archive), stored?.metadata[versionMetadataKey]);
  return stored?.body ?? null;
}

/** Null if the record does not exist. @throws RekindleError `format-unsupported` */
export async function readRecord(
  { stores, keys, pace }: StoreDependencies,
  { cluster, region, bucket }: BucketPlace,
  archive: string,
): Promise<AuthenticatedRecord | 'distrusted' | null> {
  const text = await stores.region(region).getText(bucket, archive + recordSuffix, pace.signal());
  if (text === null) return null;
  const record = parseRecord(text, s3Uri(bucket, archive + recordSuffix));
  if (record === null || record.cluster !== cluster || record.key !== archive) return 'distrusted';
  const authenticity = checkAuthenticity(keys(), archive, JSON.parse(text));
  return authenticity === 'forged' ? 'distrusted' : { record, authenticity };
}

export interface OpenedArchive {
  readonly text: string;
  readonly objects: readonly ConfigObject[];
  /** Hex SHA-256 of the stored bytes. */
  readonly sha256: string;
  readonly authenticity: AuthenticatedRecord['authenticity'];
}

/**
 * Decrypts an archive. Anyone who knows the public recipients can create one, so only the record authenticates it.
 * @param approved - digest of the stored bytes in the approved plan; null during planning
 * @throws RekindleError `format-unsupported`, `artefact-forged`, `artefact-changed`, `not-found`,
 * `definitions-damaged`
 */
export async function openArchive(
  deps: ConfigDependencies,
  place: ConfigPlace,
  archive: string,
  approved: string | null,
): Promise<OpenedArchive> {
  const { cluster, bucket } = place;
  const uri = `s3://${bucket}/${archive}`;
  if (!isArchiveOf(cluster, archive)) {
    throw new RekindleError(
      'artefact-forged',
      `${uri} is not an archive of ${cluster}, whose keys begin with ${configPrefix(cluster)}`,
    );
  }
  const identities = deps.identities(cluster);
  if (identities === null) {
    throw new RekindleError(
      'precondition-unmet',
      `clusters.${cluster}.configBackup.identityFile is not set, so the archive cannot be decrypted`,
      { advice: 'Set `configBackup.identityFile` in the inventory to the age identity file, and restart the worker.' },
    );
  }
  const stored = await readArchive(deps, place, archive);
  if (stored === null) throw new RekindleError('not-found', `${uri} does not exist`);
  const sha256 = sha256Of(stored);
  if (approved !== null && approved !== sha256) {
    throw new RekindleError(
      'artefact-changed',
      `${uri} has SHA-256 ${sha256.slice(0, 16)}, but the plan was approved for ${String(approved).slice(0, 16)}`,
    );
  }
  const judged = await readRecord(deps, place, archive);
  if (judged === 'distrusted' || (judged !== null && judged.record.sha256 !== sha256)) {
    throw new RekindleError('artefact-forged', `${uri} or its record was modified or moved`);
  }
  try {
    const text = await deps.age.decrypt(stored, identities);
    return { text, objects: await parseArchiveText(text), sha256, authenticity: judged?.authenticity ?? 'unsigned' };
  } catch (cause) {
    // The library's error message could quote the content.
    throw new RekindleError(
      'definitions-damaged',
      `${uri} cannot be decrypted with the age identity of cluster ${cluster}: ${cause instanceof Error ? cause.name : 'unknown reason'}`,
    );
  }
}

export function sha256Of(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function isArchiveOf(cluster: string, key: string): boolean {
  const prefix = configPrefix(cluster);
  return key.startsWith(prefix) && archiveName.test(key.slice(prefix.length));
}

const entrySchema = z.strictObject({ mac: z.string(), keys: z.record(z.string(), z.string()).optional() });

const recordSchema = z.strictObject({
  /** Digests of version 1 are keyed with the master key. */
  version: z.union([z.literal(1), z.literal(2)]).default(2),
  cluster: z.string(),
  recoveryId: z.string(),
  part: z.enum(['backup', 'before-restore']),
  key: z.string(),
  takenAt: z.string(),
  digest: z.string(),
  keyId: z.string(),
  bytes: z.number(),
  sha256: z.string(),
  counts: z.record(z.string(), z.number()),
  skipped: z.array(z.string()),
  entries: z.record(z.string(), entrySchema),
  diff: z
    .strictObject({ added: z.array(z.string()), removed: z.array(z.string()), changed: z.array(z.string()) })
    .nullable(),
  mac: z.strictObject({ keyId: z.string(), value: z.string() }).optional(),
});

/** Stored next to an archive. Its digests are HMACs, so they reveal nothing without the codec key. */
export type ConfigRecord = z.infer<typeof recordSchema>;
export type Entries = ConfigRecord['entries'];

/** Null when the text is no record. @throws RekindleError `format-unsupported` */
export function parseRecord(text: string, location = 'the record'): ConfigRecord | null {
  try {
    const value: unknown = JSON.parse(text);
    checkFormat('config-archive-record', location, value);
    return recordSchema.parse(value);
  } catch (error) {
    if (isUnsupportedFormat(error)) throw error;
    return null;
  }
}

/** The HMAC that records of this version use. */
export function digestOf(key: MasterKey, version: ConfigRecord['version'], text: string): string {
  if (version === 2) return macFor(key, 'digest', 'config-backup', text);
  return createHmac('sha256', key.bytes).update(`rekindle config-backup\n${text}`, 'utf8').digest('hex');
}

/** A keyed digest of every object, and of every key of a Secret or ConfigMap, so that a diff can name the key. Pure. */
export function entriesOf(
  objects: readonly ConfigObject[],
  key: MasterKey,
  version: ConfigRecord['version'] = 2,
): Entries {
  return Object.fromEntries(
    objects.map(({ id, object, yaml }) => {
      const { data } = object as { data?: Readonly<Record<string, string>> };
      const keys = Object.fromEntries(
        Object.entries(data ?? {}).map(([name, value]) => [name, digestOf(key, version, `${id}\n${name}\n${value}`)]),
      );
      return [id, { mac: digestOf(key, version, yaml), ...(data !== undefined && { keys }) }];
    }),
  );
}

export function diffOf(before: Entries, after: Entries): ConfigDiff {
  const ids = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  const added: string[] = [];
  const removed: string[] = [];
  const changed: string[] = [];
  for (const id of ids) {
    const [was, is] = [before[id], after[id]];
    if (was === undefined) added.push(id);
    else if (is === undefined) removed.push(id);
    else if (was.mac !== is.mac) changed.push(`${id}${changedKeys(was.keys, is.keys)}`);
  }
  return { added, removed, changed };
}

function changedKeys(before: Readonly<Record<string, string>> = {}, after: Readonly<Record<string, string>> = {}) {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  const differing = names.filter((name) => before[name] !== after[name]);
  return differing.length === 0 ? '' : ` (keys ${differing.join(', ')})`;
}

const maxSamples = 20;

export function summaryOf({ added, removed, changed }: ConfigDiff): DiffSummary {
  const samples = [
    ...changed.map((id) => `~ ${id}`),
    ...added.map((id) => `+ ${id}`),
    ...removed.map((id) => `- ${id}`),
  ];
  return {
    added: added.length,
    removed: removed.length,
    changed: changed.length,
    samples: samples.slice(0, maxSamples),
  };
}
