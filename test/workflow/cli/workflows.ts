import { condition, continueAsNew, setHandler, startChild, workflowInfo } from '@temporalio/workflow';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../../workflows/engine/carry.ts';
import { climbLadder } from '../engine/ladder.ts';

export { clusterLease } from '../../../workflows/services/lease/workflow.ts';
export { recoveryNotifications } from '../engine/ladder.ts';

/** The real engine under the name that the command line starts; the domain is a ladder, whose activities the test holds. */
export function volumeRebind(input: RecoveryInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return climbLadder({ rungs: ['one', 'optional', 'two'], ...input }, carry);
}

/** Starts the recovery as a child, as `cluster-recovery` does, and then waits. */
export async function parentOf({
  workflowId,
  ...input
}: RecoveryInput & { readonly workflowId: string }): Promise<void> {
  await startChild(volumeRebind, { workflowId, args: [input], parentClosePolicy: 'REQUEST_CANCEL' });
  await condition(() => false);
}

/** Stands in for the readiness check: it answers at once. */
export async function quickCheck({ cluster }: { readonly cluster: string }): Promise<string> {
  return `${cluster} is fine`;
}

/** A workflow that is no recovery. */
export async function foreigner(): Promise<void> {
  await condition(() => false);
}

/** Goes on at once as another run, as a recovery does whose history grew long, and then waits. */
export async function goesOn(began = true): Promise<void> {
  setHandler(progressQuery, () => ({ runId: workflowInfo().runId, result: null }) as Progress);
  if (began) await continueAsNew<typeof goesOn>(false);
  await condition(() => false);
}
