/**
 * Reads finished and running recoveries from Temporal and from the artefact bucket. `html/` renders their reports as
 * self-contained pages.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Progress } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { parseWorkflowId, type StoredReport } from '../../contracts/recovery/stored-report.ts';
import { readTimeline } from '../../contracts/recovery/timeline.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { ClientError } from '../recoveries/client-error.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import { type HistoryFilter, type HistoryPage, listHistory, scanHistory } from './history-listing.ts';
import { type FinalReport, toListedRecovery, toProgress } from './recorded-report.ts';
import { describeBucketError, isRejectedReport, orderTime, type ReportArchive } from './report-archive.ts';

export type Warn = (message: string) => void;

export type TemporalRuns = Pick<
  Recoveries,
  'list' | 'describe' | 'progress' | 'report' | 'reportMarkdown' | 'recordedReport' | 'result'
>;

/**
 * Timeout for the bucket when Temporal has a copy of the report, and how long the bucket is skipped after a timeout.
 */
const bucketPatienceMs = 5_000;
const bucketPauseMs = 30_000;
/** After these errors the bucket may still have the report. */
const notInTemporal: readonly string[] = ['unknown-recovery', 'unknown-run', 'unknown-namespace', 'unreachable'];

/**
 * Reads any recovery, even after Temporal has deleted it. A running one is queried. A finished one is read from its
 * report in the bucket, or else from the copy in its history. It is never replayed, because replay would render it
 * with the current code.
 */
export class RecoveryHistory {
  readonly #temporal: TemporalRuns;
  readonly #archive: ReportArchive;
  readonly #pausedUntil = new Map<string, number>();

  constructor(temporal: TemporalRuns, archive: ReportArchive) {
    this.#temporal = temporal;
    this.#archive = archive;
  }

  /** Only the runs that Temporal still has. `page` adds those in the bucket. */
  list(filter: HistoryFilter): Promise<ListedRecovery[]> {
    return this.#temporal.list(filter);
  }

