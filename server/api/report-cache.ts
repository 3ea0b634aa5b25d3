import { eachReport, type Reported } from '../../client/recoveries/each-report.ts';
import type { ListedRecovery } from '../../client/recoveries/listed-recovery.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import type { IndexedReport } from '../../client/reports/html/index-page.ts';

/** Time budget for one page load. The next load continues with the remaining reports. */
const readBudgetMs = 3_000;
/** Cache size: enough for the pages of ten clusters. */
const maxCachedReports = 500;

export interface FoundReports {
  /** One entry per requested recovery, in the same order. */
  readonly runs: readonly Reported<IndexedReport>[];
  /** The time budget ran out before all reports were read. */
  readonly pending: boolean;
  /** The last error from reading a report, if any. */
  readonly trouble: string | null;
}

/** Caches report summaries for list pages. The report of a finished recovery never changes. */
export class ReportCache {
  readonly #recoveries: Pick<Recoveries, 'report'>;
  readonly #known = new Map<string, IndexedReport>();
  readonly #now: () => number;

  constructor(recoveries: Pick<Recoveries, 'report'>, now: () => number = Date.now) {
    this.#recoveries = recoveries;
    this.#now = now;
  }

  /** Running recoveries have no report yet. */
  async of(recoveries: readonly ListedRecovery[]): Promise<FoundReports> {
    const until = this.#now() + readBudgetMs;
    const runs: Reported<IndexedReport>[] = [];
    let pending = false;
    let trouble: string | null = null;
    const ask = async (recovery: ListedRecovery) => {
      const known = this.#known.get(recovery.runId);
      if (known !== undefined || recovery.status === 'running' || recovery.status === 'unknown') return known ?? null;
      if (this.#now() < until) return this.#report(recovery);
      pending = true;
      return null;
    };
    const told = (_recovery: ListedRecovery, { message }: Error) => {
      trouble = message;
    };
    for await (const run of eachReport(recoveries, ask, told)) runs.push(run);
    return { runs, pending, trouble };
  }

  async #report({ workflowId, runId }: ListedRecovery): Promise<IndexedReport> {
    const { recoveryId, startedAt, dryRun, result, times, drill, plan } = await this.#recoveries.report(
      workflowId,
      runId,
    );
    // A full report can be several megabytes.
    const kept = {
      ...{ recoveryId, startedAt, dryRun, result, times },
      ...(drill !== undefined && { drill }),
      plan: plan === null ? null : { recoveryPoint: plan.recoveryPoint },
    };
    this.#known.set(runId, kept);
    const [oldest] = this.#known.keys();
    if (this.#known.size > maxCachedReports && oldest !== undefined) this.#known.delete(oldest);
    return kept;
  }
}
