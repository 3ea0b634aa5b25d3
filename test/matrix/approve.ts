import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { approveUpdate, decideUpdate, progressQuery } from '../../contracts/recovery/messages.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { resultOf } from '../worlds/recovery-in-namespace.ts';

/**
 * Approves every plan that the run asks about, also the one that it makes again because the facts drifted. Ends once the run executes
 * or is over, or when `givenUp` says so: nothing may ask on after its namespace was closed.
 */
export async function approveWhenAsked(
  handle: WorkflowHandle,
  timeoutMs: number,
  givenUp: () => boolean = () => false,
): Promise<void> {
  await waitFor(
    'the approval',
    async () => {
      if (givenUp()) return true;
      const { standstill, plan, phase, result } = await handle.query(progressQuery);
      if (result !== null || phase === 'executing') return true;
      if (standstill !== 'awaiting-approval' || plan === null) return false;
      const approval = { actor: 'matrix', planHash: plan.hash, decision: 'approve' } as const;
      await handle.executeUpdate(approveUpdate, { args: [approval] });
      return false;
    },
    { timeoutMs, intervalMs: 500 },
  );
}

/** Runs a scenario on `prod` to its end. The result has neither notes nor undo commands. */
export async function runApproved(ground, { workflowType, workflowId }, options, timeout = 900_000) {
  const input = { cluster: 'prod', approval: 'automatic', ...options };
  const handle = await ground.start(workflowType, workflowId(input), input);
  await approveWhenAsked(handle, timeout);
  const { notes: _notes, undo: _undo, ...result } = await resultOf(handle, timeout);
  return result;
}

export async function abortWhenAsked(handle: WorkflowHandle, timeoutMs: number): Promise<void> {
  const ask = async () => {
    const progress = await handle.query(progressQuery);
    return (progress.operatorRequest ?? progress.result) !== null && progress;
  };
  const { operatorRequest } = await waitFor('the question', ask, { timeoutMs, intervalMs: 500 });
  if (operatorRequest === null) return;
  await handle.executeUpdate(decideUpdate, {
    args: [{ actor: 'matrix', stepId: operatorRequest.stepId, decision: 'abort' }],
  });
}

/** Approves the plans of every run with that id, until the returned function is called. */
export function approveEveryRun(handle: WorkflowHandle): () => void {
  let isOver = false;
  const approve = async () => {
    for (; !isOver; await sleep(1000)) await approveWhenAsked(handle, 900_000, () => isOver).catch(() => {});
  };
  void approve();
  return () => {
    isOver = true;
  };
}
