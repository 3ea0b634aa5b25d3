import { setImmediate } from 'node:timers/promises';

/** Milliseconds of work without a break: heartbeats can be due twice a second, and other activities of the worker wait meanwhile. */
const longestMs = 50;

/** To be awaited in long loops: gives way to everything else that is due, once the work since the last break was long enough. */
export function breaks(): () => Promise<void> {
  let since = performance.now();
  return async () => {
    if (performance.now() - since < longestMs) return;
    await setImmediate();
    since = performance.now();
  };
}
