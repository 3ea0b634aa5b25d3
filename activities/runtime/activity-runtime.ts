/**
 * Infrastructure that every activity uses. This folder provides heartbeats, time, polling, input validation and the
 * fence against stale attempts.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { setMaxListeners } from 'node:events';
import { Context } from '@temporalio/activity';
import type { HeartbeatDetail } from '../../contracts/recovery/progress.ts';
import { throwIfAttemptRefused } from './attempt-fence.ts';

const latest = new WeakMap<Context, HeartbeatDetail>();
/** Activities for which a timer sends the heartbeats. */
const timed = new WeakSet<Context>();

/**
 * Reports one line of progress to operators; never include a secret. The first line is sent at once, later ones with
 * the next heartbeat. Use this instead of `Context.heartbeat`, whose details the next heartbeat overwrites.
 */
export function reportDetail(detail: HeartbeatDetail): void {
  const context = Context.current();
  const canWait = timed.has(context) && latest.has(context);
  latest.set(context, detail);
  if (!canWait) context.heartbeat(detail);
}

/** What the activity reported last; undefined before its first report. */
export function latestDetail(context: Context): HeartbeatDetail | undefined {
  return latest.get(context);
}

/** Sends a heartbeat with the latest detail at every interval. Returns the function that stops them. */
export function startHeartbeats(context: Context, intervalMs: number): () => void {
  timed.add(context);
  const timer = setInterval(() => context.heartbeat(latestDetail(context)), intervalMs);
  return () => clearInterval(timer);
}

/** Time, cancellation and progress for an activity. Tests supply one with a fake clock. */
export interface ActivityRuntime {
  /** Milliseconds since the epoch. */
  now(): number;
  /**
   * When the first attempt began, in epoch milliseconds. A timeout counted from here is unaffected by worker crashes.
   */
  began(): number;
  /**
   * The last moment to report a result before Temporal times out the attempt without a reason, in epoch milliseconds.
   * Absent: no limit.
   */
  ends?(): number;
  /** Counts from 1. Absent: the first attempt. */
  attempt?(): number;
  /** Rejects on cancellation, and once the fence has refused a change of this attempt. */
  sleep(milliseconds: number): Promise<void>;
  /** Aborted on cancellation. Pass it to reads. */
  signal(): AbortSignal;
  /** Whether the workflow has cancelled the activity. A worker's shutdown or a timeout aborts the signal too. */
  isCancelRequested?(): boolean;
  /** See `reportDetail`. */
  report(detail: string): void;
}

/** Attempt start times by the local clock, which may differ from Temporal's. */
const starts = new WeakMap<Context, number>();

/** Time for the result to reach Temporal. */
const resultMarginMs = 2_000;

/** Called by the worker as an attempt begins. */
export function getAttemptStart(context: Context): number {
  const start = starts.get(context) ?? Date.now();
  starts.set(context, start);
  return start;
}

/** The deadline of a wait: its own timeout, or just before Temporal's. */
export function getWaitDeadline(pace: ActivityRuntime, began: number, limitSeconds: number): number {
  return Math.min(began + limitSeconds * 1000, pace.ends?.() ?? Number.POSITIVE_INFINITY);
}

/** The runtime of the current activity. */
export const activityRuntime: ActivityRuntime = {
  now: () => Date.now(),
  began: () => {
    const context = Context.current();
    const { attempt, scheduledTimestampMs } = context.info;
    // Time that the first attempt spent waiting for a worker does not count.
    return attempt > 1 ? scheduledTimestampMs : getAttemptStart(context);
  },
  ends: () => {
    const context = Context.current();
    const { info } = context;
    const earlier = info.currentAttemptScheduledTimestampMs - info.scheduledTimestampMs;
    const inAll =
      info.scheduleToCloseTimeoutMs > 0 ? info.scheduleToCloseTimeoutMs - earlier : Number.POSITIVE_INFINITY;
    const inOne = info.startToCloseTimeoutMs > 0 ? info.startToCloseTimeoutMs : Number.POSITIVE_INFINITY;
    return getAttemptStart(context) + Math.min(inAll, inOne) - resultMarginMs;
  },
  attempt: () => Context.current().info.attempt,
  sleep: async (milliseconds) => {
    // A loop that tolerates errors would repeat the refused change until its deadline, which the next attempt inherits.
    throwIfAttemptRefused();
    await Context.current().sleep(milliseconds);
  },
  signal: () => {
    const { cancellationSignal } = Context.current();
    // More than ten concurrent requests may listen to the signal, which is not a leak.
    setMaxListeners(0, cancellationSignal);
    return cancellationSignal;
  },
  isCancelRequested: () => Context.current().cancellationDetails?.cancelRequested === true,
  report: reportDetail,
};

/** Span names and attributes are exported unencrypted. Never include a body, query or error message. */
export type InSpan = <T>(
  name: string,
  attributes: Readonly<Record<string, string>>,
  call: () => Promise<T>,
) => Promise<T>;

/** Set for each activity while tracing is enabled. */
export const activitySpans = new AsyncLocalStorage<InSpan>();

/** Runs an external call in a child span if the activity is traced. */
export const inSpan: InSpan = (name, attributes, call) => activitySpans.getStore()?.(name, attributes, call) ?? call();
