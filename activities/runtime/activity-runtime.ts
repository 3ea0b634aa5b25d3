import { AsyncLocalStorage } from 'node:async_hooks';
import { setMaxListeners } from 'node:events';
import { Context } from '@temporalio/activity';

const latest = new WeakMap<Context, string>();
/** Activities for which a timer sends the heartbeats. */
const timed = new WeakSet<Context>();

/**
 * One line on what the running activity does or waits for; shown to operators with its heartbeats. Never a secret. The first line is sent
 * at once, and later ones with the next heartbeat. Use this and not `Context.heartbeat`, whose details the next heartbeat replaces.
 */
export function reportDetail(detail: string): void {
  const context = Context.current();
  const canWait = timed.has(context) && latest.has(context);
  latest.set(context, detail);
  if (!canWait) context.heartbeat(detail);
}

/** What the activity reported last; undefined before its first report. */
export function latestDetail(context: Context): string | undefined {
  return latest.get(context);
}

/** Sends a heartbeat with the latest detail at every interval. Returns the function that stops them. */
export function startHeartbeats(context: Context, intervalMs: number): () => void {
  timed.add(context);
  const timer = setInterval(() => context.heartbeat(latestDetail(context)), intervalMs);
  return () => clearInterval(timer);
}

/** What a waiting activity needs of its surroundings; a test gives one whose time it moves itself. */
export interface ActivityRuntime {
  /** Milliseconds since the epoch. */
  now(): number;
  /**
   * When the activity began, milliseconds since the epoch: its first attempt, as nearly as Temporal reports it; of a first attempt, when it
   * was first asked. A limit that counts from here is the same however often the worker dies meanwhile.
   */
  began(): number;
  /**
   * The last moment at which the activity can still report the state itself: soon after it Temporal ends the attempt, and gives no
   * reason. Milliseconds since the epoch; absent: never.
   */
  ends?(): number;
  /** Rejects when the activity is cancelled, so that a loop of waits ends there. */
  sleep(milliseconds: number): Promise<void>;
  /** Aborted on cancellation; for requests that may be given up at any time. */
  signal(): AbortSignal;
  /** One line on what is waited for; shown to operators with the heartbeats. Never a secret. */
  report(detail: string): void;
}

/** When each attempt was first heard of here, by this machine's clock: that of Temporal's server may differ. */
const starts = new WeakMap<Context, number>();

/** Time for the last word to reach Temporal, milliseconds. */
const lastWordMs = 2_000;

/** Called by the worker as an attempt begins. */
export function startOf(context: Context): number {
  const start = starts.get(context) ?? Date.now();
  starts.set(context, start);
  return start;
}

/** When a wait that began then gives up by itself: at its own limit, and in any case before Temporal ends it. */
export function endOfWait(pace: ActivityRuntime, began: number, limitSeconds: number): number {
  return Math.min(began + limitSeconds * 1000, pace.ends?.() ?? Number.POSITIVE_INFINITY);
}

/** The pace of the activity that is running. */
export const activityRuntime: ActivityRuntime = {
  now: () => Date.now(),
  began: () => {
    const context = Context.current();
    const { attempt, scheduledTimestampMs } = context.info;
    // A first attempt may have waited long for a worker: that is no part of any limit.
    return attempt > 1 ? scheduledTimestampMs : startOf(context);
  },
  ends: () => {
    const context = Context.current();
    const { info } = context;
    const earlier = info.currentAttemptScheduledTimestampMs - info.scheduledTimestampMs;
    const inAll =
      info.scheduleToCloseTimeoutMs > 0 ? info.scheduleToCloseTimeoutMs - earlier : Number.POSITIVE_INFINITY;
    const inOne = info.startToCloseTimeoutMs > 0 ? info.startToCloseTimeoutMs : Number.POSITIVE_INFINITY;
    return startOf(context) + Math.min(inAll, inOne) - lastWordMs;
  },
  sleep: (milliseconds) => Context.current().sleep(milliseconds),
  signal: () => {
    const { cancellationSignal } = Context.current();
    // An activity puts more than ten requests side by side, each of which listens: that is no leak to warn of.
    setMaxListeners(0, cancellationSignal);
    return cancellationSignal;
  },
  report: reportDetail,
};

/** Names and attributes leave the process unencrypted: never a body, a query or the text of an error. */
export type InSpan = <T>(
  name: string,
  attributes: Readonly<Record<string, string>>,
  call: () => Promise<T>,
) => Promise<T>;

/** Set around each activity while traces are on (`worker/traces/`). */
export const activitySpans = new AsyncLocalStorage<InSpan>();

/** Makes a call to another system, as a span of the running activity where that is traced. */
export const inSpan: InSpan = (name, attributes, call) => activitySpans.getStore()?.(name, attributes, call) ?? call();
