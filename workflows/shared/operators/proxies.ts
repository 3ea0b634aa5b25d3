import type { OperatorActivities } from '../../../activities/operators/core/contract.ts';
import { proxyChanges, proxyReads } from '../../engine/direct-calls.ts';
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
export const { removeMembers, makeOnlyPrimary, createDatabaseFromArchive } = proxyChanges<OperatorActivities>(changing);
export const { failOverDatabase } = proxyChanges<OperatorActivities>(waiting(limits.failover + margin));
export const { archiveCurrentWal, replayWalArchive } = proxyChanges<OperatorActivities>(
  waiting(limits.archive + margin),
);
export const { waitMembersJoined } = proxyChanges<OperatorActivities>(waiting(limits.members + margin));
export const { deleteCreatedDatabase } = proxyChanges<OperatorActivities>(undoing);
