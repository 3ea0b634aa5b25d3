import { proxyActivities } from '@temporalio/workflow';
import type { DatabaseActivities } from '../../../activities/databases/contract.ts';
import { withBucketRetries } from '../../engine/bucket-outage.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, waiting } from '../../engine/retries.ts';

/** The longest timeout that the inventory allows for a check. */
export const longestCheckSeconds = 86_400;
/** For a detected database: enough for a full scan of a few hundred GiB. */
export const usualCheckSeconds = 3_600;

export const { locateChecks } = proxyActivities<DatabaseActivities>(reading);
export const { findBaseline } = proxyActivities<DatabaseActivities>(withBucketRetries(reading));
export const { saveBaseline } = proxyActivities<DatabaseActivities>(changing);
/** The activity times out first, with a specific message. */
export const { runCheck } = proxyActivities<DatabaseActivities>(waiting(longestCheckSeconds + 30));

/** Timeouts, in seconds. */
export const replicaLimits = {
  /** A plan must not wait long for a pod on a dead node. */
  read: 15,
  /** Covers writing a Redis dataset twice, and attaching a volume and replaying its WAL. */
  change: 900,
} as const;

export const { readReplica } = proxyReads<DatabaseActivities>(reading);
export const { flushReplica, promoteStandby } = proxyActivities<DatabaseActivities>(waiting(replicaLimits.change + 30));
