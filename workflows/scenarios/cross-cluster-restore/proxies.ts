import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { SnapshotSharingActivities } from '../../../activities/aws/snapshot-sharing/contract.ts';
import type { DrillActivities } from '../../../activities/drills/contract.ts';
import type { BackupStoreActivities } from '../../../activities/restore/cross-cluster/contract.ts';
import { changing, reading, undoing, waiting } from '../../engine/retries.ts';

/** Limits of the waits, seconds, each with its reason. */
export const limits = {
  /** Velero synchronises every minute, and reads one record after another. */
  sync: 300,
  /** How long the same took in drills is good to know; nobody waits for it on the day. */
  rehearsed: 20,
  /** A few EC2 calls for each snapshot, which AWS throttles at about five changes a second. */
  sharing: 1_200,
} as const;

const margin = 30;

/** A backup of many thousand objects is downloaded and compared. */
const surveying = { ...waiting(600), retry: { ...reading.retry, maximumAttempts: 5 } };

export const { findEarlierDrills } = proxyActivities<DrillActivities>(waiting(limits.rehearsed));
export const { readBackupStore } = proxyActivities<InventoryActivities>(reading);
export const { findStoredBackup, readTarget, listNeutralised, listHeldBack } =
  proxyActivities<BackupStoreActivities>(reading);
export const { surveyStoredBackup } = proxyActivities<BackupStoreActivities>(surveying);
export const { ensureReadOnlyLocation, ensureNamespace, ensureIngressClass, recordHeldBack, promoteNeutralised } =
  proxyActivities<BackupStoreActivities>(changing);
export const { readSnapshotSharing } = proxyActivities<SnapshotSharingActivities>(surveying);
export const { shareSnapshots, unshareSnapshots } = proxyActivities<SnapshotSharingActivities>(waiting(limits.sharing));
export const { removeReadOnlyLocation } = proxyActivities<BackupStoreActivities>(undoing);
export const { waitBackupSynced } = proxyActivities<BackupStoreActivities>(waiting(limits.sync + margin));
