import type { Code } from '../../errors/codes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { duration } from '../../lib/text.ts';
import { type ActivityRuntime, getWaitDeadline } from './activity-runtime.ts';

/** The result of one poll: the final value, or what is still missing. After `hasChanged`, the next poll follows at once. */
export type PollResult<T> = { readonly done: T } | { readonly missing: string; readonly hasChanged?: boolean };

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
 * Polls until done, at least once, and reports what is missing. Throws `code` after `limitSeconds` since `began`, or
 * just before Temporal's timeout. Outages and throttling count as not done.
 */
export async function poll<T>(
  pace: ActivityRuntime,
  limitSeconds: number,
  code: Code,
  look: () => Promise<PollResult<T>>,
  began = pace.now(),
  { firstMs, longestMs, perLook }: PollIntervals = defaultIntervals,
): Promise<T> {
  const deadline = getWaitDeadline(pace, began, limitSeconds);
  let pause = firstMs;
  for (;;) {
    const asked = pace.now();
    const seen = await tolerateOutage(look);
    const rest = Math.min(maxLoadPauseMs, (pace.now() - asked) * perLook);
    if ('done' in seen) return seen.done;
    if (pace.now() >= deadline)
      throw new RekindleError(code, `${seen.missing} (waited ${duration((pace.now() - began) / 1000)})`);
    pace.report(seen.missing);
    const ownMs = seen.hasChanged ? eagerIntervals.firstMs : Math.max(pause, rest);
    const isCrowded = perLook > 0 && sleepingPolls >= crowd.size;
    const toTickMs = isCrowded ? crowd.tickMs - ((pace.now() + ownMs) % crowd.tickMs) : 0;
    sleepingPolls += 1;
    try {
      await pace.sleep(Math.min(ownMs + toTickMs, Math.max(0, deadline - pace.now())));
    } finally {
      sleepingPolls -= 1;
    }
    pause = Math.min(longestMs, pause * 1.4);
  }
}

async function tolerateOutage<T>(look: () => Promise<PollResult<T>>): Promise<PollResult<T>> {
  try {
    return await look();
  } catch (error) {
    if (error instanceof RekindleError && (error.code === 'unavailable' || error.code === 'throttled')) {
      return { missing: error.message };
    }
    throw error;
  }
}
