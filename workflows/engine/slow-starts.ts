import type { Startup } from '../../activities/kubernetes/health/contract.ts';
import { reportWait } from './journal.ts';

/** Bounds the history, and the wait for a probe that never gives up. With the usual limits this is half a day or more. */
const maxWaits = 150;

/** Repeats a wait that has reached its limit for as long as a pod is within the startup time that its probes allow. */
export async function waitWhileStarting<Result extends Startup>(wait: () => Promise<Result>): Promise<Result> {
  for (let waits = 1; ; waits += 1) {
    const result = await wait();
    if (result.starting === undefined || waits >= maxWaits) return result;
    reportWait(result.starting);
  }
}
