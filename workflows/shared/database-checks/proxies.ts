import { proxyActivities } from '@temporalio/workflow';
import type { DatabaseActivities, LocatedCheck } from '../../../activities/databases/contract.ts';
import { withBucketRetries } from '../../engine/bucket-outage.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, shortReadOptions, waiting } from '../../engine/retries.ts';

/** The longest timeout that the inventory allows for a check. */
const longestCheckSeconds = 86_400;
/** That timeout, and the most that a full scan adds for the size of a database. */
export const longestScanSeconds = 7 * 86_400;
/** For a detected database, before that addition. */
const usualCheckSeconds = 3_600;

export const { locateChecks } = proxyActivities<DatabaseActivities>(reading);
export const { findBaseline } = proxyActivities<DatabaseActivities>(withBucketRetries(reading));
/** It only warns, so a plan does not wait for a bucket that is down. */
export const { findFailedTests } = proxyReads<DatabaseActivities>({
  ...shortReadOptions,
  scheduleToCloseTimeout: '10 seconds',
});
export const { saveBaseline, saveTestedPoint } = proxyActivities<DatabaseActivities>(changing);
/** The activity times out first, with a specific message. */
export const { runCheck, waitForInitialization } = proxyActivities<DatabaseActivities>(
  waiting(longestScanSeconds + 30),
);

/** A configured check has its own timeout in the inventory. */
export function getLimitSeconds({ declared }: LocatedCheck, ifDetected: number = usualCheckSeconds): number {
  return declared ? longestCheckSeconds : ifDetected;
}

/** Timeouts, in seconds. */
export const replicaLimits = {
  /** A plan must not wait long for a pod on a dead node. */
  read: 15,
  /** Covers writing a Redis dataset twice, and attaching a volume and replaying its WAL. */
  change: 900,
} as const;

export const { readReplica } = proxyReads<DatabaseActivities>(reading);
export const { flushReplica, promoteStandby } = proxyActivities<DatabaseActivities>(waiting(replicaLimits.change + 30));
