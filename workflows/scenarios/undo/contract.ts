/** Gives PVCs the volumes back that a recovery replaced, with the objects that it overwrote. */

import { boundedId } from '../../../contracts/recovery/identity.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface UndoInput extends RecoveryInput {
  /** The workflow id of the recovery to undo. */
  readonly recovery: string;
  /** Its run id or recovery id. Default: the latest run that replaced a volume. */
  readonly run?: string;
  /** Returns only the volumes. Default: false. */
  readonly keepObjects?: boolean;
}

export const workflowType = 'undo';

/** Allows one undo of each recovery at a time. */
export function workflowId({ cluster, recovery }: Pick<UndoInput, 'cluster' | 'recovery'>): string {
  const [scenario, _cluster, ...target] = recovery.split('/');
  return boundedId(['undo', cluster, scenario, ...target].join('/'));
}
