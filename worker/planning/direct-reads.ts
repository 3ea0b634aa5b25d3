/** Runs a planner's reads inside its activity, each with the retries, time limits and errors that it would have as an activity. */
import { setMaxListeners } from 'node:events';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { asyncLocalStorage, Context, type Info } from '@temporalio/activity';
import { type ActivityOptions, ApplicationFailure, CancelledFailure, TimeoutFailure } from '@temporalio/common';
import { composeInterceptors } from '@temporalio/common/lib/interceptors.js';
import { msToNumber } from '@temporalio/common/lib/time.js';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { getAwsCluster, withAwsCluster } from '../../activities/aws/core/cluster-scope.ts';
import { getAttemptStart, latestDetail, reportDetail } from '../../activities/runtime/activity-runtime.ts';
import { ownValue } from '../../lib/objects.ts';
import type { PlannerRuntime } from '../../workflows/engine/reads.ts';
import type { Activities } from '../activity-inputs.ts';
import { attemptFenceInterceptor } from '../interceptors/attempt-fence.ts';
import { failureInterceptor } from '../interceptors/failure.ts';

export class DirectReads implements PlannerRuntime {
  readonly #activities: Activities;
  readonly #interceptors: readonly ActivityInterceptorsFactory[];
  readonly #planner = Context.current();
  readonly #closed = new AbortController();
  #count = 0;

  /** Create it inside the planner's activity. `interceptors` see each read as an activity with the ID `PLANNER/N`. */
  constructor(activities: Activities, interceptors: readonly ActivityInterceptorsFactory[]) {
    this.#activities = activities;
    this.#interceptors = [failureInterceptor, attemptFenceInterceptor, ...interceptors];
    setMaxListeners(0, this.#closed.signal);
    this.#planner.cancelled.catch((error: unknown) => this.#closed.abort(error));
  }

  async read(name: string, args: readonly unknown[], options: ActivityOptions): Promise<unknown> {
    const { initialInterval = 1000, backoffCoefficient = 2, maximumInterval, maximumAttempts } = options.retry ?? {};
    this.#count += 1;
    const info = {
      ...this.#planner.info,
      activityType: name,
      activityId: `${this.#planner.info.activityId}/${this.#count}`,
      scheduledTimestampMs: Date.now(),
      scheduleToCloseTimeoutMs: msToNumber(options.scheduleToCloseTimeout ?? Infinity),
      startToCloseTimeoutMs: msToNumber(options.startToCloseTimeout ?? Infinity),
    };
    const deadline = info.scheduledTimestampMs + info.scheduleToCloseTimeoutMs;
    let lastFailure: ApplicationFailure | undefined;
    for (let attempt = 1; ; attempt += 1) {
      // Reads that need no I/O must not delay the heartbeats.
      await setImmediate();
      this.#closed.signal.throwIfAborted();
      try {
        const limitMs = Math.min(info.startToCloseTimeoutMs, deadline - Date.now());
        return await this.#attempt({ ...info, attempt, currentAttemptScheduledTimestampMs: Date.now() }, args, limitMs);
      } catch (error) {
        if (error instanceof ApplicationFailure && !error.nonRetryable) lastFailure = error;
        else if (!(error instanceof TimeoutFailure)) throw error;
        const growingMs = msToNumber(initialInterval) * backoffCoefficient ** (attempt - 1);
        const pauseMs = Math.min(growingMs, msToNumber(maximumInterval ?? Infinity));
        if (attempt === maximumAttempts || Date.now() + pauseMs >= deadline) throw lastFailure ?? error;
        this.report(`${name} is being retried (attempt ${attempt + 1}, last error: ${error.message})`);
        await this.sleep(pauseMs);
      }
    }
  }

  async sleep(milliseconds: number): Promise<void> {
    const { signal } = this.#closed;
    await sleep(milliseconds, undefined, { signal }).catch(() => signal.throwIfAborted());
  }

  /** Shows a line to operators, in the planner's heartbeat. */
  report(detail: string): void {
    if (!this.#closed.signal.aborted) asyncLocalStorage.run(this.#planner, () => reportDetail(detail));
  }

  /** Cancels the reads that the planner started and no longer needs. */
  close(): void {
    this.#closed.abort(new CancelledFailure('the planner has ended'));
  }

  async #attempt(info: Info, args: readonly unknown[], limitMs: number): Promise<unknown> {
    const ended = new AbortController();
    const abort = (): void => ended.abort(this.#closed.signal.reason ?? new CancelledFailure('the read timed out'));
    const context = this.#createContext(info, ended.signal);
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_resolve, reject) => {
      timer = setTimeout(() => {
        reject(new TimeoutFailure(`${info.activityType} timed out`, latestDetail(context), 'START_TO_CLOSE'));
        abort();
      }, limitMs);
    });
    this.#closed.signal.addEventListener('abort', abort);
    try {
      return await Promise.race([timeout, asyncLocalStorage.run(context, () => this.#execute(context, args))]);
    } finally {
      clearTimeout(timer);
      this.#closed.signal.removeEventListener('abort', abort);
    }
  }

  #createContext(info: Info, signal: AbortSignal): Context {
    const cancelled = new Promise<never>((_resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason));
    });
    cancelled.catch(() => {});
    const { client, log, metricMeter } = this.#planner;
    return new Context(info, cancelled, signal, (detail) => this.report(detail), client, log, metricMeter, {});
  }

  async #execute(context: Context, args: readonly unknown[]): Promise<unknown> {
    const { activityType } = context.info;
    const inbound = this.#interceptors.flatMap((create) => create(context).inbound ?? []);
    const execute = composeInterceptors(inbound, 'execute', async (input) => {
      const activity = ownValue(this.#activities, activityType);
      if (activity === undefined) throw new Error(`the worker has no activity ${activityType}`);
      return activity(...(input.args as never[]));
    });
    const { cluster } = Object(args[0]);
    getAttemptStart(context);
    const awsCluster = typeof cluster === 'string' ? cluster : getAwsCluster();
    return copyJson(await withAwsCluster(awsCluster, () => execute({ args: args.map(copyJson), headers: {} })));
  }
}

/** Recoveries share the results of reads, and schemas distinguish an absent field from an undefined one. */
function copyJson(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}
