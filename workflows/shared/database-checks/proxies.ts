import { proxyActivities } from '@temporalio/workflow';
import type { DatabaseActivities } from '../../../activities/databases/contract.ts';
import { withBucketRetries } from '../../engine/bucket-outage.ts';
import { changing, reading, waiting } from '../../engine/retries.ts';

/** The longest that the inventory can allow a check. */
export const longestCheckSeconds = 86_400;
/** For a database that nobody has named: some hundred GiB are read from end to end within it. */
export const usualCheckSeconds = 3_600;

export const { locateChecks } = proxyActivities<DatabaseActivities>(reading);
export const { findBaseline } = proxyActivities<DatabaseActivities>(withBucketRetries(reading));
export const { saveBaseline } = proxyActivities<DatabaseActivities>(changing);
/** The activity gives up by itself and says why; Temporal's limit lies behind it. */
export const { runCheck } = proxyActivities<DatabaseActivities>(waiting(longestCheckSeconds + 30));
