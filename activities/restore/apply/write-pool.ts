import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';

/**
 * The number of concurrent writes. It grows while the API server accepts them and halves on throttling, because the
 * worker's API Priority and Fairness share is unknown and varies.
 */
export interface Concurrency {
  /** Grows by fractions, and is rounded down for use. */
  readonly limit: number;
  /** Slow start: until the first throttled response, the limit grows by one per response. */
  readonly searching: boolean;
  readonly slowedAt: number;
  /** No request is sent before this time, in milliseconds since the epoch. */
  readonly restUntil: number;
}

/** Two small API servers handle this many requests without queueing. */
export const initialConcurrency: Concurrency = {
  limit: 16,
  searching: true,
  slowedAt: Number.NEGATIVE_INFINITY,
  restUntil: 0,
};
const minConcurrency = 2;
/** Measured: a two-core API server is no faster beyond this. */
export const maxConcurrency = 128;
/** Throttled responses within this window halve the limit only once. */
const throttleWindowMs = 1_000;
/** The backoff if the response has no Retry-After. */
const defaultBackoffMs = 1_000;

export function increaseConcurrency(width: Concurrency): Concurrency {
  const { limit, searching } = width;
  return limit >= maxConcurrency
    ? width
    : { ...width, limit: Math.min(maxConcurrency, limit + (searching ? 1 : 1 / limit)) };
}

export function reduceConcurrency(width: Concurrency, now: number, retryAfterSeconds: number | null): Concurrency {
  const asked = retryAfterSeconds === null ? defaultBackoffMs : retryAfterSeconds * 1_000;
  const restUntil = Math.max(width.restUntil, now + asked);
  if (now < width.slowedAt + throttleWindowMs) return { ...width, restUntil };
  return { limit: Math.max(minConcurrency, width.limit / 2), searching: false, slowedAt: now, restUntil };
}

/** Throttling that lasts this long is not a burst. */
const maxThrottledMs = 120_000;

/** Thrown for a call that would start after the activity was cancelled. */
export class PoolStoppedError extends Error {
  override readonly name = 'Stopped';
}

/** Runs one activity's requests with adaptive concurrency. */
export class AdaptiveWritePool {
  readonly #pace: Pick<ActivityRuntime, 'now' | 'sleep' | 'signal'>;
  readonly #waiting: (() => void)[] = [];
  #width: Concurrency = initialConcurrency;
  #running = 0;
  #resting: Promise<void> | null = null;

  constructor(pace: Pick<ActivityRuntime, 'now' | 'sleep' | 'signal'>) {
    this.#pace = pace;
  }

  get stopped(): boolean {
    return this.#pace.signal().aborted;
  }

  /** Retries a throttled request, which the server did not execute. */
  async call<T>(work: () => Promise<T>): Promise<T> {
    const began = this.#pace.now();
    for (;;) {
      await this.#enter();
      try {
        const answer = await work();
        this.#width = increaseConcurrency(this.#width);
        return answer;
      } catch (error) {
        if (!(error instanceof RekindleError && error.code === 'throttled')) throw error;
        const { retryAfterSeconds } = error.details;
        const now = this.#pace.now();
        this.#width = reduceConcurrency(
          this.#width,
          now,
          typeof retryAfterSeconds === 'number' ? retryAfterSeconds : null,
        );
        if (now - began > maxThrottledMs) throw error;
      } finally {
        this.#running -= 1;
        this.#waiting.shift()?.();
      }
    }
  }

  /**
   * Runs `work` for each item, concurrently and in order. Waits for work in flight, and returns whether all items were
   * started. The first failure stops new work and is thrown.
   */
  async each<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<boolean> {
    let next = 0;
    let failed: { readonly error: unknown } | null = null;
    const lane = async () => {
      while (next < items.length && failed === null && !this.stopped) {
        const item = items[next] as T;
        next += 1;
        try {
          await work(item);
        } catch (error) {
          if (error instanceof PoolStoppedError) return;
          failed ??= { error };
        }
      }
    };
    await Promise.all(Array.from({ length: Math.min(maxConcurrency, items.length) }, lane));
    if (failed !== null) throw (failed as { readonly error: unknown }).error;
    return !this.stopped;
  }

  /** Like `each`, but throws on cancellation. */
  async all<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
    if (!(await this.each(items, work))) this.#pace.signal().throwIfAborted();
  }

  /** One backoff timer shared by all callers. Cancellation ends it. */
  #rest(milliseconds: number): Promise<void> {
    this.#resting ??= this.#pace
      .sleep(milliseconds)
      .catch(() => {})
      .finally(() => {
        this.#resting = null;
      });
    return this.#resting;
  }

  async #enter(): Promise<void> {
    for (;;) {
      if (this.stopped) {
        this.#waiting.shift()?.();
        throw new PoolStoppedError('cancelled');
      }
      const rest = this.#width.restUntil - this.#pace.now();
      if (rest > 0) {
        await this.#rest(rest);
      } else if (this.#running >= Math.floor(this.#width.limit)) {
        await new Promise<void>((resolve) => this.#waiting.push(resolve));
      } else {
        this.#running += 1;
        // The limit may have grown by more than one slot.
        if (this.#running < Math.floor(this.#width.limit)) this.#waiting.shift()?.();
        return;
      }
    }
  }
}
