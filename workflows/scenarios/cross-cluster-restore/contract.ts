/** Restores one cluster's Velero backup into another cluster. External side effects stay disabled until a promotion. */
import type { BackupSource } from '../../../contracts/backup-source.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { RestoreSelection } from '../../../contracts/restore-selection.ts';

/** `cluster` is the target cluster. */
export interface CrossClusterRestoreInput extends RecoveryInput, RestoreSelection {
  /** The cluster whose Velero took the backup. It may be unreachable. */
  readonly fromCluster: string;
  /** The same as `cluster`. */
  readonly toCluster: string;
  /** A backup name, or `latest` for the newest completed backup that contains the namespaces. Optional with `asOf`. */
  readonly backup?: string;
  /** Default: `auto`. */
  readonly backupSource?: BackupSource;
  /**
   * Suspends CronJobs, disables load balancers, Ingresses and DNS records, and holds back custom resources. Default:
   * true.
   */
  readonly neutralise?: boolean;
  /** `zero` restores workloads with no replicas. Default: `keep`. */
  readonly replicas?: 'keep' | 'zero';
  /** Maps StorageClasses in the backup to those of the target. */
  readonly storageClassMapping?: Readonly<Record<string, string>>;
  /** Maps zones in the backup to those of the target, for restored EBS volumes and for workloads that select a zone. */
  readonly zoneMapping?: Readonly<Record<string, string>>;
  /** Restores nothing, and re-enables the objects that earlier runs neutralised. */
  readonly promote?: boolean;
  /** Namespaces of the backup that are not restored. */
  readonly excludeNamespaces?: readonly string[];
  /** A planned move: stops `namespaces` in the source, takes a final backup, restores it, verifies and promotes. */
  readonly move?: boolean;
  /** With `move`: the source's backup policy for the final backup. Default: `default`. */
  readonly policy?: string;
}

export const workflowType = 'crossClusterRestore';

/** Allows one run at a time for each pair of clusters. */
export function workflowId({
  cluster,
  fromCluster,
}: Pick<CrossClusterRestoreInput, 'cluster' | 'fromCluster'>): string {
  return `cross-cluster-restore/${cluster}/${fromCluster}`;
}
