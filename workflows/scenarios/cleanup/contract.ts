/** Deletes the old volumes, PVs and snapshots of finished recoveries, and restores the reclaim policies that they changed. */
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface CleanupInput extends RecoveryInput {
  /** Default: 7 days. */
  readonly olderThanSeconds?: number;
  /** Default: all. */
  readonly namespaces?: readonly string[];
}

export const workflowType = 'cleanup';

export function workflowId({ cluster }: Pick<CleanupInput, 'cluster'>): string {
  return `cleanup/${cluster}`;
}
