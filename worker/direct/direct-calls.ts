/**
 * Runs the reads of a planner inside its activity, each with the retries, time limits and errors that it would have in a workflow. They share the attempt
 * fence of the outer activity.
 */

import { setMaxListeners } from 'node:events';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { asyncLocalStorage, Context, type Info } from '@temporalio/activity';
import { type ActivityOptions, ApplicationFailure, CancelledFailure, TimeoutFailure } from '@temporalio/common';
import { composeInterceptors } from '@temporalio/common/lib/interceptors.js';
import { msToNumber } from '@temporalio/common/lib/time.js';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { getAwsCluster, withAwsCluster } from '../../activities/aws/core/cluster-scope.ts';
import { getAttemptStart, latestDetail, reportDetail } from '../../activities/runtime/activity-runtime.ts';
import { throwIfAttemptRefused } from '../../activities/runtime/attempt-fence.ts';
import type { HeartbeatDetail } from '../../contracts/recovery/progress.ts';
import { ownValue } from '../../lib/objects.ts';
import type { DirectRuntime } from '../../workflows/engine/direct-calls.ts';
import type { Activities } from '../activity-inputs.ts';
import { failureInterceptor } from '../interceptors/failure.ts';

interface Attempt {
  readonly limitMs: number;
  readonly lastError: string | undefined;
}

export class DirectCalls {
  readonly #activities: Activities;
  readonly #interceptors: readonly ActivityInterceptorsFactory[];
  readonly #outer = Context.current();
  readonly #closed = new AbortController();
  #count = 0;
  /** The planner's own last line. */
  #status = '';

  /** Create it inside the outer activity. `interceptors` see each call as an activity with the ID `OUTER/N`. */
  constructor(activities: Activities, interceptors: readonly ActivityInterceptorsFactory[]) {
    this.#activities = activities;
    this.#interceptors = [failureInterceptor, ...interceptors];
    setMaxListeners(0, this.#closed.signal);
    this.#outer.cancelled.catch((error: unknown) => this.#closed.abort(error));
  }

  getRuntime(): DirectRuntime {
    return {
      read: (name, args, options) => this.#call(name, args, options),
      sleep: (milliseconds) => this.#sleep(milliseconds),
    };
  }

  async #call(name: string, args: readonly unknown[], options: ActivityOptions): Promise<unknown> {
    const { initialInterval = 1000, backoffCoefficient = 2, maximumInterval, maximumAttempts } = options.retry ?? {};
    this.#count += 1;
    const info = {
      ...this.#outer.info,
      activityType: name,
      activityId: `${this.#outer.info.activityId}/${this.#count}`,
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
      throwIfAttemptRefused();
      try {
        const limitMs = Math.min(info.startToCloseTimeoutMs, deadline - Date.now());
        const own = { ...info, attempt, currentAttemptScheduledTimestampMs: Date.now() };
        const result = await this.#attempt(own, args, { limitMs, lastError: lastFailure?.message });
        // Otherwise the error stays visible until the planner reports again.
        if (attempt > 1) this.report(this.#status);
        return result;
      } catch (error) {
        if (error instanceof ApplicationFailure && !error.nonRetryable) lastFailure = error;
        else if (!(error instanceof TimeoutFailure)) throw error;
        const growingMs = msToNumber(initialInterval) * backoffCoefficient ** (attempt - 1);
        const pauseMs = Math.min(growingMs, msToNumber(maximumInterval ?? Infinity));
        if (attempt === maximumAttempts || Date.now() + pauseMs >= deadline) throw lastFailure ?? error;
        throwIfAttemptRefused();
        this.report({ activity: name, attempt: attempt + 1, lastError: error.message });
        await this.#sleep(pauseMs);
      }
    }
  }

  async #sleep(milliseconds: number): Promise<void> {
    const { signal } = this.#closed;
    await sleep(milliseconds, undefined, { signal }).catch(() => signal.throwIfAborted());
  }

  /** Shows a line to operators, in the heartbeat of the outer activity. */
  report(detail: HeartbeatDetail): void {
    if (typeof detail === 'string') this.#status = detail;
    if (!this.#closed.signal.aborted) asyncLocalStorage.run(this.#outer, () => reportDetail(detail));
  }

  /** Cancels the calls whose results are no longer needed. */
  close(): void {
    this.#closed.abort(new CancelledFailure('the activity has ended'));
  }

  async #attempt(info: Info, args: readonly unknown[], { limitMs, lastError }: Attempt): Promise<unknown> {
    const ended = new AbortController();
    const abort = (): void => ended.abort(this.#closed.signal.reason ?? new CancelledFailure('the call timed out'));
    const context = this.#createContext(info, ended.signal, lastError);
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_resolve, reject) => {
      timer = setTimeout(() => {
        reject(new TimeoutFailure(`${info.activityType} timed out`, latestDetail(context), 'START_TO_CLOSE'));
        abort();
      }, limitMs);
    });
    this.#closed.signal.addEventListener('abort', abort);
    const result = asyncLocalStorage.run(context, () => this.#execute(context, args));
    try {
      return await Promise.race([timeout, result]);
    } finally {
      clearTimeout(timer);
      this.#closed.signal.removeEventListener('abort', abort);
    }
  }

  #createContext(info: Info, signal: AbortSignal, lastError: string | undefined): Context {
    const cancelled = new Promise<never>((_resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason));
    });
    cancelled.catch(() => {});
    const { client, log, metricMeter } = this.#outer;
    const report = (detail: string): void =>
      this.report({ activity: info.activityType, attempt: info.attempt, detail, lastError });
    return new Context(info, cancelled, signal, report, client, log, metricMeter, {});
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
