import { type ActivityOptions, isCancellation, proxyActivities } from '@temporalio/workflow';
import type { HostActivities } from '../../../activities/etcd/agent/host/contract.ts';

/** The activities of one host's agent, which is the only worker on that task queue. */
export function onHost(cluster: string, host: string, options: ActivityOptions): HostActivities {
  return proxyActivities<HostActivities>({ ...options, taskQueue: `host/${cluster}/${host}` });
}

/**
 * Runs `act` on all hosts in parallel and throws the first failure. Waits for all, so that a retried step cannot
 * overlap its previous attempt.
 */
export async function onEveryHost<Host, T>(
  hosts: readonly Host[],
  act: (host: Host) => Promise<T>,
): Promise<readonly T[]> {
  const outcomes = await Promise.allSettled(hosts.map(act));
  return outcomes.map((outcome) => {
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  });
}

/** Runs an optional query. Null if it fails. */
export async function orNull<T>(ask: () => Promise<T>): Promise<T | null> {
  try {
    return await ask();
  } catch (error) {
    if (isCancellation(error)) throw error;
    return null;
  }
}
