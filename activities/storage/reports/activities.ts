import type { KeyObject } from 'node:crypto';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { withReportHmac } from '../../../config/keys/report-hmac.ts';
import { withSignature } from '../../../config/keys/report-signature.ts';
import { checkFormatVersion, formatMetadata, versionMetadataKey } from '../../../errors/formats.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import { definitionsKey, definitionsPrefix, newestFirst, reportKeys, s3Uri } from '../../aws/s3/keys.ts';
import type { S3Regions } from '../../aws/s3/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { runForEachMember } from '../../runtime/each-member.ts';
import type { FoundDefinitions, ReadDefinitionsInput, ReadDefinitionsResult, S3Activities } from './contract.ts';
import {
  checkSave,
  damagedDefinitionsError,
  definitionsYaml,
  parseDefinitions,
  sha256Of,
  signedMetadata,
} from './definitions-document.ts';
import { SavedHistory } from './saved-history.ts';
import { readStepTimes, saveStepTimes } from './step-times.ts';

export type { S3Activities } from './contract.ts';

export interface S3Dependencies {
  readonly regions: S3Regions;
  /** Codec keys that authenticate stored objects. Null if none are configured. */
  readonly keys?: () => KeyRing | null;
  /** Signs reports. Without it, they have only an HMAC. */
  readonly signingKey?: KeyObject | null;
  /** For how many days the reports in a bucket are locked. Default: 0. */
  readonly getLockDays?: (bucket: string) => number;
  readonly pace?: ActivityRuntime;
}

export function createS3Activities({
  regions,
  keys = () => null,
  signingKey = null,
  getLockDays = () => 0,
  pace = activityRuntime,
}: S3Dependencies): S3Activities {
  const activities: S3Activities = {
    /** Read-only. */
    readBucketProtection: ({ region, bucket }) => regions.region(region).protection(bucket, pace.signal()),

    /**
     * Safe to retry: the key derives from the recovery and the content, and is never overwritten.
     * @throws RekindleError `secret-refused` for a Secret
     */
    async saveDefinitions(input) {
      const body = definitionsYaml(input.objects);
      const sha256 = sha256Of(body);
      const key = definitionsKey(input, input.recoveryId, sha256);
      const savedAt = new Date(pace.now()).toISOString();
      const bucket = regions.region(input.region);
      const outcome = await bucket.putIfAbsent({
        bucket: input.bucket,
        key,
        body,
        contentType: 'application/yaml',
        metadata: signedMetadata(keys(), key, {
          ...formatMetadata('definitions'),
          sha256,
          'saved-at': savedAt,
          objects: String(input.objects.length),
          'recovery-id': input.recoveryId,
          'workflow-id': encodeURIComponent(input.workflowId),
        }),
      });
      const stored = outcome === 'stored' ? null : await bucket.get(input.bucket, key, pace.signal());
      checkFormatVersion('definitions', s3Uri(input.bucket, key), stored?.metadata[versionMetadataKey]);
      if (stored !== null && sha256Of(stored.body) !== sha256) throw damagedDefinitionsError(s3Uri(input.bucket, key));
      return {
        uri: s3Uri(input.bucket, key),
        sha256,
        bytes: Buffer.byteLength(body, 'utf8'),
        objects: input.objects.length,
        savedAt: stored?.metadata['saved-at'] ?? savedAt,
        recoveryId: input.recoveryId,
      };
    },

    /** Safe to retry, like each of its saves. */
    saveBatchDefinitions: ({ saves }) => runForEachMember(saves, activities.saveDefinitions),

    /**
     * Read-only. Skips and reports saves that are damaged, modified or for another PVC: an older one may be usable,
     * and a recovery often needs none.
     * @throws RekindleError `format-unsupported` if no save is usable and a newer release wrote one
     */
    async readDefinitions(input) {
      const result = await findDefinitions(regions, keys(), input, pace);
      if (!input.withRecord) return result;
      return {
        ...result,
        record: await new SavedHistory(regions, keys(), input, pace.signal()).findRecord(input.claim),
      };
    },

    /** Read-only. */
    readStepTimes: ({ region, bucket, cluster }) => readStepTimes(regions.region(region), bucket, cluster),

    /** Idempotent. The Markdown is written last, so its presence means that both files exist. */
    async saveReport(input) {
      const bucket = regions.region(input.region);
      const names = reportKeys(input.prefix);
      const parts = [
        {
          key: names.json,
          body: withReportHmac(keys(), withSignature(signingKey, input.json)),
          contentType: 'application/json',
        },
        { key: names.markdown, body: input.markdown, contentType: 'text/markdown; charset=utf-8' },
      ];
      const store = async (lockedUntil: Date | null): Promise<void> => {
        for (const part of parts) {
          const metadata = signedMetadata(keys(), part.key, { sha256: sha256Of(part.body) });
          await bucket.put({ bucket: input.bucket, ...part, metadata, ...(lockedUntil && { lockedUntil }) });
        }
      };
      const saved = { jsonUri: s3Uri(input.bucket, names.json), markdownUri: s3Uri(input.bucket, names.markdown) };
      const days = getLockDays(input.bucket);
      const [failure] = await Promise.all([
        catchFailure(store(days > 0 ? new Date(pace.now() + days * 86_400_000) : null)),
        // Without them, later plans say that their estimate is a guess.
        saveStepTimes(bucket, input.bucket, input.json).catch(() => {}),
      ]);
      if (!(failure instanceof RekindleError)) return saved;
      if (days === 0 || failure.retryable) throw failure;
      // A report without a lock is better than none.
      await store(null);
      return { ...saved, lockProblem: failure.message };
    },
  };
  return activities;
}

/** Bounds the reads that anyone with write access to the bucket can cause. */
const maxSavesRead = 200;

/**
 * Picks the newest save that is authentic and has all preferred kinds; else one with those kinds, an authentic one, or
 * any.
 */
async function findDefinitions(
  regions: S3Regions,
  keys: KeyRing | null,
  input: ReadDefinitionsInput,
  pace: ActivityRuntime,
): Promise<ReadDefinitionsResult> {
  const bucket = regions.region(input.region);
  const saved = await bucket.list(input.bucket, definitionsPrefix(input, input.recoveryId), pace.signal());
  const skipped: string[] = [];
  const result = (found: FoundDefinitions | null) => ({ found, ...(skipped.length > 0 && { skipped }) });
  const usable: { readonly whole: boolean; readonly found: FoundDefinitions }[] = [];
  let unsupported: RekindleError | undefined;
  for (const info of [...saved].sort(newestFirst).slice(0, maxSavesRead)) {
    const stored = await bucket.get(input.bucket, info.key, pace.signal());
    if (stored === null) continue;
    let found: FoundDefinitions;
    try {
      const save = checkSave(input.bucket, info, stored, keys);
      found = { ...save, definitions: parseDefinitions(stored.body, save.uri) };
    } catch (error) {
      if (!(error instanceof RekindleError)) throw error;
      if (error.code === 'format-unsupported') unsupported ??= error;
      skipped.push(error.code === 'format-unsupported' ? error.message : `saved definitions: ${error.message}`);
      continue;
    }
    const kinds = new Set(found.definitions.map((definition) => definition.kind));
    const whole = (input.preferKinds ?? []).every((kind) => kinds.has(kind));
    if (whole && found.authenticity === 'authentic') return result(found);
    usable.push({ whole, found });
  }
  if (usable.length === 0 && unsupported !== undefined) throw unsupported;
  const best = usable.find(({ whole }) => whole) ?? usable.find(({ found }) => found.authenticity === 'authentic');
  return result((best ?? usable[0])?.found ?? null);
}
