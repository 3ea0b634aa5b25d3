/** Reads earlier drills from `reports/recovery-drill/<source>/<drill cluster>.../<recovery>/report.json`. */

import { z } from 'zod';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import { parseJsonObject, verifyReportHmac } from '../../config/keys/report-hmac.ts';
import type { EarlierDrill } from '../../contracts/recovery/drill.ts';
import { checkFormat, isUnsupportedFormat } from '../../errors/formats.ts';
import { newestFirst, s3Uri } from '../aws/s3/keys.ts';
import type { S3Regions } from '../aws/s3/port.ts';
import type { EarlierDrills, FindEarlierInput } from './contract.ts';

/** Five years of quarterly drills. */
const maxDrills = 20;
/** Allows for refused drills and other clusters, and bounds the reads that a writer to the bucket can cause. */
const maxReportsRead = 100;
const maxReportBytes = 16 * 1024 * 1024;

const seconds = z.number().min(0).nullable();
const report = z.object({
  recoveryId: z.string().max(100),
  startedAt: z.iso.datetime(),
  dryRun: z.boolean(),
  result: z.object({ status: z.string().max(50) }).nullable(),
  drill: z.object({
    source: z.string(),
    cluster: z.string(),
    recoveryTimeSeconds: seconds,
    recoveryPointSeconds: seconds,
    phases: z.array(z.object({ id: z.string().max(100), title: z.string().max(500), seconds: z.number() })).max(1_000),
    problems: z.array(z.object({ id: z.string().max(100), openSince: z.iso.datetime() })).max(10_000),
  }),
});

export interface ReportStore {
  readonly regions: S3Regions;
  /** Codec keys. Without them, a forged report cannot be detected. */
  readonly keys: () => KeyRing | null;
}

/** The newest drills between the same two clusters, excluding dry runs. */
export async function listEarlierDrills(
  { regions, keys }: ReportStore,
  { source, cluster, region, bucket, isOwnBucket }: FindEarlierInput,
  signal: AbortSignal,
): Promise<EarlierDrills> {
  const store = regions.region(region);
  const listed = await store.list(bucket, `reports/recovery-drill/${source}/${isOwnBucket ? cluster : ''}`, signal);
  const reports = listed.filter(({ key }) => key.endsWith('/report.json')).sort(newestFirst);
  const drills: EarlierDrill[] = [];
  const skipped: string[] = [];
  for (const { key, bytes } of reports.slice(0, maxReportsRead)) {
    if (drills.length === maxDrills) break;
    const uri = s3Uri(bucket, key);
    if (bytes > maxReportBytes) {
      skipped.push(`${uri}: too large for a report (${bytes} bytes)`);
      continue;
    }
    const stored = await store.get(bucket, key, signal);
    if (stored === null) continue;
    try {
      checkFormat('report', uri, parseJsonObject(stored.body));
    } catch (error) {
      if (!isUnsupportedFormat(error)) throw error;
      skipped.push(error.message);
      continue;
    }
    const read = readDrill(keys(), stored.body);
    if (typeof read === 'string') skipped.push(`${uri}: ${read}`);
    else if (read.cluster === cluster && read.drill !== null) drills.push(read.drill);
  }
  return { drills, skipped: skipped.slice(0, maxDrills) };
}

/** Returns the reason as a string if the report cannot be used. */
export function readDrill(
  ring: KeyRing | null,
  text: string,
): { readonly cluster: string; readonly drill: EarlierDrill | null } | string {
  const { verdict, because } = verifyReportHmac(ring, text);
  if (verdict === 'altered' || (ring !== null && verdict !== 'ours')) return because;
  const value = parseJsonObject(text);
  if (value === null) return because;
  const parsed = report.safeParse(value);
  // A drill that was refused before it identified its clusters has nothing to compare.
  if (!parsed.success) return { cluster: '', drill: null };
  const { drill, recoveryId, startedAt, dryRun, result } = parsed.data;
  const { cluster, recoveryTimeSeconds, recoveryPointSeconds, phases, problems } = drill;
  if (dryRun) return { cluster, drill: null };
  const status = result?.status ?? 'failed';
  return {
    cluster,
    drill: { recoveryId, startedAt, status, recoveryTimeSeconds, recoveryPointSeconds, phases, problems },
  };
}
