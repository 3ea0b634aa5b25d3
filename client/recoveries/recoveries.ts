/** Starts, reads and controls recoveries in Temporal. The CLI, the library and the HTTP server all use this folder. */

import { setMaxListeners } from 'node:events';
import {
  type Client,
  type WorkflowExecutionDescription,
  type WorkflowExecutionInfo,
  type WorkflowHandle,
  WorkflowIdConflictPolicy,
  WorkflowIdReusePolicy,
  WorkflowNotFoundError,
} from '@temporalio/client';
import { InternalWorkflowStartOptionsSymbol } from '@temporalio/client/lib/internal.js';
import { resolveHeartbeat } from '../../contracts/heartbeat.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { progressQuery, reportMarkdownQuery, reportQuery } from '../../contracts/recovery/messages.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { isCodecCause } from '../../contracts/recovery/unreadable.ts';
import { queueOf } from '../../contracts/task-queues.ts';
import { findAuthenticityProblem } from '../../contracts/unauthenticated.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { describeWorkflow, listWorkflows } from '../../temporal/codec/tolerant-client.ts';
import { RunChecker } from '../../temporal/run-checker.ts';
import { type CheckOptions, checkRun, countWorkers, listLastEvents, type RunCheck } from '../../temporal/run-checks.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import { type RecordedReport, readRecordedReport } from '../reports/recorded-report.ts';
import { ClientError, createUnreadableError, isUnreadable } from './client-error.ts';
import {
  isRecovery,
  type ListedRecovery,
  type ScopedFilter,
  type StartedRecovery,
  toListedRecovery,
  visibilityQuery,
} from './listed-recovery.ts';
import { withWaits } from './pending-waits.ts';
import { readLastStep } from './recorded-activities.ts';
import { startOptions } from './start-options.ts';
import { describeTermination, type TerminationRecord, terminateRun } from './termination-record.ts';
import { isQueryImpossible, type TemporalTarget, translateClientError, unknownRun, unreachable } from './translate.ts';

/** Timeout of the probe that tests whether Temporal is reachable. */
const temporalLimitMs = 3_000;

/** The time and the number of running recoveries that one list may spend on replay checks. Later lists check the rest. */
const listCheck = { budgetMs: 3_000, maxRuns: 100 } as const;

const afterTermination = 'Termination rolls nothing back: see "Terminate a run" in docs/cli.md.';

/** Starts and reads recoveries. Expected failures throw ClientError or RekindleError. */
export class Recoveries {
  readonly #client: Client;
  readonly #place: TemporalTarget;
  readonly #answerLimitMs: number;
  readonly #checker: RunChecker;

  /** `answerLimitMs` is the timeout for a worker's reply. */
  constructor(client: Client, place: TemporalTarget, answerLimitMs = 10_000) {
    this.#client = client;
    this.#place = place;
    this.#answerLimitMs = answerLimitMs;
    this.#checker = new RunChecker(client);
  }

  /**
   * Starts a validated input. A running recovery of the same target is never joined or replaced. A retry with the same
   * `requestId` returns the run that it started, as long as that is the target's latest.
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

  /** Running recoveries first, then the most recently ended. An unreadable run is listed with `unreadable`. */
  async list({ limit, checkReplay = true, ...filter }: ScopedFilter): Promise<ListedRecovery[]> {
    const found = await this.listExecutions(visibilityQuery(filter), limit);
    const running = found.filter(({ status }) => status.name === 'RUNNING');
    if (checkReplay) await this.#checker.refresh(running, listCheck.budgetMs, listCheck.maxRuns);
    return found.map((info) => {
      const listed = toListedRecovery(info);
      const check = this.#checker.resultOf(info.runId);
      return listed.status === 'running' && check.state === 'unreadable'
        ? { unreadable: check.unreadable, ...listed }
        : listed;
    });
  }

  /** The workflows that match a visibility query. Asks no worker. A memo field that cannot be decrypted is a placeholder. */
  listExecutions(query: string, limit: number): Promise<WorkflowExecutionInfo[]> {
    return this.#translating('list recoveries', null, () => listWorkflows(this.#client, query, limit));
  }

  /** Needs no worker, so `unreadable` covers decryption only. Here and below, `runId` defaults to the latest run. */
  async describe(workflowId: string, runId?: string): Promise<ListedRecovery> {
    return toListedRecovery(await this.describeExecution(workflowId, runId));
  }

