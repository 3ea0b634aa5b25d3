/** Stores the counts with which checks are compared: those of consistency-check, and those of each tested restore point. */
import { z } from 'zod';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import { checkAuthenticity, signRecord } from '../../config/keys/signed-record.ts';
import { checkFormat, formats } from '../../errors/formats.ts';
import { s3Uri } from '../aws/s3/keys.ts';
import type { S3Region, S3Regions } from '../aws/s3/port.ts';
import {
  type Baseline,
  type CheckFigures,
  type FailedTest,
  type FindBaselineInput,
  type FindFailedTestsInput,
  type FoundBaseline,
  type SaveBaselineInput,
  type SaveTestedPointInput,
  testedPoint,
} from './contract.ts';

export interface BaselineStore {
  readonly regions: S3Regions;
  readonly keys: () => KeyRing | null;
}

/** Bounds the reads that anyone with write access to the bucket can cause. */
const maxInvalidBaselines = 20;
/** One day of hourly baselines for ten namespaces. */
const maxBaselinesRead = 240;

const record = z.object({
  recordedAt: z.iso.datetime(),
  checks: z
    .array(
      z.object({
        namespace: z.string().max(63),
        name: z.string().max(400),
        figures: z.record(z.string().max(400), z.number()),
      }),
    )
    .max(1_000),
  ...testedPoint.pick({ until: true, pvcs: true, failure: true }).partial().shape,
});

const prefixOf = (cluster: string) => `baselines/${encodeURIComponent(cluster)}/`;
const timeLength = '2026-01-01T00:00:00.000Z'.length;
/** No backup takes its snapshots over a longer time. */
const longestPointMs = 6 * 3_600_000;

/** Earlier releases skip these keys, because they do not begin with a time. */
function getTestFolder(cluster: string, namespace: string): string {
  return `${prefixOf(cluster)}tests/${namespace}/`;
}

interface ListedRecord {
  readonly key: string;
  /** The time of its data, in milliseconds since the epoch. */
  readonly at: number;
  readonly storedAt: string;
  /** Set for the record of a restore test. */
  readonly namespace: string | undefined;
}

/** Newest data first, and of the same data the last test. */
async function listRecords(
  store: S3Region,
  bucket: string,
  cluster: string,
  signal: AbortSignal,
): Promise<ListedRecord[]> {
  const prefix = prefixOf(cluster);
  return (await store.list(bucket, prefix, signal))
    .map(({ key, storedAt }) => {
      const [, namespace, file = ''] = /^(?:tests\/([^/]+)\/)?(.*)$/s.exec(key.slice(prefix.length)) ?? [];
      return { key, storedAt, namespace, at: Date.parse(file.slice(0, timeLength)) };
    })
    .filter(({ at }) => !Number.isNaN(at))
    .sort((left, right) => right.at - left.at || right.storedAt.localeCompare(left.storedAt));
}

export async function saveBaseline(
  { regions, keys }: BaselineStore,
  { cluster, region, bucket, recoveryId, checks }: SaveBaselineInput,
  recordedAt: string,
): Promise<{ readonly uri: string }> {
  const store = regions.region(region);
  const own = (await store.list(bucket, prefixOf(cluster))).find(({ key }) => key.endsWith(`-${recoveryId}.json`));
  const key = own?.key ?? `${prefixOf(cluster)}${recordedAt}-${recoveryId}.json`;
  if (own === undefined) {
    const body = JSON.stringify(signRecord(keys(), key, { version: formats.baseline.current, recordedAt, checks }));
    await store.putIfAbsent({ bucket, key, body, contentType: 'application/json', metadata: {} });
  }
  return { uri: s3Uri(bucket, key) };
}

/**
 * The newest authentic figures. An unsigned baseline is accepted only if no codec keys are configured.
 * @throws RekindleError `format-unsupported` instead of falling back to an older baseline
 */
