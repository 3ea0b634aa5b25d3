import { proxyActivities } from '@temporalio/workflow';
import type { OperatorActivities } from '../../../activities/operators/core/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, undoing, waiting } from '../../engine/retries.ts';

/** Timeouts, in seconds. */
export const limits = {
  failover: 600,
  archive: 600,
  /** Cloning or replaying a large database takes hours. */
  members: 12 * 3_600,
  check: 45,
} as const;

const margin = 30;

export const { readManagedDatabase, waitMembersJoined: checkMembersJoined } = proxyReads<OperatorActivities>(reading);
export const { checkWalReplayed } = proxyReads<OperatorActivities>({ ...reading, startToCloseTimeout: '3 minutes' });
export const { removeMembers, makeOnlyPrimary, createDatabaseFromArchive } =
  proxyActivities<OperatorActivities>(changing);
export const { failOverDatabase } = proxyActivities<OperatorActivities>(waiting(limits.failover + margin));
export const { archiveCurrentWal, replayWalArchive } = proxyActivities<OperatorActivities>(
  waiting(limits.archive + margin),
);
export const { waitMembersJoined } = proxyActivities<OperatorActivities>(waiting(limits.members + margin));
export const { deleteCreatedDatabase } = proxyActivities<OperatorActivities>(undoing);
