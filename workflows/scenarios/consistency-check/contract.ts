import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

/** Questions to the data that runs in a cluster; nothing of it is changed. */
export interface ConsistencyCheckInput extends RecoveryInput {
  /** Default: every namespace. */
  readonly namespace?: string;
  /** Names of checks of the inventory; default: all of them, and the databases that are recognised. */
  readonly checks?: readonly string[];
  /** `record` keeps the counts to be compared with later; `compare` measures against the newest that were kept. */
  readonly baseline?: 'record' | 'compare';
  /** With `baseline: record`: record counts that fell since the previous baseline, and empty databases. */
  readonly acceptLoss?: boolean;
}

export const workflowType = 'consistencyCheck';

/** One check of a namespace at a time: two at once would read every page twice. */
export function workflowId({ cluster, namespace }: Pick<ConsistencyCheckInput, 'cluster' | 'namespace'>): string {
  return `consistency-check/${cluster}${namespace === undefined ? '' : `/${namespace}`}`;
}
