import { RekindleError } from '../../errors/rekindle-error.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';

/** An open page refreshes a value well within this time after it expires. */
const graceMs = 15_000;

/** A value that is served from memory and reloaded in the background, so that a slow source never delays a page. */
export class BackgroundValue<T> {
  /** The last value that was loaded. It is kept when a later load fails. */
  value: T | undefined;
  /** Why the last load failed. */
  problem: string | null = null;
  readonly #load: () => Promise<T>;
  readonly #ttlMs: number;
  #loading: Promise<void> | null = null;
  #loadedAt = 0;

  constructor(ttlMs: number, load: () => Promise<T>) {
    this.#ttlMs = ttlMs;
    this.#load = load;
  }

  get isLoading(): boolean {
    return this.#loading !== null;
  }

  /** Whether the last load failed, or is too old to describe the present. */
  get isStale(): boolean {
    return this.problem !== null || this.#isOld();
  }

  #isOld(): boolean {
    return Date.now() - this.#loadedAt > this.#ttlMs + graceMs;
  }

  /** Reloads the value if it has expired. Returns the load that a page should wait for: the first, or one after a pause. */
  refresh(): Promise<void> | null {
    if (Date.now() - this.#loadedAt >= this.#ttlMs) void this.reload();
    return this.#isOld() ? this.#loading : null;
  }

  /** Never rejects. Concurrent callers share one load. */
  reload(): Promise<void> {
    this.#loading ??= this.#load()
      .then(
        (value) => {
          [this.value, this.problem] = [value, null];
        },
        (error: unknown) => {
          this.problem = describeProblem(error);
        },
      )
      .finally(() => {
        [this.#loading, this.#loadedAt] = [null, Date.now()];
      });
    return this.#loading;
  }
}

export function describeProblem(error: unknown): string {
  if (error instanceof RekindleError) return `${error.message}. ${error.next}`;
  return vendorMessage(error instanceof Error ? error.message : String(error));
}
