import { RekindleError } from '../../../errors/rekindle-error.ts';
import { untilAborted } from '../../../lib/shared-reads.ts';
import { serverNotReadyError } from './translate.ts';

/** Delay between /readyz and the retry. The first response may predate readiness. */
const pauseMs = 1_000;

/** Bounds the memory, because a path may name an object. */
const maxRefusals = 1_000;

export interface ServerProbe {
  isReady(signal?: AbortSignal): Promise<boolean>;
  sleep(milliseconds: number, signal?: AbortSignal): Promise<void>;
}

/**
 * Decides whether a 403 or 404 can be trusted. A server that has just started denies everything until it has loaded
 * RBAC, and returns 404 for custom kinds until it has loaded CRDs. Neither may pass for a missing permission or "no
 * snapshots". Invariants:
 * 1. A server is settled after it was ready and a pause has passed. The doubted request is then retried.
 * 2. A new connection may reach a restarted server, so it resets that state.
 * 3. A read that a settled server has refused is retried without the pause, unless the server has been unavailable since.
 */
export class ServerStartupGuard {
  readonly #watch: ServerProbe;
  /** Error codes by path. */
  readonly #refusals = new Map<string | null, string>();
  #settled = false;
  #early: Promise<void> | null = null;

  constructor(watch: ServerProbe) {
    this.#watch = watch;
  }

  /** Call for every response, before interpreting it. */
  answered(overNewConnection: boolean): void {
    if (overNewConnection) this.#settled = false;
  }

  /** Retries a request that a starting server may have refused. `readPath` is null for a change. */
  async request<T>(send: () => Promise<T>, readPath: string | null, signal?: AbortSignal): Promise<T> {
    for (let isRetry = false; ; isRetry = true) {
      try {
        const answer = await send();
        this.#refusals.delete(readPath);
        return answer;
      } catch (error) {
        if (!(error instanceof RekindleError)) throw error;
        if (error.code === 'unavailable' || this.#refusals.size >= maxRefusals) this.#refusals.clear();
        if (error.code !== 'forbidden' && !isUnknownPath(error)) throw error;
        if (isRetry || this.#settled) {
          if (readPath !== null) this.#refusals.set(readPath, error.code);
          throw error;
        }
        if (this.#refusals.get(readPath) === error.code && (await this.#isReady(signal))) this.settleEarly();
        else await this.settle(error.message, signal);
      }
    }
  }

  async #isReady(signal?: AbortSignal): Promise<boolean> {
    const isReady = await this.#watch.isReady(signal);
    if (!isReady) this.#refusals.clear();
    return isReady;
  }

  /** Returns once responses can be trusted. Throws `unavailable` while the server is not ready. */
  async settle(doubted: string, signal?: AbortSignal): Promise<void> {
    if (this.#early !== null) await untilAborted(this.#early, signal);
    if (this.#settled) return;
    if (!(await this.#isReady(signal))) throw serverNotReadyError(doubted);
    await this.#watch.sleep(pauseMs, signal);
    this.#settled = true;
  }

  /** Starts to settle in the background, so that the pause overlaps with other work. After a failure, `settle` tries again. */
  settleEarly(): void {
    if (this.#settled) return;
    this.#early ??= this.settle('')
      .catch(() => {})
      .finally(() => {
        this.#early = null;
      });
  }
}

/** A 404 for the path. A 404 for an object has a `Status` with a reason. */
function isUnknownPath({ code, details }: RekindleError): boolean {
  return code === 'not-found' && details.reason === null;
}

/** How long a new CRD may take to be established. */
const limitSeconds = 30;

/**
 * Retries while the API server fills its watch cache for a kind. Until then it rejects lists with a selector (429):
 * briefly for a new CRD, longer after a restart. Rethrows on timeout.
 */
export async function retryWhileCacheWarms<T>(
  ask: () => Promise<T>,
  sleep: (milliseconds: number) => Promise<void>,
): Promise<T> {
  for (let waited = 0; ; ) {
    try {
      return await ask();
    } catch (error) {
      if (!isCacheWarming(error) || waited >= limitSeconds) throw error;
      const { retryAfterSeconds } = error.details;
      const seconds = Math.max(1, typeof retryAfterSeconds === 'number' ? retryAfterSeconds : 0);
      await sleep(Math.min(seconds, limitSeconds - waited) * 1000);
      waited += seconds;
    }
  }
}

/** Other 429s mean overload, and the caller must slow down. */
function isCacheWarming(error: unknown): error is RekindleError {
  return (
    error instanceof RekindleError &&
    error.code === 'throttled' &&
    error.message.includes('storage is (re)initializing')
  );
}
