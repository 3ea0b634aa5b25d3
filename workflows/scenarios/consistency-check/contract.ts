/**
 * Runs read-only integrity checks on the databases and services of a cluster. It can record row counts as a baseline,
 * or compare them with one.
 */
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface ConsistencyCheckInput extends RecoveryInput {
  /** Default: every namespace. */
  readonly namespace?: string;
  /** Names of checks in the inventory. Default: all of them, plus detected databases. */
  readonly checks?: readonly string[];
  /** `record` saves the counts as a baseline; `compare` compares them with the newest baseline. */
  readonly baseline?: 'record' | 'compare';
  /** With `baseline: record`: record counts that fell since the previous baseline, and empty databases. */
  readonly acceptLoss?: boolean;
}

export const workflowType = 'consistencyCheck';

/** One run per namespace at a time, so that databases are not scanned twice concurrently. */
export function workflowId({ cluster, namespace }: Pick<ConsistencyCheckInput, 'cluster' | 'namespace'>): string {
  return `consistency-check/${cluster}${namespace === undefined ? '' : `/${namespace}`}`;
}
