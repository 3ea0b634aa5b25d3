/**
 * Saves RBAC, NetworkPolicies and the configuration of kube-system to an age-encrypted archive. With `restore`, it
 * applies such an archive to the cluster.
 */
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface ConfigBackupInput extends RecoveryInput {
  readonly restore?: {
    /** `latest`, or the key of an archive in the artefact bucket. */
    readonly archive: string;
    /** Kinds such as `ClusterRoleBinding`. Default: all kinds in the archive. */
    readonly kinds?: readonly string[];
  };
}

export const workflowType = 'configBackup';

/** One configuration backup or restore per cluster at a time. */
export function workflowId({ cluster }: Pick<ConfigBackupInput, 'cluster'>): string {
  return `config-backup/${cluster}`;
}
