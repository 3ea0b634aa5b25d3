import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { signRecord } from '../../../config/keys/signed-record.ts';
import { describeRetention } from '../../../contracts/etcd-snapshots.ts';
import { formatMetadata, isUnsupportedFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { plural } from '../../../lib/text.ts';
import { archiveText, type ConfigObject } from './clean-yaml.ts';
import { collectConfiguration } from './collect.ts';
import type { ArchiveSummary, CheckedArchive, ConfigPlace, SaveConfigInput, SavedConfig } from './contract.ts';
import type { ConfigDependencies } from './port.ts';
import {
  type AuthenticatedRecord,
  archiveKeys,
  type ConfigRecord,
  configPrefix,
  diffOf,
  digestOf,
  entriesOf,
  openArchive,
  readArchive,
  readRecord,
  readRecords,
  recordSuffix,
  sha256Of,
  summaryOf,
} from './stored-archives.ts';

export function archiveSummary({ record, authenticity }: AuthenticatedRecord): ArchiveSummary {
  const { key, takenAt, digest, keyId, bytes, counts, skipped } = record;
  return { key, takenAt, digest, keyId, bytes, counts, skipped, authenticity };
}

/** Collects, encrypts and uploads the configuration. The record is written last and marks the archive as complete. */
export async function saveConfig(deps: ConfigDependencies, input: SaveConfigInput): Promise<SavedConfig> {
  const { cluster, region, bucket, recoveryId, part } = input;
  const keys = deps.keys();
  if (keys === null)
    throw new RekindleError(
      'precondition-unmet',
      'a configuration backup needs a codec key, because unkeyed digests could reveal Secret values',
      {
        advice: 'Create a key file, set REKINDLE_CODEC_KEYS on the worker (docs/encryption.md), then start again.',
      },
    );
  const { records } = await readRecords(deps, input);
  // An unsigned record could have been planted to suppress the backup.
  const own = records.find(
    ({ record, authenticity }) =>
      authenticity === 'authentic' && record.recoveryId === recoveryId && record.part === part,
  );
  if (own !== undefined) return savedOf(own);
  const key = keys.current;
  const store = deps.stores.region(region);
  const { objects, counts, skipped } = await collectConfiguration(deps.clusters.cluster(cluster), deps.pace.signal());
  const text = archiveText(objects);
  const encrypted = await deps.age.encrypt(text, deps.recipients(cluster));
  const takenAt = new Date(deps.pace.now()).toISOString();
  const archive = `${configPrefix(cluster)}${takenAt.replaceAll(/[:.]/g, '-')}-${recoveryId}-${part}.yaml.age`;
  const last = records[0]?.record;
  const record = signRecord(keys, archive, {
    version: 2,
    cluster,
    recoveryId,
    part,
    key: archive,
    takenAt,
    digest: digestOf(key, 2, text),
    keyId: key.id,
    bytes: Buffer.byteLength(encrypted),
    sha256: sha256Of(encrypted),
    counts: { ...counts },
    skipped: [...skipped],
    entries: entriesOf(objects, key),
    diff: last === undefined ? null : copyOf(diffOf(last.entries, entriesAs(last, objects, keys))),
  } satisfies ConfigRecord);
  await store.put({
    bucket,
    key: archive,
    body: encrypted,
    contentType: 'text/plain',
    metadata: formatMetadata('config-archive'),
  });
  await store.put({
    bucket,
    key: archive + recordSuffix,
    body: JSON.stringify(record),
    contentType: 'application/json',
    metadata: {},
  });
  return savedOf({ record, authenticity: 'authentic' });
}

/** Digests the current objects with the key and version of an earlier record. */
function entriesAs({ keyId, version }: ConfigRecord, objects: readonly ConfigObject[], keys: KeyRing) {
  const key = keys.get(keyId);
  if (key === null)
    throw new RekindleError(
      'codec-key-missing',
      `the last archive was recorded with codec key ${JSON.stringify(keyId.slice(0, 80))}, which is not in the key file`,
    );
  return entriesOf(objects, key, version);
}

function copyOf({ added, removed, changed }: ReturnType<typeof diffOf>) {
  return { added: [...added], removed: [...removed], changed: [...changed] };
}

function savedOf(judged: AuthenticatedRecord): SavedConfig {
  const { diff } = judged.record;
  return { ...archiveSummary(judged), diff: diff === null ? null : summaryOf(diff) };
}

/** Checks the stored bytes and the decrypted content against the record. */
export async function checkArchive(
  deps: ConfigDependencies,
  input: ConfigPlace & { readonly archive: string },
): Promise<CheckedArchive> {
  const { archive, cluster } = input;
  const [stored, judged] = await Promise.all([readArchive(deps, input, archive), readRecord(deps, input, archive)]);
  if (stored === null || judged === null)
    return { stored: false, content: null, detail: 'the archive or its record does not exist' };
  if (judged === 'distrusted')
    return { stored: false, content: null, detail: 'the record was modified, or belongs to another archive' };
  const { record, authenticity } = judged;
  const same = sha256Of(stored) === record.sha256 && authenticity === 'authentic';
  const facts = `${record.bytes} bytes, sha256 ${record.sha256.slice(0, 16)}, digest ${record.digest.slice(0, 16)}`;
  const key = deps.keys()?.get(record.keyId) ?? null;
  if (!same || deps.identities(cluster) === null || key === null)
    return {
      stored: same,
      content: null,
      detail: `${facts}; not decrypted${same ? ': the worker has no age identity' : ''}`,
    };
  const opened = await openArchive(deps, input, archive, record.sha256);
  const content =
    digestOf(key, record.version, opened.text) === record.digest && archiveText(opened.objects) === opened.text;
  return { stored: same, content, detail: `${facts}; decrypted: ${plural(opened.objects.length, 'object')}` };
}

/**
 * Deletes archives older than the newest `keepCount` authentic ones, so planted archives cannot displace real ones.
 * Keeps newer formats.
 */
export async function pruneArchives(deps: ConfigDependencies, input: ConfigPlace): Promise<string> {
  const store = deps.stores.region(input.region);
  const keepCount = deps.keepCount(input.cluster);
  const keys = await archiveKeys(deps, input);
  let authentic = 0;
  let removed = 0;
  const unsupported: string[] = [];
  for (const archive of keys) {
    const isExpired = authentic >= keepCount;
    try {
      const judged = await readRecord(deps, input, archive);
      if (!isExpired) {
        if (judged !== null && judged !== 'distrusted' && judged.authenticity === 'authentic') authentic += 1;
        continue;
      }
      await readArchive(deps, input, archive);
    } catch (error) {
      if (isUnsupportedFormat(error)) {
        if (isExpired) unsupported.push(error.message);
        continue;
      }
      // An oversized object is no archive of any release, and expires like a damaged one.
      if (!isExpired || !(error instanceof RekindleError) || error.code !== 'object-too-large') throw error;
    }
    // Delete the record first: an archive without a record counts as incomplete.
    await store.remove(input.bucket, archive + recordSuffix);
    await store.remove(input.bucket, archive);
    removed += 1;
  }
  return describeRetention(removed, keys.length - removed, unsupported);
}
