import { proxyActivities } from '@temporalio/workflow';
import type { BackupActivities } from '../../activities/backups/contract.ts';
import type { Ec2Activities } from '../../activities/ec2/contract.ts';
import type { EtcdActivities } from '../../activities/etcd/contract.ts';
import type { InventoryActivities } from '../../activities/inventory/contract.ts';
import { soon } from '../recovery/retries.ts';

export const { admitRecovery, readVeleroSettings } = proxyActivities<InventoryActivities>(soon);
export const { readControlPlane } = proxyActivities<EtcdActivities>(soon);
export const { readBackupStanding, readRestoreTests, readSavedVolumes } = proxyActivities<BackupActivities>(soon);
export const { findSnapshots } = proxyActivities<Ec2Activities>(soon);
