/** Gives PVCs the volumes back that a recovery replaced, with the objects that it overwrote. */

import { boundedId } from '../../../contracts/recovery/identity.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface UndoInput extends RecoveryInput {
  /** The workflow id of the recovery to undo. */
  readonly recovery: string;
  /** Its run id or recovery id. Default: the latest run that replaced a volume. */
  readonly run?: string;
  /** For Secrets that have changed since, and of which the recovery saved no copy. Default: the plan asks. */
  readonly changedSecrets?: 'revert' | 'keep';
}

export const workflowType = 'undo';

/** Allows one undo of each recovery at a time. */
export function workflowId({ cluster, recovery }: Pick<UndoInput, 'cluster' | 'recovery'>): string {
  const [scenario, _cluster, ...target] = recovery.split('/');
  return boundedId(['undo', cluster, scenario, ...target].join('/'));
}
