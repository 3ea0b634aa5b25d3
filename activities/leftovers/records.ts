/** Reads from the stored reports which volumes the recoveries of a cluster have replaced. */

import { catalogue, slugs } from '../../contracts/catalogue.ts';
import type { ReplacedVolume } from '../../contracts/recovery/report.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { plural } from '../../lib/text.ts';
import { listReports, type ReportBucket, readReport } from '../storage/reports/stored-reports.ts';

const scenarios = slugs.filter((slug) => catalogue[slug].leavesOldVolumes);
const maxReports = 5_000;
const reportsAtOnce = 8;

export interface Replacement extends ReplacedVolume {
  readonly endedAt: string;
  readonly isVerified: boolean;
}

/** Oldest first. A report of unknown origin never leads to a deletion. */
export async function readReplacements(
  bucket: ReportBucket,
  cluster: string,
): Promise<{ readonly replacements: Replacement[]; readonly unread: string[] }> {
  const listed = await Promise.all(scenarios.map((scenario) => listReports(bucket, cluster, scenario)));
  const entries = listed.flat().sort((one, other) => other.storedAt - one.storedAt);
  const replacements: Replacement[] = [];
  const unread = entries.length > maxReports ? [`the oldest ${plural(entries.length - maxReports, 'report')}`] : [];
  await forEachLimited(entries.slice(0, maxReports), reportsAtOnce, async (entry) => {
    const stored = await catchFailure(readReport(bucket, entry));
    if (stored instanceof RekindleError) {
      if (stored.retryable) throw stored;
      unread.push(stored.message);
      return;
    }
    if (stored?.report.replacedVolumes === undefined) return;
    const { replacedVolumes, result } = stored.report;
    const endedAt = stored.report.endedAt ?? new Date(stored.storedAt).toISOString();
    if (stored.unverified !== null) unread.push(`${stored.uri}: ${stored.unverified}`);
    else
      replacements.push(
        ...replacedVolumes.map((one) => ({ ...one, endedAt, isVerified: result?.status === 'recovered' })),
      );
  });
  return {
    replacements: replacements.sort((one, other) => one.endedAt.localeCompare(other.endedAt)),
    unread: unread.sort(),
  };
}
