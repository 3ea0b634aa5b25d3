import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';

/**
 * How many writes are under way at once: more as long as the API server takes them, half as many once it refuses one. Its priority and fairness
 * gives a worker's identity a share that nobody outside knows, and that changes with what others do. Pure.
 */
export interface Width {
  /** Grows by fractions; as many as its whole part are under way. */
  readonly limit: number;
  /** Until the first refusal it grows by one an answer, so that it doubles with each round. */
  readonly searching: boolean;
  readonly slowedAt: number;
  /** Nothing is sent before that, milliseconds since the epoch. */
  readonly restUntil: number;
}

/** Two small API servers answer so many at once without a queue. */
export const firstWidth: Width = { limit: 16, searching: true, slowedAt: Number.NEGATIVE_INFINITY, restUntil: 0 };
const least = 2;
/** Measured: beyond that an API server of two cores creates no faster. */
export const most = 128;
/** Writes that were sent with the refused one are refused with it: that is one message, not many. */
const oneMessageMs = 1_000;
/** Where a refusal does not say how long to wait. */
const restMs = 1_000;

export function afterAnswer(width: Width): Width {
  const { limit, searching } = width;
  return limit >= most ? width : { ...width, limit: Math.min(most, limit + (searching ? 1 : 1 / limit)) };
}

export function afterRefusal(width: Width, now: number, retryAfterSeconds: number | null): Width {
  const asked = retryAfterSeconds === null ? restMs : retryAfterSeconds * 1_000;
  const restUntil = Math.max(width.restUntil, now + asked);
  if (now < width.slowedAt + oneMessageMs) return { ...width, restUntil };
  return { limit: Math.max(least, width.limit / 2), searching: false, slowedAt: now, restUntil };
}

/** A server that refuses one write for so long has another problem than a burst. */
const patienceMs = 120_000;

/** Thrown to whoever wants to begin a call after the activity was cancelled; what was under way has settled. */
export class Stopped extends Error {
  override readonly name = 'Stopped';
}

/** Calls side by side, as many as the API server takes. Of one activity. */
export class Lanes {
  readonly #pace: Pick<ActivityRuntime, 'now' | 'sleep' | 'signal'>;
  readonly #waiting: (() => void)[] = [];
  #width: Width = firstWidth;
  #running = 0;
  #resting: Promise<void> | null = null;

  constructor(pace: Pick<ActivityRuntime, 'now' | 'sleep' | 'signal'>) {
    this.#pace = pace;
  }

  get stopped(): boolean {
    return this.#pace.signal().aborted;
  }

  /** The call's answer. One that the server refuses for its load was not executed, and is repeated. */
  async call<T>(work: () => Promise<T>): Promise<T> {
    const began = this.#pace.now();
    for (;;) {
      await this.#enter();
      try {
        const answer = await work();
        this.#width = afterAnswer(this.#width);
        return answer;
      } catch (error) {
        if (!(error instanceof RekindleError && error.code === 'throttled')) throw error;
        const { retryAfterSeconds } = error.details;
        const now = this.#pace.now();
        this.#width = afterRefusal(this.#width, now, typeof retryAfterSeconds === 'number' ? retryAfterSeconds : null);
        if (now - began > patienceMs) throw error;
      } finally {
        this.#running -= 1;
        this.#waiting.shift()?.();
      }
    }
  }

  /**
   * Does the work for the items in their order, side by side. Resolves once all that was begun has settled, with whether everything was begun;
   * the first failure ends it like a cancel, and is thrown.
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
          if (error instanceof Stopped) return;
          failed ??= { error };
        }
      }
    };
    await Promise.all(Array.from({ length: Math.min(most, items.length) }, lane));
    if (failed !== null) throw (failed as { readonly error: unknown }).error;
    return !this.stopped;
  }

  /** As `each`, for an answer that is about all of the items: a cancel before the last one has settled is thrown. */
  async all<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
    if (!(await this.each(items, work))) this.#pace.signal().throwIfAborted();
  }

  /** One rest for all who wait. A cancel ends it, and is seen by each of them. */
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
        throw new Stopped('cancelled');
      }
      const rest = this.#width.restUntil - this.#pace.now();
      if (rest > 0) {
        await this.#rest(rest);
      } else if (this.#running >= Math.floor(this.#width.limit)) {
        await new Promise<void>((resolve) => this.#waiting.push(resolve));
      } else {
        this.#running += 1;
        // The width may have grown by more than the one whose place this is.
        if (this.#running < Math.floor(this.#width.limit)) this.#waiting.shift()?.();
        return;
      }
    }
  }
}