  page(filter: HistoryFilter): Promise<HistoryPage> {
    return listHistory({ temporal: this.#temporal, archive: this.#archive }, filter);
  }

  scan(period: { cluster: string; from: Date; to: Date }, problems: string[]): AsyncGenerator<ListedRecovery> {
    return scanHistory({ temporal: this.#temporal, archive: this.#archive }, period, problems);
  }

  async describe(workflowId: string, runId?: string): Promise<ListedRecovery> {
    try {
      return await this.#temporal.describe(workflowId, runId);
    } catch (error) {
      return toListedRecovery(await this.#findStored(workflowId, runId, error, () => {}));
    }
  }

  async progress(workflowId: string, runId?: string): Promise<Progress> {
    const warnings: string[] = [];
    const final = await this.finalReport(workflowId, runId, (message) => warnings.push(message));
    if (final === null) return this.#temporal.progress(workflowId, runId);
    return { ...toProgress(final), ...(warnings.length > 0 && { warnings }) };
  }

  async report(workflowId: string, runId?: string, warn: Warn = () => {}): Promise<Report> {
    return (await this.finalReport(workflowId, runId, warn))?.report ?? this.#temporal.report(workflowId, runId);
  }

  async reportMarkdown(workflowId: string, runId?: string, warn: Warn = () => {}): Promise<string> {
    const final = await this.finalReport(workflowId, runId, warn);
    if (final === null) return this.#temporal.reportMarkdown(workflowId, runId);
    if (final.source === 'temporal') return final.markdown;
    const { report, uri } = final;
    const stored = await this.#archive.readMarkdown(report).catch((error: unknown) => describeBucketError(error));
    if (typeof stored === 'object' && stored?.unverified === null) return stored.text;
    const recorded = await this.#temporal.recordedReport(workflowId, report.runId).catch(() => null);
    if (typeof stored === 'object' && stored !== null) {
      if (recorded !== null) return recorded.markdown;
      // Next to a verified report.json, an unverifiable report.md means that its HMAC was removed.
      if (final.unverified !== null) return stored.text;
    }
    const cause = typeof stored === 'string' ? stored : `The report.md next to ${uri} is missing or has no valid HMAC.`;
    if (recorded === null) throw new ClientError('unreadable', `${cause} Use -o json or -o html to read the report.`);
    warn(`${cause} Showing the copy from Temporal's history.`);
    return recorded.markdown;
  }

  /** Throws `failed` for a run that ended without a result. */
  async result(workflowId: string, runId?: string, signal?: AbortSignal): Promise<RecoveryResult> {
    try {
      return await this.#temporal.result(workflowId, runId, signal);
    } catch (error) {
      const { report } = await this.#findStored(workflowId, runId, error, () => {});
      if (report.result !== null) return report.result;
      const cause = readTimeline(report.timeline).findLast(({ event }) => event === 'failed')?.what ?? 'Failed';
      throw new ClientError(
        'failed',
        `${workflowId}: ${cause}. \`rekindle report ${workflowId}\` shows what happened.`,
      );
    }
  }

  /** Null when the run is still running, or ended without saving a report. */
  async finalReport(workflowId: string, runId: string | undefined, warn: Warn): Promise<FinalReport | null> {
    let run: ListedRecovery;
    try {
      run = await this.#temporal.describe(workflowId, runId);
    } catch (error) {
      return { source: 'bucket', ...(await this.#findStored(workflowId, runId, error, warn)) };
    }
    if (run.status === 'running') return null;
    const continued = run.status === 'continued_as_new';
    // A reset in Temporal keeps the recovery id, so the stored report can be that of another run.
    const ofThisRun = (found: StoredReport | null | 'unavailable'): StoredReport | null =>
      found !== 'unavailable' && (continued || found?.report.runId === run.runId) ? found : null;
    let found = await this.#readSoon(workflowId, run.runId, warn);
    const stored = ofThisRun(found);
    if (stored?.unverified === null) return { source: 'bucket', ...stored };
    if (continued) return null;
    const recorded = await this.#temporal.recordedReport(workflowId, run.runId).catch((error: unknown) => {
      if (stored === null) throw error;
      return null;
    });
    if (recorded === null) {
      if (stored !== null) warn(notVerified(stored));
      return stored && { source: 'bucket', ...stored };
    }
    // After continue-as-new, the report is stored under the id of the first run.
    if (recorded.report.recoveryId !== run.runId) {
      found = await this.#readSoon(workflowId, recorded.report.recoveryId, warn);
      const first = ofThisRun(found);
      if (first?.unverified === null) return { source: 'bucket', ...first };
    }
    if (found === null || !recorded.saved) {
      const cause = recorded.saved ? 'is missing from' : 'could not be saved to';
      warn(
        `The report of ${workflowId} ${cause} the bucket. Keep this copy: Temporal deletes it when its retention ends.`,
      );
    }
    return { source: 'temporal', ...recorded };
  }

  /** For a run of which Temporal has a copy. Missing AWS credentials are then no reason for a warning, but an altered report is. */
  async #readSoon(workflowId: string, recoveryId: string, warn: Warn): Promise<StoredReport | null | 'unavailable'> {
    const cluster = parseWorkflowId(workflowId)?.cluster;
    if (cluster === undefined || Date.now() < (this.#pausedUntil.get(cluster) ?? 0)) return 'unavailable';
    try {
      const late = sleep(bucketPatienceMs, 'late' as const, { ref: false });
      const stored = await Promise.race([this.#archive.read({ workflowId, recoveryId }), late]);
      if (stored !== 'late') return stored;
    } catch (error) {
      if (!(error instanceof RekindleError) || error.code === 'format-unsupported') throw error;
      if (isRejectedReport(error)) {
        warn(`${describeBucketError(error)} Using Temporal's history instead.`);
        return 'unavailable';
      }
    }
    this.#pausedUntil.set(cluster, Date.now() + bucketPauseMs);
    return 'unavailable';
  }

  /** The report of a run that Temporal did not return. Rethrows `cause` when the bucket has none either. */
  async #findStored(workflowId: string, runId: string | undefined, cause: unknown, warn: Warn): Promise<StoredReport> {
    const subject = parseWorkflowId(workflowId);
    if (!(cause instanceof ClientError && notInTemporal.includes(cause.code)) || subject === null) throw cause;
    const failure = (more: string): ClientError => new ClientError(cause.code, `${cause.message} ${more}`, { cause });
    const read = (recoveryId: string): Promise<StoredReport | null> =>
      this.#archive.read({ workflowId, recoveryId }).catch((error: unknown) => {
        throw isRejectedReport(error) ? error : failure(`The bucket could not be read: ${describeBucketError(error)}`);
      });
    let stored = runId === undefined ? null : await read(runId);
    if (stored === null) {
      const listing = await this.#archive.list({ cluster: subject.cluster, scenario: subject.scenario });
      if (listing.problems.length > 0) throw failure(listing.problems.join(' '));
      const entries = listing.entries.filter((entry) => entry.workflowId === workflowId);
      const [newest] = entries;
      if (newest === undefined) throw cause;
      if (runId === undefined) {
        // The newest report says nothing about a later run that is still running or was lost with Temporal's store.
        const older = `The newest stored report: rekindle report ${workflowId} --run ${newest.recoveryId}`;
        if (cause.code !== 'unknown-recovery') throw failure(older);
        const unfinished = await this.#archive.findUnfinished(workflowId).catch((error: unknown) => {
          warn(`Could not check whether a later run is unfinished: ${describeBucketError(error)}`);
          return null;
        });
        if (unfinished !== null)
          throw failure(`Its last run did not finish: ${unfinished}. See rekindle doctor. ${older}`);
        stored = await read(newest.recoveryId);
        if (stored !== null)
          warn(`Temporal has no run of ${workflowId}. Showing the newest stored report: ${stored.uri}`);
      } else {
        // A later run of a recovery that continued as new: the recovery is the last one that started before it.
        const at = orderTime({ recoveryId: runId, storedAt: Number.POSITIVE_INFINITY });
        const first = entries.find((entry) => orderTime(entry) <= at);
        stored = first === undefined ? null : await read(first.recoveryId);
        if (stored?.report.runId !== runId) stored = null;
      }
    }
    if (stored === null) throw cause;
    if (stored.unverified !== null) warn(notVerified(stored));
    return stored;
  }
}

function notVerified({ uri, unverified }: StoredReport): string {
  return `${uri} cannot be verified: ${unverified}.`;
}
