import { eachReport, type Reported } from '../../client/recoveries/each-report.ts';
import type { ListedRecovery } from '../../client/recoveries/listed-recovery.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import type { IndexedReport } from '../../client/reports/html/index-page.ts';

/** A page is not kept waiting for longer; the next look at it goes on from there. */
const patienceMs = 3_000;
/** Remembered at most: the pages of ten clusters. */
const mostReports = 500;

export interface FoundReports {
  /** Every recovery that was asked about, in the same order. */
  readonly runs: readonly Reported<IndexedReport>[];
  /** There was no time for all of them. */
  readonly pending: boolean;
  /** Why the last one that is missing is; null when none is, or there was no time. */
  readonly trouble: string | null;
}

/** Reports for pages that show many. That of a recovery which is over never changes, so it is read once. */
export class EndedReports {
  readonly #recoveries: Pick<Recoveries, 'report'>;
  readonly #known = new Map<string, IndexedReport>();
  readonly #now: () => number;

  constructor(recoveries: Pick<Recoveries, 'report'>, now: () => number = Date.now) {
    this.#recoveries = recoveries;
    this.#now = now;
  }

  /** Those that still run have none yet. */
  async of(recoveries: readonly ListedRecovery[]): Promise<FoundReports> {
    const until = this.#now() + patienceMs;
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
    // A whole one can have megabytes.
    const kept = {
      ...{ recoveryId, startedAt, dryRun, result, times },
      ...(drill !== undefined && { drill }),
      plan: plan === null ? null : { recoveryPoint: plan.recoveryPoint },
    };
    this.#known.set(runId, kept);
    const [oldest] = this.#known.keys();
    if (this.#known.size > mostReports && oldest !== undefined) this.#known.delete(oldest);
    return kept;
  }
}