export async function findBaseline(
  { regions, keys }: BaselineStore,
  { cluster, region, bucket, before, checks, withTests }: FindBaselineInput,
  signal: AbortSignal,
): Promise<FoundBaseline> {
  const store = regions.region(region);
  const limit = before === null ? Infinity : Date.parse(before);
  const tested = new Set(withTests ? checks.map(({ namespace }) => namespace) : []);
  const saved = (await listRecords(store, bucket, cluster, signal)).filter(
    ({ at, namespace }) => at <= limit && (namespace === undefined || tested.has(namespace)),
  );
  const skipped: string[] = [];
  const missing = new Set(checks.map(nameOf));
  const found: Baseline[] = [];
  for (const { key } of saved.slice(0, maxBaselinesRead)) {
    if (missing.size === 0 || skipped.length >= maxInvalidBaselines) break;
    const stored = await store.get(bucket, key, signal);
    if (stored === null) continue;
    const uri = s3Uri(bucket, key);
    const read = readBaseline(keys(), key, stored.body, uri);
    if (typeof read === 'string') {
      skipped.push(`${uri}: ${read}`);
      continue;
    }
    const { recordedAt, until } = read;
    const origin = { recordedAt, ...(until && { tested: { isSamePoint: limit <= Date.parse(until) } }) };
    const wanted = read.checks.filter((one) => missing.delete(nameOf(one))).map((one) => ({ ...one, ...origin }));
    if (wanted.length > 0) found.push({ uri, recordedAt, checks: wanted });
  }
  const [newest] = found;
  const baseline = newest === undefined ? null : { ...newest, checks: found.flatMap((one) => one.checks) };
  return { baseline, skipped };
}

export async function saveTestedPoint(
  { regions, keys }: BaselineStore,
  { cluster, region, bucket, recoveryId, namespace, ...point }: SaveTestedPointInput,
): Promise<void> {
  const time = new Date(point.recordedAt).toISOString();
  const key = `${getTestFolder(cluster, namespace)}${time}-${recoveryId}-${point.pvcs[0]}.json`;
  const body = JSON.stringify(signRecord(keys(), key, { version: formats.baseline.current, ...point }));
  await regions.region(region).putIfAbsent({ bucket, key, body, contentType: 'application/json', metadata: {} });
}

export async function findFailedTests(
  { regions, keys }: BaselineStore,
  { cluster, region, bucket, namespaces, dataFrom }: FindFailedTestsInput,
  signal: AbortSignal,
): Promise<FailedTest[]> {
  const store = regions.region(region);
  const getTime = (pvc: string): number => Date.parse(typeof dataFrom === 'string' ? dataFrom : (dataFrom[pvc] ?? ''));
  const times = (typeof dataFrom === 'string' ? [dataFrom] : Object.values(dataFrom)).map(Date.parse);
  const near = (await listRecords(store, bucket, cluster, signal)).filter(
    ({ namespace, at }) =>
      namespace !== undefined &&
      (namespaces?.includes(namespace) ?? true) &&
      times.some((time) => at <= time && time - at < longestPointMs),
  );
  const last = new Map<string, FailedTest | null>();
  for (const { key, namespace, at, storedAt: testedAt } of near.slice(0, maxBaselinesRead)) {
    const read = readBaseline(keys(), key, (await store.getText(bucket, key, signal)) ?? '', s3Uri(bucket, key));
    if (typeof read === 'string') continue;
    const isOfThisPoint = (pvc: string): boolean => at <= getTime(pvc) && getTime(pvc) <= Date.parse(read.until ?? '');
    for (const pvc of (read.pvcs ?? []).map((name) => `${namespace}/${name}`).filter(isOfThisPoint))
      if (!last.has(pvc)) last.set(pvc, read.failure ? { pvc, testedAt, detail: read.failure } : null);
  }
  return [...last.values()].filter((one) => one !== null);
}

function nameOf({ namespace, name }: Pick<CheckFigures, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

function readBaseline(keys: KeyRing | null, key: string, body: string, uri: string): z.infer<typeof record> | string {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return 'it is not valid JSON';
  }
  checkFormat('baseline', uri, value);
  if (typeof value !== 'object' || value === null) return 'it is not a valid baseline';
  const authenticity = checkAuthenticity(keys, key, value);
  if (authenticity === 'forged') return 'it was modified, or belongs to another cluster';
  if (authenticity === 'unsigned' && keys !== null) return 'it has no verifiable HMAC';
  const parsed = record.safeParse(value);
  return parsed.success ? parsed.data : 'it is not a valid baseline';
}
