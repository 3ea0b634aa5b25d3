import {
  ChildWorkflowCancellationType,
  type ChildWorkflowHandle,
  condition,
  ParentClosePolicy,
  type ParentWorkflowInfo,
  startChild,
  workflowInfo,
} from '@temporalio/workflow';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { holdSignal } from '../../contracts/recovery/messages.ts';
import type { PartResult } from '../../contracts/recovery/report.ts';
import type { ScenarioContext } from './scenario.ts';

type Recovery = (input: RecoveryInput, state?: object) => Promise<PartResult>;

export interface ChildRecovery {
  readonly workflowType: string;
  readonly workflowId: string;
  readonly input: RecoveryInput;
  readonly memo?: Readonly<Record<string, unknown>>;
  /** Its confirmed plan, from `requestBatch`. */
  readonly state?: object | null | undefined;
}

/**
 * Runs a child recovery and always waits for its end. The child is paused, resumed and cancelled with this recovery,
 * and its questions are forwarded here. `begun` receives its recovery id as soon as it has started.
 */
export async function runChildRecovery(
  { workflowType, workflowId, input, memo, state }: ChildRecovery,
  context: ScenarioContext,
  begun: (recoveryId: string) => void = () => {},
): Promise<PartResult> {
  context.partBegun(workflowId);
  const requested = { ...input, ...context.requester?.() };
  let result: PartResult | undefined;
  try {
    const child = await startChild<Recovery>(workflowType, {
      workflowId,
      args: state ? [requested, state] : [requested],
      memo: { ...memo, ...describeParent() },
      cancellationType: ChildWorkflowCancellationType.WAIT_CANCELLATION_COMPLETED,
      parentClosePolicy: ParentClosePolicy.REQUEST_CANCEL,
    });
    begun(child.firstExecutionRunId);
    result = await awaitChild(child, context);
    return result;
  } finally {
    context.partEnded(workflowId, result?.status);
  }
}

/**
 * Starts a read-only run that outlives this recovery, once for each ID. This recovery's approval covers it, and it is listed and
 * announced as a run of its own. It gets `details` from `findFollowUpDetails`.
 */
export async function startFollowUp(
  { workflowType, workflowId, input }: ChildRecovery,
  details: object,
): Promise<void> {
  const { workflowId: own } = workflowInfo();
  try {
    await startChild<Recovery>(workflowType, {
      workflowId,
      args: [{ ...input, approval: 'automatic', reason: `follows ${own}` }],
      memo: { followUp: details, ...describeParent() },
      workflowIdReusePolicy: 'REJECT_DUPLICATE',
      cancellationType: ChildWorkflowCancellationType.ABANDON,
      parentClosePolicy: ParentClosePolicy.ABANDON,
    });
  } catch (error) {
    if (!isAlreadyStarted(error)) throw error;
  }
}

/**
 * Starts a run of its own that this recovery's approval covers, and waits at most `waitMs` for it. Returns null if it is still running, or
 * if another run has its ID.
 */
export async function runDetached(
  { workflowType, workflowId, input }: ChildRecovery,
  waitMs: number,
): Promise<PartResult | null> {
  try {
    const child = await startChild<Recovery>(workflowType, {
      workflowId,
      args: [{ ...input, approval: 'automatic', reason: `follows ${workflowInfo().workflowId}` }],
      memo: describeParent(),
      parentClosePolicy: ParentClosePolicy.ABANDON,
    });
    let hasEnded = false;
    const ended = child.result().finally(() => {
      hasEnded = true;
    });
    // It is not awaited after the time limit.
    ended.catch(() => {});
    return (await condition(() => hasEnded, waitMs)) ? await ended : null;
  } catch (error) {
    if (isAlreadyStarted(error)) return null;
    throw error;
  }
}

/** A client can set a memo, but not a parent. */
export function findFollowUpDetails<Details>(): Details | undefined {
  const { parent, memo } = workflowInfo();
  return parent && (memo?.followUp as Details | undefined);
}

/** The recovery that waits for this one and reports on it. */
export function findWaitingParent(): ParentWorkflowInfo | undefined {
  return findFollowUpDetails() === undefined ? workflowInfo().parent : undefined;
}

/** The SDK does not export the class to workflows. */
export function isAlreadyStarted(error: unknown): boolean {
  return error instanceof Error && error.name === 'WorkflowExecutionAlreadyStartedError';
}

/** A child sees only its parent's run id, which differs from the recovery id after continue-as-new. */
export function describeParent(): { readonly parentRecoveryId?: string } {
  const { runId, firstExecutionRunId } = workflowInfo();
  return runId === firstExecutionRunId ? {} : { parentRecoveryId: firstExecutionRunId };
}

/** Null if this is not a child recovery. */
export function getParentIdentity(): RecoveryIdentity | null {
  const { parent, memo: { parentRecoveryId } = {} } = workflowInfo();
  if (parent === undefined) return null;
  const recoveryId = typeof parentRecoveryId === 'string' ? parentRecoveryId : parent.runId;
  return { workflowId: parent.workflowId, recoveryId };
}

/** Waits for the child's result and forwards pause and resume to it. */
async function awaitChild(child: ChildWorkflowHandle<Recovery>, context: ScenarioContext): Promise<PartResult> {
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
  // The signal fails if the child is just ending or was cancelled. Its result covers both cases.
  const [result] = await Promise.all([end, held().catch(() => {})]);
  return result;
}
