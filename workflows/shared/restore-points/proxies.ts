import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { BackupToolActivities } from '../../../activities/backup-tools/contract.ts';
import type { KastenActivities } from '../../../activities/kasten/contract.ts';
import type { SnapshotActivities } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { OffsiteActivities } from '../../../activities/offsite/contract.ts';
import type { S3Activities } from '../../../activities/storage/reports/contract.ts';
import type { VeleroActivities } from '../../../activities/velero/api/contract.ts';
import type { BackupActivities } from '../../../activities/velero/backup/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { shortReadOptions } from '../../engine/retries.ts';

/** A running Velero server responds within 2 s, unless it is busy with a large backup. */
export const healthSeconds = 15;

export const { admitRecovery, readVeleroSettings } = proxyReads<InventoryActivities>(shortReadOptions);
export const { readVeleroHealth } = proxyReads<VeleroActivities>(shortReadOptions);
export const { readBackupStanding, readSavedVolumes, listFileCopies } = proxyReads<BackupActivities>(shortReadOptions);
export const { findBackupTools } = proxyReads<BackupToolActivities>(shortReadOptions);
export const { listKastenPoints } = proxyReads<KastenActivities>(shortReadOptions);
export const { surveyClusterSnapshots } = proxyReads<SnapshotActivities>(shortReadOptions);
export const { surveySnapshots } = proxyReads<Ec2Activities>(shortReadOptions);
export const { surveyOffsiteCopies } = proxyReads<OffsiteActivities>(shortReadOptions);
export const { readDefinitions } = proxyReads<S3Activities>(shortReadOptions);
