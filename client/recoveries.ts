import { setMaxListeners } from 'node:events';
import {
  type Client,
  type WorkflowHandle,
  WorkflowIdConflictPolicy,
  WorkflowIdReusePolicy,
  WorkflowNotFoundError,
} from '@temporalio/client';
import { InternalWorkflowStartOptionsSymbol } from '@temporalio/client/lib/internal.js';
import proto from '@temporalio/proto';
import type { RecoveryInput } from '../contracts/recovery/input.ts';
import { progressQuery, reportMarkdownQuery, reportQuery } from '../contracts/recovery/messages.ts';
import type { Progress } from '../contracts/recovery/progress.ts';
import type { Report } from '../contracts/recovery/report.ts';
import type { RecoveryResult } from '../contracts/recovery/result.ts';
import { queueOf } from '../contracts/task-queues.ts';
import { distrusted } from '../contracts/unauthenticated.ts';
import type { StartableScenario } from '../workflows/scenarios.ts';
import { ClientError } from './client-error.ts';
import {
  type BoundFilter,
  type ListedRecovery,
  listedRecovery,
  type StartedRecovery,
  visibilityQuery,
} from './listed-recovery.ts';
import { startOptions } from './start-options.ts';
import { type TemporalPlace, translateClientError, unknownRun, unreachable } from './translate.ts';
import { withWaits } from './waited-for.ts';

const { TaskQueueType } = proto.temporal.api.enums.v1;

/** How long Temporal itself may take to say that it is there, milliseconds. */
const temporalLimitMs = 3_000;

/** A worker asks again at least once a minute; Temporal remembers it for five. */
const pollSeconds = 100;

/** Recoveries as Temporal keeps them: start and look at. Every method throws ClientError or RekindleError for what can be foreseen. */
export class Recoveries {
  readonly #client: Client;
  readonly #place: TemporalPlace;
  readonly #answerLimitMs: number;

  /** `answerLimitMs`: how long a worker may take to answer a question. */
  constructor(client: Client, place: TemporalPlace, answerLimitMs = 10_000) {
    this.#client = client;
    this.#place = place;
    this.#answerLimitMs = answerLimitMs;
  }

