import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { KastenActivities } from '../../../activities/kasten/contract.ts';
import type { OffsiteActivities } from '../../../activities/offsite/contract.ts';
import type { RestoreTestActivities } from '../../../activities/restore-tests/contract.ts';
import type { S3Activities } from '../../../activities/storage/reports/contract.ts';
import type { VeleroActivities } from '../../../activities/velero/api/contract.ts';
import type { BackupActivities } from '../../../activities/velero/backup/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, undoing, waiting } from '../../engine/retries.ts';

/** Timeouts in seconds. */
export const limits = {
  /** A running Velero server responds within 2 s, unless it is busy with a large backup. */
  health: 15,
  /** The first polls of a backup. */
  look: 15,
  /** Velero's own timeout for asynchronous plugin operations. */
  backup: 4 * 3_600,
  /** The first snapshot of a large volume takes hours; an incremental one takes minutes. */
  snapshots: 4 * 3_600,
  /** The first off-site copy of a volume transfers all of its data. */
  copies: 24 * 3_600,
  /** Streaming a backup's files through the worker. */
  files: 3_600,
} as const;

const margin = 15;

export const { readBackupPolicy } = proxyReads<InventoryActivities>(reading);
export const { readVeleroHealth } = proxyReads<VeleroActivities>(reading);
export const { readVeleroInstallation, readBackupStanding, readSavedVolumes, readBackupOutcome, readRestoreTests } =
  proxyReads<BackupActivities>(reading);
export const { findSnapshots } = proxyReads<Ec2Activities>(reading);
export const { ensureVolumePolicy, ensureBackupSchedule, keepLastCopies, recordRestoreTest } =
  proxyActivities<BackupActivities>(changing);
export const { createBackup } = proxyActivities<VeleroActivities>(changing);
/** Not retried by Temporal: the workflow polls again and reports progress in between. */
export const waitBackup: VeleroActivities['waitBackup'] = (input) =>
  proxyActivities<VeleroActivities>({
    ...waiting(input.limitSeconds + margin),
    retry: { maximumAttempts: 1 },
  }).waitBackup(input);
/** The last poll of thousands of snapshots can take minutes under throttling. */
export const { waitSnapshotsSettled } = proxyActivities<Ec2Activities>(waiting(limits.snapshots + 300));
export const { readBucketProtection } = proxyReads<S3Activities>(reading);
export const { startKastenRun } = proxyActivities<KastenActivities>(changing);
export const { watchKastenRun } = proxyActivities<KastenActivities>(waiting(limits.backup + margin));
export const { readOffsiteTargets, readOffsiteCopy } = proxyReads<OffsiteActivities>(reading);
/** An unreachable destination is reported after a minute. */
export const { prepareOffsiteBucket } = proxyActivities<OffsiteActivities>({
  ...changing,
  scheduleToCloseTimeout: '1 minute',
});
export const { copyOffsiteSnapshots, expireOffsiteCopies } = proxyActivities<OffsiteActivities>({
  ...changing,
  startToCloseTimeout: '5 minutes',
});
/** Enough attempts for a frozen worker's ten open polls, but an outage does not take the whole hour. */
export const { finishOffsiteCopy } = proxyActivities<OffsiteActivities>({
  ...waiting(limits.files),
  retry: { ...changing.retry, maximumAttempts: 30 },
});
export const { releaseOffsiteSource, discardOffsiteCopies } = proxyActivities<OffsiteActivities>(undoing);
export const { findMissingTestPermissions } = proxyReads<RestoreTestActivities>(reading);
