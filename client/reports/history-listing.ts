/** One list of runs from two sources: Temporal for running and recent runs, the bucket for every run that stored a report. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ReportEntry } from '../../contracts/recovery/stored-report.ts';
import { ClientError } from '../recoveries/client-error.ts';
import type { ListedRecovery, ScopedFilter } from '../recoveries/listed-recovery.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import { toListedRecovery, unreadableEntry } from './recorded-report.ts';
import {
  describeBucketError,
  isRejectedReport,
  type Listing,
  orderTime,
  type ReportArchive,
} from './report-archive.ts';

export interface HistorySources {
  readonly temporal: Pick<Recoveries, 'list'>;
  readonly archive: ReportArchive;
}

export interface HistoryFilter extends ScopedFilter {
  /** Runs to skip. Their reports are not read. */
  readonly offset?: number;
  /** How long to wait for the listing of the bucket. It continues in the background, for the next call. */
  readonly bucketTimeoutMs?: number;
}

export interface HistoryPage {
  /** Running ones first, then the newest. */
  readonly runs: readonly ListedRecovery[];
  readonly more: boolean;
  /** Why runs may be missing or incomplete. */
  readonly problems: readonly string[];
}

type Row = { readonly at: number } & ({ readonly listed: ListedRecovery } | { readonly entry: ReportEntry });

const concurrentReads = 16;
/** The most runs that a scan takes from Temporal. Older ones come from the bucket. */
const temporalLimit = 10_000;
/** A new Temporal store has no search attributes until a worker has started, and may lack the namespace. */
const temporalUnavailable: readonly string[] = ['unreachable', 'no-search-attributes', 'unknown-namespace'];

/** Reads at most one report per run of the page. Throws only when neither Temporal nor the bucket can be listed. */
export async function listHistory(
  sources: HistorySources,
  { limit, offset = 0, bucketTimeoutMs, ...filter }: HistoryFilter,
): Promise<HistoryPage> {
  const problems: string[] = [];
  const rows = await mergeListings(sources, { ...filter, limit: offset + limit + 1 }, problems, bucketTimeoutMs);
  const runs: ListedRecovery[] = [];
  for await (const run of readRows(sources.archive, rows.slice(offset, offset + limit), rows, problems)) runs.push(run);
  return { runs, more: rows.length > offset + limit, problems };
}

/** Yields every run of a cluster that started at or after `from` and before `to`. Adds to `problems` why runs may be missing. */
export async function* scanHistory(
  sources: HistorySources,
  { cluster, from, to }: { readonly cluster: string; readonly from: Date; readonly to: Date },
  problems: string[],
): AsyncGenerator<ListedRecovery> {
  const rows = await mergeListings(sources, { cluster, limit: temporalLimit }, problems);
  // A report is uploaded after its run started, allowing for clock skew. It may have been copied at any later time, so there is no upper bound.
  const candidates = rows.filter((row) => 'listed' in row || row.entry.storedAt + 15 * 60_000 >= from.getTime());
  for await (const run of readRows(sources.archive, candidates, rows, problems)) {
    if (run.startedAt >= from && run.startedAt < to) yield run;
  }
}

async function mergeListings(
  { temporal, archive }: HistorySources,
  filter: ScopedFilter,
  problems: string[],
  bucketTimeoutMs?: number,
): Promise<readonly Row[]> {
  if (filter.running === true) return (await temporal.list(filter)).map((listed) => ({ listed, at: 0 }));
  const late: Listing = { entries: [], problems: ['The bucket has not been listed yet; older runs are missing.'] };
  const [inTemporal, listing] = await Promise.all([
    temporal.list(filter).catch((error: unknown) => {
      if (error instanceof ClientError && temporalUnavailable.includes(error.code)) return error;
      throw error;
    }),
    Promise.race([
      archive.list(filter),
      ...(bucketTimeoutMs === undefined ? [] : [sleep(bucketTimeoutMs, late, { ref: false })]),
    ]),
  ]);
  problems.push(...listing.problems);
  if (inTemporal instanceof ClientError) {
    if (listing.entries.length === 0) {
      throw new ClientError(inTemporal.code, [inTemporal.message, ...problems].join(' '), { cause: inTemporal });
    }
    problems.push(`Only runs with a stored report are included: ${inTemporal.message}`);
  }
  const entries = new Map(listing.entries.map((entry) => [`${entry.workflowId}/${entry.recoveryId}`, entry]));
  const rows: Row[] = [];
  for (const listed of inTemporal instanceof ClientError ? [] : inTemporal) {
    if (listed.status === 'continued_as_new') continue;
    const id = `${listed.workflowId}/${listed.runId}`;
    const at = orderTime(entries.get(id) ?? { recoveryId: listed.runId, storedAt: listed.closedAt?.getTime() ?? 0 });
    entries.delete(id);
    rows.push({ listed, at: listed.status === 'running' ? Number.MAX_SAFE_INTEGER : at });
  }
  const [from, to] = [filter.from?.getTime() ?? 0, filter.to?.getTime() ?? Number.MAX_SAFE_INTEGER];
  for (const entry of entries.values()) {
    const at = orderTime(entry);
    if (at >= from && at < to) rows.push({ entry, at });
  }
  return rows.sort((left, right) => right.at - left.at);
}

async function* readRows(
  archive: ReportArchive,
  rows: readonly Row[],
  all: readonly Row[],
  problems: string[],
): AsyncGenerator<ListedRecovery> {
  // Temporal lists a recovery that continued as new under its last run id, and the bucket under its first.
  const inTemporal = new Set(all.flatMap((row) => ('listed' in row ? [row.listed.runId] : [])));
  let bucketError: string | null = null;
  const read = async (row: Row): Promise<ListedRecovery | null> => {
    if ('listed' in row) return row.listed;
    if (bucketError !== null) return unreadableEntry(row.entry, bucketError);
    try {
      const stored = await archive.read(row.entry);
      return stored === null || inTemporal.has(stored.report.runId) ? null : toListedRecovery(stored);
    } catch (error) {
      const reason = describeBucketError(error);
      if (bucketError === null || isRejectedReport(error)) problems.push(reason);
      if (!isRejectedReport(error)) bucketError = reason;
      return unreadableEntry(row.entry, reason);
    }
  };
  for (let start = 0; start < rows.length; start += concurrentReads) {
    const runs = await Promise.all(rows.slice(start, start + concurrentReads).map(read));
    yield* runs.filter((run) => run !== null);
  }
}

/** Drills that an index includes in any case. Hourly backups would push last quarter's drill off the page. */
const indexedDrills = 10;

/** The runs of a report index: one page of the history, and the latest drills. */
export async function listForIndex(
  history: { page(filter: HistoryFilter): Promise<HistoryPage> },
  filter: HistoryFilter,
): Promise<HistoryPage> {
  const page = await history.page(filter);
  if (!page.more) return page;
  const drills = await history.page({ ...filter, scenario: 'recovery-drill', limit: indexedDrills });
  const runs = new Map([...page.runs, ...drills.runs].map((run) => [run.runId, run]));
  return { runs: [...runs.values()], more: true, problems: [...new Set([...page.problems, ...drills.problems])] };
}