  /** Like `describe`, with everything that Temporal returns. */
  describeExecution(workflowId: string, runId?: string): Promise<WorkflowExecutionDescription> {
    return this.#translating(`show ${workflowId}`, workflowId, async () =>
      describeWorkflow(
        this.#client,
        workflowId,
        runId === undefined ? undefined : await this.#currentRunId(workflowId, runId),
      ),
    );
  }

  /** Whether workers can process the latest run. Does not wait if no worker polls its task queue. */
  async check(workflowId: string, options: Partial<CheckOptions> = {}): Promise<RunCheck> {
    const { runId, taskQueue } = await this.describeExecution(workflowId);
    const waitMs = (await this.workers(taskQueue)) === 0 ? 0 : (options.waitMs ?? this.#answerLimitMs);
    return this.#translating(`check ${workflowId}`, workflowId, () =>
      checkRun(this.#client, { workflowId, runId }, { ...options, waitMs }),
    );
  }

  /** The first run id of the latest recovery. Call it inside `asking`, which adds the timeout and translates errors. */
  async recoveryId(workflowId: string): Promise<string> {
    const { raw, runId } = await describeWorkflow(this.#client, workflowId);
    return raw.workflowExecutionInfo?.firstRunId || runId;
  }

  progress(workflowId: string, runId?: string): Promise<Progress> {
    return this.#query(`show ${workflowId}`, workflowId, runId, async (run) => {
      const progress = await run.query(progressQuery);
      // `#translating` rejects an unauthenticated answer.
      return findAuthenticityProblem(progress) === null ? withWaits(this.#client, run, progress) : progress;
    });
  }

  /** For display while no worker answers. Null if it cannot be read. */
  readLastStep(workflowId: string, runId?: string): Promise<string | null> {
    const read = (): Promise<string | null> => readLastStep(this.#client, workflowId, runId);
    return this.#client.withDeadline(Date.now() + this.#answerLimitMs, read).catch(() => null);
  }

  async report(workflowId: string, runId?: string): Promise<Report> {
    const recorded = await this.recordedReport(workflowId, runId);
    return (
      recorded?.report ??
      this.#query(`get the report of ${workflowId}`, workflowId, runId, (run) => run.query(reportQuery))
    );
  }

  async reportMarkdown(workflowId: string, runId?: string): Promise<string> {
    const recorded = await this.recordedReport(workflowId, runId);
    return (
      recorded?.markdown ??
      this.#query(`get the report of ${workflowId}`, workflowId, runId, (run) => run.query(reportMarkdownQuery))
    );
  }

  /** The final report in the history of a closed run; null while it runs, or if it never saved one. Needs no worker. */
  recordedReport(workflowId: string, runId?: string): Promise<RecordedReport | null> {
    const read = async (): Promise<RecordedReport | null> => {
      const run = await this.describe(workflowId, runId);
      return run.status === 'running' ? null : readRecordedReport(this.#client, workflowId, run.runId);
    };
    return this.asking(`get the report of ${workflowId}`, workflowId, read, this.#answerLimitMs, runId);
  }

  /**
   * Waits for the result, following continue-as-new. Throws `failed` or `unreachable`. Abort `signal` to stop waiting:
   * closing the connection does not, and Temporal holds each poll open for twenty seconds.
   */
  async result(
    workflowId: string,
    runId?: string,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<RecoveryResult> {
    // The SDK adds a listener for each poll and removes none.
    setMaxListeners(0, signal);
    const wait = () => this.handle(workflowId, runId).result() as Promise<RecoveryResult>;
    const doing = `wait for ${workflowId}`;
    try {
      return await this.#translating(doing, workflowId, () => this.#client.withAbortSignal(signal, wait));
    } catch (error) {
      throw await this.#explain(error, doing, workflowId, runId);
    }
  }

  /** Ends the run at once, without rollback. */
  terminate({ workflowId, runId }: StartedRecovery, record: TerminationRecord): Promise<void> {
    return this.#translating(`terminate ${workflowId}`, workflowId, () =>
      terminateRun(this.#client, { workflowId, runId }, record),
    );
  }

  /** Whether the history proves that the recovery has done nothing: it is its first run, and no workflow task has completed. */
  async hasNeverRun({ workflowId, runId, raw }: WorkflowExecutionDescription): Promise<boolean> {
    if (raw.workflowExecutionInfo?.firstRunId !== runId) return false;
    const { events, complete } = await this.#translating(`show ${workflowId}`, workflowId, () =>
      listLastEvents(this.#client, { workflowId, runId }),
    );
    return complete && !events.some((event) => event.workflowTaskCompletedEventAttributes);
  }

  isOwnTaskQueue(taskQueue: string): boolean {
    return taskQueue === this.#place.taskQueue || taskQueue.startsWith(`${this.#place.taskQueue}/`);
  }

  handle(workflowId: string, runId?: string): WorkflowHandle {
    return this.#client.workflow.getHandle(workflowId, runId);
  }

  /**
   * Makes a call that needs a worker. Throws `no-worker` after `limitMs`, `unreachable` if Temporal is down, or an
   * `isUnreadable` error if the run is the cause.
   */
  async asking<T>(
    doing: string,
    workflowId: string,
    call: () => Promise<T>,
    limitMs: number = this.#answerLimitMs,
    runId?: string,
  ): Promise<T> {
    const limit = Date.now() + limitMs;
    try {
      return await this.#translating(doing, workflowId, () => this.#client.withDeadline(limit, call));
    } catch (error) {
      // The SDK retries while Temporal is down, so both outages end in the same timeout.
      if (!(error instanceof ClientError && error.code === 'no-worker') || (await this.temporalAnswers())) {
        throw await this.#explain(error, doing, workflowId, runId);
      }
      throw unreachable({ doing, workflowId, place: this.#place }, 'timed out', { cause: error });
    }
  }

  #query<T>(
    doing: string,
    workflowId: string,
    runId: string | undefined,
    query: (run: WorkflowHandle) => Promise<T>,
  ): Promise<T> {
    const call = async () =>
      query(this.handle(workflowId, runId === undefined ? undefined : await this.#currentRunId(workflowId, runId)));
    return this.asking(doing, workflowId, call, this.#answerLimitMs, runId);
  }

  /** Temporal reports a run that does not replay as an unknown query or as a timeout. Returns the true cause, or else `error`. */
  async #explain(error: unknown, doing: string, workflowId: string, runId: string | undefined): Promise<unknown> {
    const ambiguous = error instanceof ClientError && ['no-worker', 'not-a-recovery', 'failed'].includes(error.code);
    if (!ambiguous && !isUnreadable(error)) return error;
    const find = () => this.#findCause(error as ClientError | RekindleError, doing, workflowId, runId);
    return (await this.#client.withDeadline(Date.now() + temporalLimitMs, find).catch(() => null)) ?? error;
  }

  async #findCause(
    error: ClientError | RekindleError,
    doing: string,
    workflowId: string,
    runId: string | undefined,
  ): Promise<Error | null> {
    const run = await this.describe(workflowId, runId);
    const execution = { workflowId, runId: run.runId };
    const options = { cause: error };
    if (error.code === 'failed' || (run.status !== 'running' && isQueryImpossible(error))) {
      // Readiness and backup checks word their own failures.
      if (!isRecovery(run)) return null;
      const ended = run.status === 'terminated' ? await describeTermination(this.#client, execution) : null;
      if (error.code === 'failed') {
        return ended === null
          ? null
          : new ClientError('failed', `${workflowId} failed: it was ${ended}. ${afterTermination}`, options);
      }
      const message = `could not ${doing}: the run was ${ended ?? run.status}. No worker can replay it, so it has no report. ${afterTermination}`;
      return new ClientError('unreadable', message, options);
    }
    const outcome = `could not ${doing}`;
    if (error instanceof RekindleError) {
      const cause = isCodecCause(error.code) ? error.code : 'codec-payload-damaged';
      // Already explained by a nested call.
      return error.advice === undefined ? createUnreadableError(outcome, run, { cause, detail: error.message }) : null;
    }
    if (error.code === 'unreadable') return null;
    const waitMs = error.code === 'not-a-recovery' ? this.#answerLimitMs : 0;
    const check = await checkRun(this.#client, execution, { waitMs });
    if (check.state === 'unreadable') return createUnreadableError(outcome, run, check.unreadable);
    if (error.code === 'no-worker' || !isRecovery(run)) return null;
    const detail = 'the query failed on the worker';
    return createUnreadableError(outcome, run, { cause: 'workflow-task-failed', detail });
  }

  /** If the recovery that began as `runId` continued as new, returns its current run. Throws `unknown-run`. */
  async #currentRunId(workflowId: string, runId: string): Promise<string> {
    const last = await describeWorkflow(this.#client, workflowId);
    if (last.raw.workflowExecutionInfo?.firstRunId === runId) return last.runId;
    await describeWorkflow(this.#client, workflowId, runId).catch((error: unknown) => {
      throw error instanceof WorkflowNotFoundError ? unknownRun(workflowId, runId, error) : error;
    });
    return runId;
  }

  /** How late the activities of a terminated run learn of its end. */
  get heartbeatIntervalMs(): number {
    return resolveHeartbeat(this.#place).intervalMs;
  }

  /** The number of workers that polled the task queue in the last few minutes. */
  workers(taskQueue: string): Promise<number> {
    return this.#translating('count the workers', null, () => countWorkers(this.#client, taskQueue));
  }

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
      const because = findAuthenticityProblem(answer);
      if (because === null) return answer;
      // A rogue worker could show a harmless plan in place of the one being approved.
      const message =
        `could not ${doing}: the response cannot be trusted: ${because}. Give every worker the same codec keys as this command, and ` +
        'check for unknown workers in the Temporal namespace.';
      throw new ClientError('unreadable', message);
    } catch (error) {
      throw translateClientError(error, { doing, workflowId, place: this.#place });
    }
  }
}
