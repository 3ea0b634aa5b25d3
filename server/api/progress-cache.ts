import { ClientError, explainUnreadable, isUnreadable } from '../../client/recoveries/client-error.ts';
import { failureOf } from '../../client/recoveries/failure-of.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';

/** What one look at a recovery gave. */
export interface Look {
  /** Null while no worker answers. */
  readonly progress: Progress | null;
  /** Of the workflow. */
  readonly status: string;
  /** Why the run broke, or why nothing more is known now. */
  readonly trouble: string | null;
  /** Set if the run itself is the reason that there is no progress. */
  readonly unreadableRunId?: string;
}

type Source = Pick<Recoveries, 'describe' | 'progress' | 'report' | 'result'>;

/** How old a look may be, milliseconds: however many follow a recovery, it is asked once in this time. */
const freshMs = 1_000;

/** Looks at recoveries for all who follow them. Throws ClientError for a recovery that is not there. */
export class Looks {
  readonly #recoveries: Source;
  readonly #latest = new Map<string, Promise<Look>>();

  constructor(recoveries: Source) {
    this.#recoveries = recoveries;
  }

  at(workflowId: string): Promise<Look> {
    const known = this.#latest.get(workflowId);
    if (known !== undefined) return known;
    const look = this.#look(workflowId);
    this.#latest.set(workflowId, look);
    const forget = () => setTimeout(() => this.#latest.delete(workflowId), freshMs).unref();
    look.then(forget, forget);
    return look;
  }

  async #look(workflowId: string): Promise<Look> {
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
