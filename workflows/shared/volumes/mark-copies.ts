/** After a rollback, the newest off-site copy may hold the discarded data. */

import { proxyActivities } from '@temporalio/workflow';
import type { OffsiteActivities } from '../../../activities/offsite/contract.ts';
import { adviseRecovery, mergeNextActions } from '../../../contracts/recovery/advice.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Remarks } from '../../../contracts/recovery/result.ts';
import { formatList } from '../../../lib/text.ts';
import { changing } from '../../engine/retries.ts';
import type { Step } from '../../engine/scenario.ts';

const { markOffsiteCopies } = proxyActivities<OffsiteActivities>(changing);

export interface MarkStepState {
  /** For the result. */
  copyRemarks?: Remarks;
}

/** An unreachable destination does not hold up the recovery: the next copy marks it. */
export function listMarkSteps(
  { cluster, marksCopies }: { readonly cluster: string; readonly marksCopies?: true },
  memory: MarkStepState,
  { recoveryId }: RecoveryIdentity,
): Step[] {
  const run = async (): Promise<string> => {
    const { policies, failures } = await markOffsiteCopies({ cluster, recoveryId });
    const backups = policies.map((policy) =>
      adviseRecovery('cluster-backup', { cluster, policy }, (command) => command),
    );
    const state =
      failures.length === 0
        ? 'The off-site copies are marked, so a failover skips the discarded data'
        : `A failover may bring the discarded data back, because off-site copies could not be marked (${formatList(failures)})`;
    const note = `${state}. To copy the recovered data, run: ${backups.map(({ next }) => next).join('; ')}`;
    memory.copyRemarks = { notes: [note], ...mergeNextActions(backups) };
    return failures.length === 0 ? 'marked' : `not marked: ${formatList(failures)}`;
  };
  const step: Step = {
    id: 'mark-copies',
    title: 'Mark the discarded data in the off-site copies',
    target: `off-site copies of ${cluster}`,
    effect: 'create',
    expectedSeconds: 2,
    skippable: true,
    undo: null,
    run,
  };
  return marksCopies ? [step] : [];
}
