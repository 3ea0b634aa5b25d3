/**
 * Coalesces concurrent reads in one worker, as when a hundred recoveries poll the same list after a zone failure.
 * Invariants:
 * 1. A caller never gets the result of a read that began before its call, which could predate its own write. It joins
 * the next read.
 * 2. At most one read per key is in flight, however many callers there are.
 * 3. An abort affects only its own caller.
 */
export class SharedReads {
  readonly #batches = new Map<string, BatchedReads<unknown>>();
  readonly #rest: Rest | undefined;

  constructor(rest?: Rest) {
    this.#rest = rest;
  }

  /**
   * The first caller's `run` serves all, so it must be equivalent for the same key. Do not mutate the shared result.
   */
  read<T>(key: string, run: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    let batches = this.#batches.get(key);
    if (batches === undefined) {
      batches = new BatchedReads<unknown>(
        async () => new Map([[key, await run()]]),
        () => this.#batches.delete(key),
        this.#rest,
      );
      this.#batches.set(key, batches);
    }
    return batches.read(key, signal) as Promise<T>;
  }
}

/** Called after a read with the number of its callers. The next read waits for the promise, so that more callers share it. */
export type Rest = (callers: number) => Promise<unknown> | undefined;

/** Like `SharedReads`, for an API that reads many keys per call. `run` must return a value for each key. */
export class BatchedReads<Answer> {
  readonly #run: (keys: readonly string[]) => Promise<ReadonlyMap<string, Answer>>;
  readonly #idle: () => void;
  readonly #rest: Rest | undefined;
  #underWay = false;
  #callers = 0;
  #next: { readonly keys: Set<string>; readonly answers: Promise<ReadonlyMap<string, Answer>>; begin(): void } | null =
    null;

  constructor(
    run: (keys: readonly string[]) => Promise<ReadonlyMap<string, Answer>>,
    idle: () => void = () => {},
    rest?: Rest,
  ) {
    this.#rest = rest;
    this.#run = run;
    this.#idle = idle;
  }

  async read(key: string, signal?: AbortSignal): Promise<Answer> {
    this.#next ??= this.#gather();
    this.#next.keys.add(key);
    this.#callers += 1;
    const { answers } = this.#next;
    if (!this.#underWay) this.#begin();
    const found = await untilAborted(answers, signal);
    if (!found.has(key)) throw new Error(`no result for ${key}`);
    return found.get(key) as Answer;
  }

  #gather() {
    const keys = new Set<string>();
    let begin: () => void = () => {};
    const begun = new Promise<void>((resolve) => {
      begin = resolve;
    });
    const answers = begun.then(() => this.#run([...keys]));
    return { keys, answers, begin };
  }

  #begin(): void {
    const batch = this.#next;
    if (batch === null) {
      this.#idle();
      return;
    }
    const callers = this.#callers;
    this.#callers = 0;
    this.#next = null;
    this.#underWay = true;
    batch.begin();
    const end = () => {
      this.#underWay = false;
      this.#begin();
    };
    batch.answers.then(() => this.#rest?.(callers)?.then(end) ?? end(), end);
  }
}

/** Rejects as soon as the signal aborts. The underlying promise keeps running. */
export function untilAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return promise;
  return new Promise<T>((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) {
      abort();
      return;
    }
    signal.addEventListener('abort', abort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
