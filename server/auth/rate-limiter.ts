/** Remembered at most: an attacker with a network of addresses must not fill the memory. */
const mostCallers = 10_000;

export interface Allowance {
  /** Calls at once. */
  readonly burst: number;
  /** Calls that come back each second. */
  readonly perSecond: number;
}

/** How often each caller may call. */
export class RateLimiter {
  readonly #allowance: Allowance;
  readonly #now: () => number;
  readonly #left = new Map<string, { readonly calls: number; readonly at: number }>();

  constructor(allowance: Allowance, now: () => number = Date.now) {
    this.#allowance = allowance;
    this.#now = now;
  }

  /** Seconds until the next call is allowed, without counting one. */
  exhausted(caller: string): number {
    const { perSecond } = this.#allowance;
    const calls = this.#allowed(caller);
    return calls < 1 ? Math.ceil((1 - calls) / perSecond) : 0;
  }

  /** Counts a call; gives the seconds to wait when it is one too many, else 0. */
  wait(caller: string): number {
    const { perSecond } = this.#allowance;
    const calls = this.#allowed(caller);
    this.#left.delete(caller);
    this.#left.set(caller, { calls: calls < 1 ? calls : calls - 1, at: this.#now() });
    const [oldest] = this.#left.keys();
    if (this.#left.size > mostCallers && oldest !== undefined) this.#left.delete(oldest);
    return calls < 1 ? Math.ceil((1 - calls) / perSecond) : 0;
  }

  #allowed(caller: string): number {
    const { burst, perSecond } = this.#allowance;
    const now = this.#now();
    const before = this.#left.get(caller) ?? { calls: burst, at: now };
    return Math.min(burst, before.calls + ((now - before.at) / 1000) * perSecond);
  }
}
