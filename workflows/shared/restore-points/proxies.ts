import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { BackupToolActivities } from '../../../activities/backup-tools/contract.ts';
import type { KastenActivities } from '../../../activities/kasten/contract.ts';
import type { SnapshotActivities } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { VeleroActivities } from '../../../activities/velero/api/contract.ts';
import type { BackupActivities } from '../../../activities/velero/backup/contract.ts';
import { soon } from '../../engine/retries.ts';

/** A running Velero server responds within 2 s, unless it is busy with a large backup. */
export const healthSeconds = 15;

export const { admitRecovery, readVeleroSettings } = proxyActivities<InventoryActivities>(soon);
export const { readVeleroHealth } = proxyActivities<VeleroActivities>(soon);
export const { readBackupStanding, readSavedVolumes, listFileCopies } = proxyActivities<BackupActivities>(soon);
export const { findBackupTools } = proxyActivities<BackupToolActivities>(soon);
export const { listKastenPoints } = proxyActivities<KastenActivities>(soon);
export const { surveyClusterSnapshots } = proxyActivities<SnapshotActivities>(soon);
export const { surveySnapshots } = proxyActivities<Ec2Activities>(soon);
