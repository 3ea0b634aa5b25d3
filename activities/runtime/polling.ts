import { stillSeconds, type Wait, type WaitName, waits } from '../../contracts/waits.ts';
import type { Code } from '../../errors/codes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { duration } from '../../lib/text.ts';
import { type ActivityRuntime, getWaitDeadline } from './activity-runtime.ts';

/** Why a wait cannot succeed, and what to do. */
export interface Stuck {
  readonly cause: string;
  readonly next: string;
  /** Default: that of the wait. */
  readonly code?: Code;
}

/** The three answers of a poll: done, progressing, or stuck. */
export type PollResult<T> = { readonly done: T } | Progressing | { readonly stuck: Stuck };

interface Progressing {
  /** The status line. One that the wait has not shown before is progress. */
  readonly missing: string;
  /** Other evidence shows progress, such as a grace period that has not ended. */
  readonly isWorking?: boolean;
  /** The next poll follows at once. */
  readonly hasChanged?: boolean;
  /** Ends the pause early. It need never resolve. Not called while many waits share their reads. */
  waitForChange?(): Promise<void>;
}

export interface PollIntervals {
  readonly firstMs: number;
  readonly longestMs: number;
  /** Pause at least this multiple of the last poll's duration, to limit the load on large clusters. */
  readonly perLook: number;
}

const defaultIntervals: PollIntervals = { firstMs: 200, longestMs: 1_000, perLook: 4 };
/** For a loop that changes one object and reads it again. The API server and its controllers react within milliseconds. */
export const eagerIntervals: PollIntervals = { firstMs: 20, longestMs: 1_000, perLook: 0 };
const maxLoadPauseMs = 5_000;

/** From this many waits in one worker on, all poll on the same ticks, so that they share their reads (`lib/shared-reads.ts`). */
const crowd = { size: 10, tickMs: 500 } as const;

let sleepingPolls = 0;

/**
 * Polls until done, at least once, and reports what is missing. Throws as soon as the wait is stuck, and otherwise after `limitSeconds`
 * since `began` or just before Temporal's timeout. Outages and throttling count as not done.
 */
export async function poll<T>(
  pace: ActivityRuntime,
  limitSeconds: number,
  name: WaitName,
  look: () => Promise<PollResult<T>>,
  began = pace.now(),
  { firstMs, longestMs, perLook }: PollIntervals = defaultIntervals,
): Promise<T> {
  const deadline = getWaitDeadline(pace, began, limitSeconds);
  const wait: Wait = waits[name];
  const progress = new ProgressWatch(wait, pace.now());
  let pause = firstMs;
  for (;;) {
    const asked = pace.now();
    const seen = await tolerateOutage(look);
    const rest = Math.min(maxLoadPauseMs, (pace.now() - asked) * perLook);
    if ('done' in seen) return seen.done;
    if ('stuck' in seen) throw createStuckError(wait, seen.stuck);
    const stuck = progress.findStuck(seen, pace.now());
    if (stuck !== null) throw createStuckError(wait, stuck);
    if (pace.now() >= deadline)
      throw new RekindleError(wait.code, `${seen.missing} (waited ${duration((pace.now() - began) / 1000)})`);
    pace.report(seen.missing);
    const isCrowded = perLook > 0 && sleepingPolls >= crowd.size;
    // The duration of a poll in a crowd is mostly its wait for shared reads, which have their own pauses.
    const ownMs = seen.hasChanged ? eagerIntervals.firstMs : Math.max(pause, isCrowded ? 0 : rest);
    const toTickMs = isCrowded ? crowd.tickMs - ((pace.now() + ownMs) % crowd.tickMs) : 0;
    sleepingPolls += 1;
    try {
      const slept = pace.sleep(Math.min(ownMs + toTickMs, Math.max(0, deadline - pace.now())));
      await (seen.waitForChange && !isCrowded ? Promise.race([slept, seen.waitForChange()]) : slept);
    } finally {
      sleepingPolls -= 1;
    }
    pause = Math.min(longestMs, pause * 1.4);
  }
}

function createStuckError(wait: Wait, { cause, next, code = wait.code }: Stuck): RekindleError {
  return new RekindleError(code, cause, { advice: next, isStuck: true });
}

interface Outage extends Progressing {
  readonly isOutage?: true;
}

/** Notices a status that no longer changes, and an API that stays unreachable. A status that returns, as in a crash loop, is no progress. */
class ProgressWatch {
  readonly #wait: Wait;
  readonly #statuses = new Set<string>();
  #progressAt: number;
  #outageAt: number | null = null;

  constructor(wait: Wait, now: number) {
    this.#wait = wait;
    this.#progressAt = now;
  }

  findStuck({ missing, isWorking, isOutage }: Outage, now: number): Stuck | null {
    const { whenStill, reportsOutage } = this.#wait;
    const hasLasted = (since: number): boolean => now - since >= stillSeconds * 1000;
    this.#outageAt = isOutage ? (this.#outageAt ?? now) : null;
    if (reportsOutage && this.#outageAt !== null && hasLasted(this.#outageAt)) return describeOutage(missing);
    if (whenStill === undefined) return null;
    if (isOutage || isWorking || !this.#statuses.has(missing)) this.#progressAt = now;
    this.#statuses.add(missing);
    if (!hasLasted(this.#progressAt)) return null;
    return { cause: `${missing} (no progress for ${duration(stillSeconds)})`, next: whenStill };
  }
}

/**
 * The failed attempts that show a lasting outage, and not a short one late in a long wait. Retries are at most 10 s apart, and each
 * request to Velero waits for 20 s.
 */
const attemptsOfOutage: Readonly<Partial<Record<Code, number>>> = { unavailable: 10, 'velero-silent': 3 };

/** For an error that Temporal would retry without telling anyone. Other errors are returned as they are. */
export function markLastingOutage(error: unknown, pace: ActivityRuntime): unknown {
  if (!(error instanceof RekindleError) || error.isStuck) return error;
  const hasFailedOften = (pace.attempt?.() ?? 1) >= (attemptsOfOutage[error.code] ?? Infinity);
  if (!hasFailedOften || pace.now() - pace.began() < stillSeconds * 1000) return error;
  if (error.code === 'unavailable') return createStuckError(error, describeOutage(error.message));
  const cause = `Velero has not responded for ${duration(stillSeconds)}: ${error.message}`;
  return createStuckError(error, { cause, next: "Check Velero's Deployment and its log, and start its server again." });
}

function describeOutage(message: string): Stuck {
  return {
    code: 'unavailable',
    cause: `${message} (unreachable for ${duration(stillSeconds)})`,
    next: 'Restore the API that the message names, or the network path to it.',
  };
}

async function tolerateOutage<T>(look: () => Promise<PollResult<T>>): Promise<PollResult<T> | Outage> {
  try {
    return await look();
  } catch (error) {
    if (error instanceof RekindleError && (error.code === 'unavailable' || error.code === 'throttled')) {
      return { missing: error.message, ...(error.code === 'unavailable' ? { isOutage: true } : { isWorking: true }) };
    }
    throw error;
  }
}
