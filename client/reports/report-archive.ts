import { slugs } from '../../contracts/catalogue.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { ReportEntry, ReportStore, StoredReport, StoredText } from '../../contracts/recovery/stored-report.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { ScopedFilter } from '../recoveries/listed-recovery.ts';

/** A listing is reused for this long. Runs that ended since then are listed by Temporal. */
const listingTtlMs = 30_000;
/** Characters of report JSON that are kept in memory. */
const cacheLimit = 32 * 1024 * 1024;

export interface Listing {
  /** Newest first. */
  readonly entries: readonly ReportEntry[];
  /** One message for each cluster whose reports could not all be listed. */
  readonly problems: readonly string[];
}

/** The stored reports of every cluster, with a cache. The store, and with it the AWS SDK, is loaded on first use. */
export class ReportArchive {
  readonly #open: () => Promise<ReportStore>;
  readonly #clusters: readonly string[];
  readonly #now: () => number;
  #store: Promise<ReportStore> | null = null;
  readonly #listings = new Map<string, { readonly at: number; readonly entries: Promise<readonly ReportEntry[]> }>();
  readonly #reports = new Map<string, StoredReport>();
  #cachedSize = 0;

  constructor(open: () => Promise<ReportStore>, clusters: readonly string[], now: () => number = Date.now) {
    this.#open = open;
    this.#clusters = clusters;
    this.#now = now;
  }

  async list({ cluster: named, scenario: only, within }: Omit<ScopedFilter, 'limit'>): Promise<Listing> {
    const allowed = (cluster: string, scenario: string): boolean =>
      within?.some((grant) => (grant.cluster ?? cluster) === cluster && (grant.scenario ?? scenario) === scenario) ??
      true;
    const problems = new Map<string, string>();
    const listings = this.#clusters
      .filter((cluster) => (named ?? cluster) === cluster)
      .flatMap((cluster) =>
        slugs
          .filter((scenario) => (only ?? scenario) === scenario && allowed(cluster, scenario))
          .map((scenario) =>
            this.#listing(cluster, scenario).catch((error: unknown) => {
              problems.set(
                cluster,
                `The stored reports of ${cluster} could not be listed: ${describeBucketError(error)}`,
              );
              return [];
            }),
          ),
      );
    const entries = (await Promise.all(listings)).flat();
    return { entries: entries.sort(newestFirst), problems: [...problems.values()] };
  }

  /** Only a verified report is cached: it never changes, whereas a missing or rejected one can be fixed. */
  async read(recovery: RecoveryIdentity): Promise<StoredReport | null> {
    const id = `${recovery.workflowId}/${recovery.recoveryId}`;
    const cached = this.#reports.get(id);
    if (cached !== undefined) return cached;
    const stored = await (await this.#opened()).read(recovery);
    if (stored === null || stored.unverified !== null || this.#reports.has(id)) return stored;
    this.#reports.set(id, stored);
    this.#cachedSize += stored.text.length;
    for (const [oldest, { text }] of this.#reports) {
      if (this.#cachedSize <= cacheLimit) break;
      this.#reports.delete(oldest);
      this.#cachedSize -= text.length;
    }
    return stored;
  }

  async readMarkdown(recovery: RecoveryIdentity): Promise<StoredText | null> {
    return (await this.#opened()).readMarkdown(recovery);
  }

  async findUnfinished(workflowId: string): Promise<string | null> {
    return (await this.#opened()).findUnfinished(workflowId);
  }

  async close(): Promise<void> {
    (await this.#store?.catch(() => null))?.close();
  }

  #opened(): Promise<ReportStore> {
    this.#store ??= this.#open();
    return this.#store;
  }

  /** A failure is reused as well, so that a page that refreshes does not wait for an unreachable bucket each time. */
  #listing(cluster: string, scenario: string): Promise<readonly ReportEntry[]> {
    const id = `${cluster}/${scenario}`;
    const known = this.#listings.get(id);
    if (known !== undefined && this.#now() - known.at < listingTtlMs) return known.entries;
    const entries = this.#opened().then((store) => store.list(cluster, scenario));
    this.#listings.set(id, { at: this.#now(), entries });
    return entries;
  }
}

/**
 * The time by which reports are ordered. Temporal's run ids are version 7 UUIDs, which hold the start time and survive a copy to another
 * bucket. For any other id it is the time of the upload.
 */
export function orderTime({ recoveryId, storedAt }: Pick<ReportEntry, 'recoveryId' | 'storedAt'>): number {
  const [, high, low] = /^([0-9a-f]{8})-([0-9a-f]{4})-7/.exec(recoveryId) ?? [];
  return high === undefined ? storedAt : Math.min(storedAt + 999, Number.parseInt(`${high}${low}`, 16));
}

function newestFirst(left: ReportEntry, right: ReportEntry): number {
  return orderTime(right) - orderTime(left) || (left.recoveryId < right.recoveryId ? 1 : -1);
}

/** Whether the error is about the content of one report, not about access to the bucket. */
export function isRejectedReport(error: unknown): boolean {
  const codes = ['artefact-forged', 'report-damaged', 'format-unsupported', 'object-too-large'];
  return error instanceof RekindleError && codes.includes(error.code);
}

/** The cause and the fix. The general advice of an AWS error is written for a step of a recovery. Rethrows an unexpected error. */
export function describeBucketError(error: unknown): string {
  if (!(error instanceof RekindleError)) throw error;
  const message = error.message.replace(/\.$/, '');
  if (error.code === 'format-unsupported') return error.message;
  if (isRejectedReport(error) || ['unknown-cluster', 'checkpoint-unusable'].includes(error.code))
    return `${message}. ${error.next}`;
  return `${message}. Reading stored reports needs AWS credentials with the policy deploy/iam/report-reader.json.`;
}
