import type { Client } from '@temporalio/client';
import { checkRun, countWorkers, type RunCheck } from './run-checks.ts';

export interface RunOnQueue {
  readonly workflowId: string;
  readonly runId: string;
  readonly taskQueue: string;
}

/** Each check can cost a worker a replay, and running recoveries take priority. */
const concurrency = 8;
/** Cache lifetime. The console and `watch` poll every few seconds. */
const cacheTtlMs = 15_000;
/** Results kept by a long-lived server; the oldest are dropped first. */
const maxResults = 5_000;

/** Checks many running workflows within a time budget, and remembers the results. */
export class RunChecker {
  readonly #client: Client;
  /** By run id, oldest first. */
  readonly #results = new Map<string, { readonly at: number; readonly check: RunCheck }>();

  constructor(client: Client) {
    this.#client = client;
  }

  /** Starts with the runs that were checked longest ago, so that repeated calls reach all of them. Never throws. */
  async refresh(runs: readonly RunOnQueue[], budgetMs: number, maxChecks = runs.length): Promise<void> {
    const deadline = Date.now() + budgetMs;
    const checkedAt = ({ runId }: RunOnQueue) => this.#results.get(runId)?.at ?? 0;
    const due = runs
      .filter((run) => Date.now() - checkedAt(run) > cacheTtlMs)
      .sort((left, right) => checkedAt(left) - checkedAt(right))
      .slice(0, maxChecks)
      .values();
    const workers = new Map<string, Promise<number>>();
    const checkOne = async ({ workflowId, runId, taskQueue }: RunOnQueue): Promise<RunCheck> => {
      const counted = workers.get(taskQueue) ?? countWorkers(this.#client, taskQueue);
      workers.set(taskQueue, counted);
      const waitMs = (await counted) === 0 ? 0 : deadline - Date.now();
      return checkRun(this.#client, { workflowId, runId }, { waitMs });
    };
    const work = async (): Promise<void> => {
      for (const run of due) {
        if (Date.now() >= deadline) return;
        this.#remember(run.runId, await checkOne(run).catch((): RunCheck => ({ state: 'inconclusive' })));
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
  }

  resultOf(runId: string): RunCheck {
    return this.#results.get(runId)?.check ?? { state: 'inconclusive' };
  }

  #remember(runId: string, check: RunCheck): void {
    this.#results.delete(runId);
    this.#results.set(runId, { at: Date.now(), check });
    const [oldest] = this.#results.keys();
    if (this.#results.size > maxResults && oldest !== undefined) this.#results.delete(oldest);
  }
}
