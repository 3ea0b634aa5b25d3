import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

/** What is broken on purpose, once the restored namespaces run. */
export const drillKinds = ['node', 'zone', 'volume', 'etcd', 'namespace'] as const;

export type DrillKind = (typeof drillKinds)[number];

/** The loss of a cluster, rehearsed in another one. `cluster` is the one whose loss is assumed: nothing of it is changed. */
export interface RecoveryDrillInput extends RecoveryInput {
  /** Where it is rehearsed. */
  readonly drillCluster: string;
  /** `latest` (default), `random` (one of the ten newest that can be used), or a name. */
  readonly backup?: string;
  /** Default: the critical namespaces of the inventory. */
  readonly namespaces?: readonly string[];
  /** Default: nothing is broken. Only in a cluster that the inventory marks with `drill: true`. */
  readonly kind?: DrillKind;
}

export const workflowType = 'recoveryDrill';

/** One drill between the two at a time: the id is the two clusters. */
export function workflowId({ cluster, drillCluster }: Pick<RecoveryDrillInput, 'cluster' | 'drillCluster'>): string {
  return `recovery-drill/${cluster}/${drillCluster}`;
}
