import {
  ChildWorkflowCancellationType,
  type ChildWorkflowHandle,
  condition,
  ParentClosePolicy,
  startChild,
} from '@temporalio/workflow';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { holdSignal } from '../../contracts/recovery/messages.ts';
import type { PartResult } from '../../contracts/recovery/report.ts';
import type { ScenarioContext } from './scenario.ts';

type Recovery = (input: RecoveryInput) => Promise<PartResult>;

export interface ChildRecovery {
  readonly workflowType: string;
  readonly workflowId: string;
  readonly input: RecoveryInput;
  readonly memo?: Readonly<Record<string, unknown>>;
}

/**
 * Runs another recovery to its end, as a client would start it. It pauses and resumes with this one, and is cancelled with it; its own end is
 * awaited in any case. What people are asked there is asked here as well. `begun` is told its recovery id before anything else happens.
 */
export async function runChildRecovery(
  { workflowType, workflowId, input, memo }: ChildRecovery,
  context: ScenarioContext,
  begun: (recoveryId: string) => void = () => {},
): Promise<PartResult> {
  context.partBegun(workflowId);
  try {
    const child = await startChild<Recovery>(workflowType, {
      workflowId,
      args: [{ ...input, ...context.requester?.() }],
      ...(memo !== undefined && { memo }),
      cancellationType: ChildWorkflowCancellationType.WAIT_CANCELLATION_COMPLETED,
      parentClosePolicy: ParentClosePolicy.REQUEST_CANCEL,
    });
    begun(child.firstExecutionRunId);
    return await followed(child, context);
  } finally {
    context.partEnded(workflowId);
  }
}

/** The child's end; until then it pauses and resumes with this recovery. */
async function followed(child: ChildWorkflowHandle<Recovery>, context: ScenarioContext): Promise<PartResult> {
  let over = false;
  const end = child.result().finally(() => {
    over = true;
  });
  const held = async () => {
    for (let [paused, turn] = [false, 0]; ; paused = !paused, turn += 1) {
      await condition(() => over || context.paused() !== paused);
      if (over) return;
      const singleUse = { recoveryId: child.firstExecutionRunId, message: holdSignal.name, id: `hold-${turn}` };
      await child.signal(holdSignal, { by: paused ? null : context.workflowId, singleUse });
    }
  };
  // A child that ends just now takes no signal, and a cancel ends the child, too: its end shows it.
  const [result] = await Promise.all([end, held().catch(() => {})]);
  return result;
}
