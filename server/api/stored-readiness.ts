import { ClientError } from '../../client/recoveries/client-error.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import { type ClusterReadiness, workflowId } from '../../workflows/services/readiness/contract.ts';

export interface StoredCheck {
  /** The result of the last check that completed. Null if Temporal has none. */
  readonly result: ClusterReadiness | null;
  readonly running: boolean;
  /** Present if the latest check ended without a result. `at` is in milliseconds since the epoch. */
  readonly failure: { readonly at: number; readonly cause: string } | null;
}

/** Reads earlier readiness checks from Temporal, so they survive a restart of the server. Starts nothing and needs no worker. */
export class StoredReadiness {
  readonly #recoveries: Pick<Recoveries, 'describe' | 'listExecutions' | 'asking' | 'handle'>;
  /** By workflow id. A result can be large, and that of a run never changes. */
  readonly #results = new Map<string, { readonly runId: string; readonly result: ClusterReadiness }>();

  constructor(recoveries: Recoveries) {
    this.#recoveries = recoveries;
  }

  /** `cluster` is a name from the inventory. */
  async get(cluster: string): Promise<StoredCheck> {
    const id = workflowId({ cluster });
    const latest = await this.#recoveries.describe(id).catch((error: unknown) => {
      if (error instanceof ClientError && error.code === 'unknown-recovery') return null;
      throw error;
    });
    if (latest === null) return { result: null, running: false, failure: null };
    const { runId, status, closedAt } = latest;
    if (status === 'completed') return { result: await this.#read(id, runId), running: false, failure: null };
    const [completed] = await this.#recoveries.listExecutions(
      `WorkflowId = "${id}" AND ExecutionStatus = "Completed"`,
      1,
    );
    const result = completed === undefined ? null : await this.#read(id, completed.runId);
    if (status === 'running') return { result, running: true, failure: null };
    const cause = await this.#read(id, runId).then(() => status, findCause);
    return { result, running: false, failure: { at: closedAt?.getTime() ?? Date.now(), cause } };
  }

  async #read(id: string, runId: string): Promise<ClusterReadiness> {
    const known = this.#results.get(id);
    if (known?.runId === runId) return known.result;
    const read = () => this.#recoveries.handle(id, runId).result() as Promise<ClusterReadiness>;
    const result = await this.#recoveries.asking(`read ${id}`, id, read);
    this.#results.set(id, { runId, result });
    return result;
  }
}

/** The workflow's own failure is wrapped by the SDK's error and by `ClientError`. */
function findCause(error: Error): string {
  const cause = error.cause instanceof Error ? error.cause.cause : undefined;
  return cause instanceof Error ? cause.message : 'it timed out or was terminated';
}
