import { type Client, WorkflowIdConflictPolicy, WorkflowIdReusePolicy } from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import { currentCheckQueryName } from '../../contracts/current-check.ts';
import { queueOf } from '../../contracts/task-queues.ts';
import { entryOf, isCode } from '../../errors/codes.ts';
import { ClientError, isUnreadable } from './client-error.ts';
import type { Recoveries } from './recoveries.ts';
import type { TemporalTarget } from './translate.ts';

/** A check may restore a snapshot or download a backup, which takes minutes each. */
const executionTimeout = '1 hour';
/** The longest wait for the result between two progress reports. */
const maxPollMs = 10_000;
/** Even with an expired deadline, a finished result is returned. */
const minPollMs = 1_000;

export interface WaitOptions {
  /** Reuses a result up to this old. 0 forces a new check, unless one is running. */
  readonly maxAgeMs: number;
  /** When to stop waiting, in milliseconds since the epoch; null for never. The workflow keeps running. */
  readonly deadline: number | null;
  /** Called every few seconds with the resource being checked. */
  readonly report?: (lookingAt: string) => void;
}

/** A workflow that changes nothing in a cluster. */
export interface ReadOnlyWorkflow<Question> {
  readonly workflowType: string;
  /** Equal requests share one workflow. */
  workflowId(question: Question): string;
  /** Called only when a new run starts. */
  inputOf(question: Question): Promise<{ readonly cluster: string }>;
  /** A verb phrase that follows "could not" in errors. */
  doing(question: Question): string;
  /** One line for the Temporal UI. */
  summary(question: Question): string;
}

/** Runs checks on workers, because the client has no access to clusters. */
export class ReadOnlyWorkflowClient<Question, Found> {
  readonly #client: Client;
  readonly #place: TemporalTarget;
  readonly #recoveries: Recoveries;
  readonly #look: ReadOnlyWorkflow<Question>;

  constructor(client: Client, place: TemporalTarget, recoveries: Recoveries, look: ReadOnlyWorkflow<Question>) {
    this.#client = client;
    this.#place = place;
    this.#recoveries = recoveries;
    this.#look = look;
  }

  /** Null if the check is still running at the deadline. Throws ClientError `no-worker`. */
  async ask(question: Question, options: WaitOptions): Promise<Found | null> {
    const id = this.#look.workflowId(question);
    const recent = await this.#recent(id, options.maxAgeMs);
    if (recent !== null) {
      try {
        return await this.#waitFor(question, recent, options);
      } catch (error) {
        if (!isUnreadable(error)) throw error;
        await this.#terminateIfStuck(id, recent);
      }
    }
    return this.#waitFor(question, await this.#start(id, question), options);
  }

  /** A check changes nothing, so one that workers cannot process is replaced. */
  async #terminateIfStuck(workflowId: string, runId: string): Promise<void> {
    const last = await this.#recoveries.describe(workflowId);
    if (last.runId !== runId || last.status !== 'running') return;
    if ((await this.#recoveries.check(workflowId)).state !== 'unreadable') return;
    const record = { actor: 'rekindle', reason: 'unreadable; replaced by a new check' };
    await this.#recoveries.terminate({ workflowId, runId }, record).catch((error: unknown) => {
      // Another client replaced it first.
      if (!(error instanceof ClientError && error.code === 'unknown-recovery')) throw error;
    });
  }

  async #waitFor(question: Question, runId: string, { deadline, report }: WaitOptions): Promise<Found | null> {
    const id = this.#look.workflowId(question);
    const doing = this.#look.doing(question);
    for (;;) {
      const found = await this.#resultSoon(id, runId, deadline);
      if (found !== null) return found;
      const lookingAt = await this.#recoveries.asking(doing, id, () =>
        this.#recoveries.handle(id, runId).query<string>(currentCheckQueryName),
      );
      report?.(lookingAt);
      if (deadline !== null && Date.now() >= deadline) return null;
    }
  }

  async isUnderWay(question: Question): Promise<boolean> {
    return (await this.#recent(this.#look.workflowId(question), 0)) !== null;
  }

  /** The id of a run that is in progress or completed within `maxAgeMs`. */
  async #recent(id: string, maxAgeMs: number): Promise<string | null> {
    try {
      const { runId, status, closedAt } = await this.#recoveries.describe(id);
      const age = Date.now() - (closedAt?.getTime() ?? 0);
      return status === 'running' || (status === 'completed' && age < maxAgeMs) ? runId : null;
    } catch (error) {
      if (error instanceof ClientError && error.code === 'unknown-recovery') return null;
      throw error;
    }
  }

  async #start(id: string, question: Question): Promise<string> {
    const input = await this.#look.inputOf(question);
    return this.#recoveries.asking(this.#look.doing(question), id, async () => {
      const handle = await this.#client.workflow.start(this.#look.workflowType, {
        workflowId: id,
        taskQueue: queueOf(this.#place, input.cluster),
        args: [input],
        workflowExecutionTimeout: executionTimeout,
        // Another client may have started it at the same time.
        workflowIdConflictPolicy: WorkflowIdConflictPolicy.USE_EXISTING,
        workflowIdReusePolicy: WorkflowIdReusePolicy.ALLOW_DUPLICATE,
        staticSummary: this.#look.summary(question),
      });
      return handle.firstExecutionRunId;
    });
  }

  /** Null if there is no result yet. */
  async #resultSoon(id: string, runId: string, deadline: number | null): Promise<Found | null> {
    const patienceMs = deadline === null ? maxPollMs : deadline - Date.now();
    try {
      return await this.#recoveries.asking(
        `read ${id}`,
        id,
        () => this.#recoveries.handle(id, runId).result() as Promise<Found>,
        Math.min(maxPollMs, Math.max(minPollMs, patienceMs)),
      );
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (error.code === 'no-worker') return null;
      throw error.code === 'failed' ? createCheckFailedError(id, error) : error;
    }
  }
}

/** A check has no report, so the error includes the cause and the advice. */
function createCheckFailedError(id: string, failed: ClientError): ClientError {
  const cause = failed.cause instanceof Error ? failed.cause.cause : undefined;
  const type = cause instanceof ApplicationFailure ? cause.type : undefined;
  const why = cause instanceof Error ? cause.message : 'it timed out or was terminated';
  const next = isCode(type) ? entryOf(type).next : 'Try again, or run `rekindle doctor`.';
  return new ClientError('failed', `${id} ended without a result: ${why}. ${next}`, { cause: failed });
}
