/**
 * Backs up a cluster with Velero or Kasten K10 according to a policy in the inventory. It verifies the backup's
 * content and reports every unprotected PVC.
 */
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface ClusterBackupInput extends RecoveryInput {
  /** The name of a backup policy. Default `default`, which exists even if the inventory defines none. */
  readonly policy?: string;
  /** A PVC (`shop/data`) to test-restore from the new backup, regardless of the policy. */
  readonly restoreTest?: string;
  /** Takes no backup, and copies the policy's existing backups off-site. */
  readonly copyOnly?: boolean;
}

export const workflowType = 'clusterBackup';

/** One backup per cluster and policy at a time. */
export function workflowId({ cluster, policy = 'default' }: Pick<ClusterBackupInput, 'cluster' | 'policy'>): string {
  return `cluster-backup/${cluster}/${policy}`;
}

/** The Velero Backups that a run may create, one for each attempt. A retry finds its Backup by this name. */
export function listBackupNames(policy: string, recoveryId: string): readonly string[] {
  return [1, 2, 3].map((attempt) => formatBackupName(`rekindle-${policy}`, recoveryId, attempt));
}

export function formatBackupName(prefix: string, recoveryId: string, attempt: number): string {
  return `${prefix}-${recoveryId.slice(0, 13)}-${attempt}`;
}
