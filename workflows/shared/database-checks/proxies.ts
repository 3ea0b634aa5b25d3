import type { DatabaseActivities } from '../../../activities/databases/contract.ts';
import { withBucketRetries } from '../../engine/bucket-outage.ts';
import { proxyChanges } from '../../engine/direct-calls.ts';
import { changing, reading, waiting } from '../../engine/retries.ts';

/** The longest timeout that the inventory allows for a check. */
export const longestCheckSeconds = 86_400;
/** For a detected database: enough for a full scan of a few hundred GiB. */
export const usualCheckSeconds = 3_600;

export const { locateChecks } = proxyChanges<DatabaseActivities>(reading);
export const { findBaseline } = proxyChanges<DatabaseActivities>(withBucketRetries(reading));
export const { saveBaseline } = proxyChanges<DatabaseActivities>(changing);
/** The activity times out first, with a specific message. */
export const { runCheck } = proxyChanges<DatabaseActivities>(waiting(longestCheckSeconds + 30));
