/** The input and ID of a consistency-check. They are here because every recovery of data may start one. */
import type { RecoveryInput } from './recovery/input.ts';

export interface ConsistencyCheckInput extends RecoveryInput {
  /** Default: every namespace. */
  readonly namespace?: string;
  /** Names of checks in the inventory. Default: all of them, plus detected databases. */
  readonly checks?: readonly string[];
  /** With `namespace`: only the checks of this PVC. */
  readonly pvc?: string;
  /** With `namespace`: waits for EBS initialization, takes as long as the data needs, and blocks no recovery. */
  readonly afterRestore?: boolean;
  /** `record` saves the counts as a baseline; `compare` compares them with the newest baseline. */
  readonly baseline?: 'record' | 'compare';
  /** With `baseline: record`: record counts that fell since the previous baseline, and empty databases. */
  readonly acceptLoss?: boolean;
}

export const workflowType = 'consistencyCheck';

/** One run per namespace at a time, so that databases are not scanned twice concurrently. Each restored database has its own scan. */
export function workflowId({
  cluster,
  namespace,
  pvc,
  checks,
  afterRestore,
}: Pick<ConsistencyCheckInput, 'cluster' | 'namespace' | 'pvc' | 'checks' | 'afterRestore'>): string {
  const database = afterRestore ? (pvc ?? checks?.[0]) : undefined;
  return ['consistency-check', cluster, namespace ?? [], database ?? []].flat().join('/');
}
