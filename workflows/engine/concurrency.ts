/** Runs the calls of one workflow concurrently. `lib/concurrency.ts` is for activities, because it imports Node.js modules. */
import { isCancellation } from '@temporalio/workflow';

/** Starts the items in order, `concurrency` at a time. After a failure it starts no more, and throws once the running ones have ended. */
export async function runLimited<T>(
  items: readonly T[],
  concurrency: number,
  run: (item: T) => Promise<void>,
): Promise<void> {
  const queue = [...items];
  const errors: unknown[] = [];
  const drain = async () => {
    for (let item = queue.shift(); item !== undefined && errors.length === 0; item = queue.shift())
      await run(item).catch((error: unknown) => errors.push(error));
  };
  await Promise.all(Array.from({ length: concurrency }, drain));
  if (errors.length > 0) throw errors.find(isCancellation) ?? errors[0];
}

/** Starts a read now, and returns a function that gives its result. */
export function prefetch<T>(read: () => Promise<T>): () => Promise<T> {
  const result = read();
  // An unhandled rejection would fail the workflow if an earlier read throws first.
  result.catch(() => {});
  return () => result;
}

/** Reads on the first call, and gives every call that result. */
export function readOnce<T>(read: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => {
    result ??= read();
    return result;
  };
}
