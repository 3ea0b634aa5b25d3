import { setImmediate } from 'node:timers/promises';

import pLimit, { type LimitFunction } from 'p-limit';
import pMap from 'p-map';

/** Runs `work` for each item, `concurrency` at a time. After a failure it starts no more, waits for the running calls, and throws the first error. */
export async function forEachLimited<T>(
  items: readonly T[],
  concurrency: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const errors: unknown[] = [];
  const run = async (item: T): Promise<void> => {
    try {
      if (errors.length === 0) await work(item);
    } catch (error) {
      errors.push(error);
    }
  };
  await pMap(items, run, { concurrency });
  if (errors.length > 0) throw errors[0];
}

/** Runs at most `limit` tasks per key at a time in this process. The others wait in order. */
export function limitConcurrency(limit: number): <T>(key: string, task: () => Promise<T>) => Promise<T> {
  const queues = new Map<string, { readonly run: LimitFunction; tasks: number }>();
  return async (key, task) => {
    const queue = queues.get(key) ?? { run: pLimit(limit), tasks: 0 };
    queues.set(key, queue);
    queue.tasks += 1;
    try {
      return await queue.run(task);
    } finally {
      queue.tasks -= 1;
      if (queue.tasks === 0) queues.delete(key);
    }
  };
}

/** Milliseconds of uninterrupted work. Heartbeats and the worker's other activities wait for that long. */
const longestMs = 50;

/** Returns a function to await in long loops. It yields to the event loop when the loop has run long enough. */
export function createYielder(): () => Promise<void> {
  let since = performance.now();
  return async () => {
    if (performance.now() - since < longestMs) return;
    await setImmediate();
    since = performance.now();
  };
}
