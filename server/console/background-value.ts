import { RekindleError } from '../../errors/rekindle-error.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';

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

  /** Reloads the value if it has expired. Returns the load that a page should wait for: only the first one. */
  refresh(): Promise<void> | null {
    if (Date.now() - this.#loadedAt >= this.#ttlMs) void this.reload();
    return this.#loadedAt === 0 ? this.#loading : null;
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
