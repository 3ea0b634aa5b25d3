/** The recoveries that undo a result. Pure. */

import type { NextAction } from './advice.ts';
import type { RecoveryIdentity } from './identity.ts';
import type { Remarks } from './result.ts';

/** Whether it binds the old volume of one PVC again. */
export function isVolumeUndo({ input }: NextAction): boolean {
  return input.volumeId !== undefined;
}

/** In order. The result lists each PVC, and one `undo` recovery returns them together. */
export function listUndoActions(
  result: Remarks | null,
  { workflowId: recovery, recoveryId: run }: Pick<RecoveryIdentity, 'workflowId'> & Partial<RecoveryIdentity>,
): NextAction[] {
  const { undo = [] } = result ?? {};
  const others = undo.filter((action) => !isVolumeUndo(action));
  const cluster = undo.find(isVolumeUndo)?.input.cluster;
  if (cluster === undefined) return others;
  return [...others, { scenario: 'undo', input: { cluster, recovery, ...(run && { run }) } }];
}
