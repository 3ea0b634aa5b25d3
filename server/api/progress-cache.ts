import { ClientError, explainUnreadable, isUnreadable } from '../../client/recoveries/client-error.ts';
import { failureOf } from '../../client/recoveries/failure-of.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';

/** The state of a recovery at one moment. */
export interface ProgressSnapshot {
  /** Null while no worker responds. */
  readonly progress: Progress | null;
  /** Temporal's workflow status. */
  readonly status: string;
  /** Why the run failed, or why its progress is unavailable. */
  readonly trouble: string | null;
  /** Set if progress is missing because the run is unreadable. */
  readonly unreadableRunId?: string;
}

type Source = Pick<Recoveries, 'describe' | 'progress' | 'report' | 'result'>;

/** A recovery is queried at most once in this period, regardless of the number of followers. */
const cacheTtlMs = 1_000;

/** Shares progress queries between followers. Throws ClientError for an unknown recovery. */
export class ProgressCache {
  readonly #recoveries: Source;
  readonly #latest = new Map<string, Promise<ProgressSnapshot>>();

  constructor(recoveries: Source) {
    this.#recoveries = recoveries;
  }

  at(workflowId: string): Promise<ProgressSnapshot> {
    const known = this.#latest.get(workflowId);
    if (known !== undefined) return known;
    const look = this.#look(workflowId);
    this.#latest.set(workflowId, look);
    const forget = () => setTimeout(() => this.#latest.delete(workflowId), cacheTtlMs).unref();
    look.then(forget, forget);
    return look;
  }

  async #look(workflowId: string): Promise<ProgressSnapshot> {
    const known = await this.#recoveries.describe(workflowId);
    const { status } = known;
    try {
      const progress = await this.#recoveries.progress(workflowId);
      const broken = status !== 'running' && progress.result === null;
      return { progress, status, trouble: broken ? await failureOf(this.#recoveries, known) : null };
    } catch (error) {
      if (isUnreadable(error)) {
        return { progress: null, status, trouble: explainUnreadable(error), unreadableRunId: known.runId };
      }
      if (!(error instanceof ClientError && error.code === 'no-worker')) throw error;
      return { progress: null, status, trouble: error.message };
    }
  }
}
