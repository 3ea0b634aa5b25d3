import { proxyActivities } from '@temporalio/workflow';
import type { RestoreTestActivities } from '../../../activities/restore-tests/contract.ts';
import type { BackupActivities } from '../../../activities/velero/backup/contract.ts';
import { testLimits } from '../../../contracts/restore-test.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, waiting } from '../../engine/retries.ts';

/** Added to Temporal's timeout, so that the activity times out first and reports the cause. */
const margin = 60;

export const { findMissingTestPermissions, listTestSubjects } = proxyReads<RestoreTestActivities>(reading);
export const { createTestCopies, deleteTestCopies, readTestFiles } = proxyActivities<RestoreTestActivities>(
  waiting(2 * testLimits.volumes + margin),
);
export const { startTestCopy } = proxyActivities<RestoreTestActivities>(
  waiting(testLimits.pod + testLimits.server + margin),
);
export const { recordRestoreTest } = proxyActivities<BackupActivities>(changing);
