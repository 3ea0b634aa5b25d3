/**
 * Simulates the loss of a cluster by restoring its backup into isolated namespaces of another cluster. It measures
 * recovery time and data loss, then deletes everything that it created.
 */

import type { BackupSource } from '../../../contracts/backup-source.ts';
import type { InitializationInput, RecoveryInput } from '../../../contracts/recovery/input.ts';

/** Failures that a drill can inject once the restored namespaces are running. */
export const drillKinds = ['node', 'zone', 'volume', 'etcd', 'namespace', 'zone-evacuation'] as const;

export type DrillKind = (typeof drillKinds)[number];

/** `cluster` is the source, whose loss is simulated. It is never changed. */
export interface RecoveryDrillInput extends RecoveryInput, InitializationInput {
  /** The cluster that the drill runs in. */
  readonly drillCluster: string;
  /** `latest` (default), `random` (one of the ten newest usable backups), or a name. */
  readonly backup?: string;
  /** Default: `auto`. */
  readonly backupSource?: BackupSource;
  /** Default: the critical namespaces of the inventory. */
  readonly namespaces?: readonly string[];
  /** Restored without replicas, as `namespace/name`. */
  readonly skipWorkloads?: readonly string[];
  /** The failure to inject; default: none. Requires `drill: true` on the drill cluster. */
  readonly kind?: DrillKind;
}

export const workflowType = 'recoveryDrill';

/** One drill per pair of clusters at a time. */
export function workflowId({ cluster, drillCluster }: Pick<RecoveryDrillInput, 'cluster' | 'drillCluster'>): string {
  return `recovery-drill/${cluster}/${drillCluster}`;
}
