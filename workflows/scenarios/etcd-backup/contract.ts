/**
 * The etcd-backup scenario takes a snapshot of a healthy etcd member and verifies it with a test restore. It stores
 * the snapshot in S3 under Object Lock and deletes expired ones.
 */
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface EtcdBackupInput extends RecoveryInput {
  /** Number of newest snapshots to keep regardless of age. Default 30. */
  readonly keepCount?: number;
  /** Younger snapshots are kept regardless of their number. Default 30. */
  readonly keepDays?: number;
  /** Object Lock retention of the new snapshot. Default 7; 0 for none. */
  readonly lockDays?: number;
  /** Takes the snapshot even if the cluster's revision is below that of the newest snapshot. */
  readonly force?: boolean;
}

export const workflowType = 'etcdBackup';

/** One backup per cluster runs at a time. */
export function workflowId({ cluster }: Pick<EtcdBackupInput, 'cluster'>): string {
  return `etcd-backup/${cluster}`;
}
