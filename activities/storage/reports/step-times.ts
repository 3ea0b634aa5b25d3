/** Stores the step times of a cluster's latest runs. Only estimates depend on them, so of two runs that end together one may be lost. */
import { z } from 'zod';
import { parseJsonObject } from '../../../config/keys/report-hmac.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { addRun, measureRun, type TimedRun } from '../../../contracts/recovery/step-times.ts';
import { checkFormat, formats } from '../../../errors/formats.ts';
import { s3Uri } from '../../aws/s3/keys.ts';
import type { S3Region } from '../../aws/s3/port.ts';

const limitMs = 2_000;
const seconds = z
  .number()
  .min(0)
  .max(30 * 86_400);
const steps = z.array(z.object({ kind: z.string(), defaultSeconds: seconds, seconds })).max(2_000);
const run = z.object({
  recoveryId: z.string(),
  scenario: z.string(),
  target: z.string(),
  children: z.int().min(0),
  steps,
});
const recordSchema = z.object({ runs: z.array(run).max(500) });

function getKey(cluster: string): string {
  return `reports/step-times/${cluster}/times.json`;
}

/** A damaged record counts as empty, and the next run replaces it. @throws RekindleError `format-unsupported` */
export async function readStepTimes(s3: S3Region, bucket: string, cluster: string): Promise<TimedRun[]> {
  const text = await s3.getText(bucket, getKey(cluster), AbortSignal.timeout(limitMs));
  if (text === null) return [];
  const document = parseJsonObject(text);
  checkFormat('step-times', s3Uri(bucket, getKey(cluster)), document);
  return recordSchema.safeParse(document).data?.runs ?? [];
}

/** Idempotent. */
export async function saveStepTimes(s3: S3Region, bucket: string, reportJson: string): Promise<void> {
  const report: Report = JSON.parse(reportJson);
  const measured = measureRun(report);
  if (measured === null) return;
  const runs = addRun(await readStepTimes(s3, bucket, report.cluster), measured);
  const body = JSON.stringify({ version: formats['step-times'].current, runs });
  await s3.put({ bucket, key: getKey(report.cluster), body, contentType: 'application/json', metadata: {} });
}
