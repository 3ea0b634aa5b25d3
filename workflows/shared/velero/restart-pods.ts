import { proxyActivities } from '@temporalio/workflow';
import type { ConfigReader } from '../../../activities/restore/core/contract.ts';
import type { FinishActivities } from '../../../activities/restore/finish/contract.ts';
import { waiting } from '../../engine/retries.ts';

/** Each activity ends at its own, shorter limit. */
export const longestFinishSeconds = 4 * 3_600 + 60;
/** Workloads at one time. The pods of one workload go in order. */
export const workloadsAtOnce = 20;

const { restartStalePod } = proxyActivities<FinishActivities>(waiting(longestFinishSeconds));

export interface RestartProgress {
  /** The uids of the pods that still use replaced configuration. */
  remaining: readonly string[];
  readonly minHealthy: number;
  problem: string | null;
}

/** Restarts the pods one at a time, until one fails. */
export async function restartPods(cluster: string, reader: ConfigReader, progress: RestartProgress): Promise<void> {
  while (progress.remaining.length > 0 && progress.problem === null) {
    const { remaining: uids, minHealthy } = progress;
    Object.assign(progress, await restartStalePod({ cluster, reader, uids, minHealthy }));
  }
}
