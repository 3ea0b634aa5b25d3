import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { SnapshotSharingActivities } from '../../../activities/aws/snapshot-sharing/contract.ts';
import type { DrillActivities } from '../../../activities/drills/contract.ts';
import type { ClaimActivities } from '../../../activities/kubernetes/volumes/contract.ts';
import type { OffsiteActivities } from '../../../activities/offsite/contract.ts';
import type { BackupStoreActivities } from '../../../activities/restore/cross-cluster/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, surveying, undoing, waiting } from '../../engine/retries.ts';

/** Timeouts, in seconds. */
export const limits = {
  /** Velero syncs every minute, one backup at a time. */
  sync: 300,
  /** Drill durations are only estimates and must not delay a recovery. */
  rehearsed: 20,
  /** A few EC2 calls for each snapshot, which AWS throttles at about five changes a second. */
  sharing: 1_200,
  /** Pods have their grace period, and a Job that uses a PVC runs to its end. */
  quiet: 600,
  database: 180,
  /** To read and write the files of one backup. */
  files: 1_800,
} as const;

const margin = 30;

export const { findEarlierDrills } = proxyReads<DrillActivities>(waiting(limits.rehearsed));
export const { readBackupStore, readBackupPolicy } = proxyReads<InventoryActivities>(reading);
export const { findStoredBackup, readTarget, listNeutralised, listHeldBack } =
  proxyReads<BackupStoreActivities>(reading);
export const { listOffsiteCopies, readOffsiteCopy, readOffsiteTargets } = proxyReads<OffsiteActivities>(surveying);
export const { reinstateOffsiteFiles } = proxyActivities<OffsiteActivities>(waiting(limits.files));
export const { surveyStoredBackup, placeLiveWorkloads } = proxyReads<BackupStoreActivities>(surveying);
export const { ensureReadOnlyLocation, recordHeldBack, promoteNeutralised } =
  proxyActivities<BackupStoreActivities>(changing);
export const { readSnapshotSharing } = proxyReads<SnapshotSharingActivities>(surveying);
export const { shareSnapshots, unshareSnapshots } = proxyActivities<SnapshotSharingActivities>(waiting(limits.sharing));
export const { removeReadOnlyLocation } = proxyActivities<BackupStoreActivities>(undoing);
export const { waitBackupSynced } = proxyActivities<BackupStoreActivities>(waiting(limits.sync + margin));

export const { surveyWriters } = proxyReads<ClaimActivities>(surveying);
export const { stopWriters } = proxyActivities<ClaimActivities>(waiting(limits.quiet + 4 * margin));
export const { releaseWriters } = proxyActivities<ClaimActivities>(undoing);