  /**
   * Starts a checked input. A finished recovery of the target may be repeated; a running one is never joined or replaced. A start that is
   * repeated under the same `requestId` is answered with the run that it started before, as long as that is the target's last.
   */
  async start(scenario: StartableScenario, input: RecoveryInput, requestId?: string): Promise<StartedRecovery> {
    const workflowId = scenario.workflowId(input);
    return this.#translating(`start ${workflowId}`, workflowId, async () => {
      const handle = await this.#client.workflow.start(scenario.workflowType, {
        ...startOptions(scenario, input),
        workflowId,
        taskQueue: queueOf(this.#place, input.cluster),
        args: [input],
        workflowIdConflictPolicy: WorkflowIdConflictPolicy.FAIL,
        workflowIdReusePolicy: WorkflowIdReusePolicy.ALLOW_DUPLICATE,
        ...(requestId !== undefined && { [InternalWorkflowStartOptionsSymbol]: { requestId } }),
      });
      return { workflowId, runId: handle.firstExecutionRunId };
    });
  }

  /** Running ones first, then the last that ended. */
  list({ limit, ...filter }: BoundFilter): Promise<ListedRecovery[]> {
    return this.#translating('list recoveries', null, async () => {
      const found: ListedRecovery[] = [];
      const query = visibilityQuery(filter);
      for await (const info of this.#client.workflow.list({ query, pageSize: Math.min(limit, 200) })) {
        found.push(listedRecovery(info));
        if (found.length >= limit) break;
      }
      return found;
    });
  }

  /** What Temporal knows by itself; needs no worker. Here and below, without `runId` it is the last recovery of that workflow id. */
  describe(workflowId: string, runId?: string): Promise<ListedRecovery> {
    return this.#translating(`show ${workflowId}`, workflowId, async () =>
      listedRecovery(await (await this.#run(workflowId, runId)).describe()),
    );
  }

  /** What the last recovery of that workflow id is called in messages to it. For calls within `asking`, which bounds and translates them. */
  async recoveryId(workflowId: string): Promise<string> {
    const { raw, runId } = await this.handle(workflowId).describe();
    return raw.workflowExecutionInfo?.firstRunId || runId;
  }

  progress(workflowId: string, runId?: string): Promise<Progress> {
    return this.asking(`show ${workflowId}`, workflowId, async () => {
      const run = await this.#run(workflowId, runId);
      const progress = await run.query(progressQuery);
      // An answer that cannot be trusted is refused by who asked for it.
      return distrusted(progress) === null ? withWaits(this.#client, run, progress) : progress;
    });
  }

  report(workflowId: string, runId?: string): Promise<Report> {
    return this.asking(`report ${workflowId}`, workflowId, async () =>
      (await this.#run(workflowId, runId)).query(reportQuery),
    );
  }

  reportMarkdown(workflowId: string, runId?: string): Promise<string> {
    return this.asking(`report ${workflowId}`, workflowId, async () =>
      (await this.#run(workflowId, runId)).query(reportMarkdownQuery),
    );
  }

  /**
   * Waits for the end, through continue-as-new. Throws `failed` when the run broke, `unreachable` when Temporal went away. `signal` ends the
   * wait with an error; closing the connection does not, and Temporal holds each of its polls open for twenty seconds.
   */
  result(
    workflowId: string,
    runId?: string,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<RecoveryResult> {
    // The SDK adds a listener for each poll and removes none.
    setMaxListeners(0, signal);
    const wait = () => this.handle(workflowId, runId).result() as Promise<RecoveryResult>;
    return this.#translating(`wait for ${workflowId}`, workflowId, () => this.#client.withAbortSignal(signal, wait));
  }

  handle(workflowId: string, runId?: string): WorkflowHandle {
    return this.#client.workflow.getHandle(workflowId, runId);
  }

  /** A call that a worker must answer: within the limit, or it throws `no-worker`; `unreachable` when Temporal itself does not answer. */
  async asking<T>(
    doing: string,
    workflowId: string,
    call: () => Promise<T>,
    limitMs: number = this.#answerLimitMs,
  ): Promise<T> {
    const limit = Date.now() + limitMs;
    try {
      return await this.#translating(doing, workflowId, () => this.#client.withDeadline(limit, call));
    } catch (error) {
      // Our own limit looks the same in both cases, since the SDK goes on trying while Temporal does not answer.
      if (!(error instanceof ClientError && error.code === 'no-worker') || (await this.temporalAnswers())) throw error;
      throw unreachable({ doing, workflowId, place: this.#place }, 'no answer in time', { cause: error });
    }
  }

  /** A recovery that began as that run may have gone on as another: then that one answers. Throws `unknown-run`. */
  async #run(workflowId: string, runId: string | undefined): Promise<WorkflowHandle> {
    if (runId === undefined) return this.handle(workflowId);
    const last = await this.handle(workflowId).describe();
    if (last.raw.workflowExecutionInfo?.firstRunId === runId) return this.handle(workflowId, last.runId);
    const asked = this.handle(workflowId, runId);
    await asked.describe().catch((error: unknown) => {
      throw error instanceof WorkflowNotFoundError ? unknownRun(workflowId, runId, error) : error;
    });
    return asked;
  }

  /** How many workers have asked for work in the last minutes. */
  async workers(taskQueue: string): Promise<number> {
    const { namespace } = this.#place;
    const request = {
      namespace,
      taskQueue: { name: taskQueue },
      taskQueueType: TaskQueueType.TASK_QUEUE_TYPE_WORKFLOW,
    };
    const { pollers } = await this.#translating('count the workers', null, () =>
      this.#client.withDeadline(Date.now() + temporalLimitMs, () =>
        this.#client.workflowService.describeTaskQueue(request),
      ),
    );
    const recent = Date.now() / 1000 - pollSeconds;
    return pollers.filter(({ lastAccessTime }) => Number(lastAccessTime?.seconds ?? 0) > recent).length;
  }

  /** Whether Temporal itself is there, with a worker or without. */
  async temporalAnswers(): Promise<boolean> {
    try {
      await this.#client.withDeadline(Date.now() + temporalLimitMs, () =>
        this.#client.workflowService.getSystemInfo({}),
      );
      return true;
    } catch {
      return false;
    }
  }

  async #translating<T>(doing: string, workflowId: string | null, call: () => Promise<T>): Promise<T> {
    try {
      const answer = await call();
      const because = distrusted(answer);
      if (because === null) return answer;
      // Somebody else's worker could show a harmless plan in place of the one that is approved.
      const message =
        `could not ${doing}: the answer cannot be trusted, ${because}. Run every worker with the codec keys of this command, and ` +
        'find out who else may work for the Temporal namespace.';
      throw new ClientError('unreadable', message);
    } catch (error) {
      throw translateClientError(error, { doing, workflowId, place: this.#place });
    }
  }
}
