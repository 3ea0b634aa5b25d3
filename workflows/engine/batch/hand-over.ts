/**
 * A parent runs the first steps of many child recoveries together, and then hands each over to its own workflow
 * (docs/decisions/volume-state-machine.md). This is the child's side, and `member.ts` is the parent's. Invariants:
 * 1. Only one of the two acts at a time. The child acts once it has the hand-over, or once the parent has ended.
 * 2. Only the child asks an operator, rolls back, verifies and reports.
 */

import {
  CancellationScope,
  condition,
  defineSignal,
  getExternalWorkflowHandle,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import type { SetFailure } from '../../../activities/volume-sets/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { ContinueAsNewState, ExecutionState } from '../carry.ts';
import { failure, stuckFailure } from '../failure.ts';
import { type AbandonedAttempt, adoptAbandonedAttempts } from '../interceptors/abandoned-attempts.ts';
import { type JournalState, reportWait, setActivitySummary } from '../journal.ts';
import type { RecoveryRun } from '../recovery-run.ts';
import { inFlightMs } from '../retries.ts';
import type { Step } from '../scenario.ts';
import type { MemberState } from './confirm-plans.ts';

export interface StepFailure extends SetFailure {
  readonly stepId: string;
}

/** What a run learns from its hand-over, besides the state of its steps. */
export interface Received {
  /** The first checkpoint has been saved. */
  readonly hasCheckpoint?: boolean;
  readonly failure?: StepFailure | undefined;
  /** The parent has ended without a hand-over, so the progress must be read from the cluster. */
  readonly isBehind?: true;
}

export interface HandOver
  extends Received,
    Pick<ExecutionState, 'memory' | 'undo'>,
    Pick<JournalState, 'steps' | 'executionStartedAt'> {
  /** So that a recorded signal is useless for a later run. */
  readonly recoveryId: string;
  /** The entries that the parent has added. */
  readonly timeline: JournalState['timeline'];
  readonly abandoned: readonly AbandonedAttempt[];
}

export const handOverSignal = defineSignal<[HandOver]>('hand-over');

/** From a member that was paused or cancelled. */
export const leaveBatchSignal = defineSignal<[RecoveryIdentity]>('leave-batch');

/** Each request also shows that the parent is still running. */
const leaveRequestInterval = '30 seconds';

export function awaitsHandOver(state: ContinueAsNewState | undefined): state is MemberState {
  return state !== undefined && 'work' in state && state.awaitsHandOver === true;
}

/** Returns the state to continue with. A cancel takes effect afterwards, because the rollback needs that state. */
export async function receiveHandOver(run: RecoveryRun, start: MemberState): Promise<MemberState & Received> {
  const { state } = run.journal;
  state.executionStartedAt ??= Date.now();
  run.journal.enter('executing');
  setActivitySummary('Recover together with the other volumes');
  reportWait(`${workflowInfo().parent?.workflowId} runs the first steps`);
  const handOver = await CancellationScope.nonCancellable(() => waitForHandOver(run));
  if (handOver === null) {
    run.journal.note('The parent recovery has ended, so this one continues alone');
    const expiresAt = Date.now() + inFlightMs;
    adoptAbandonedAttempts([{ activityType: 'the parent recovery', expiresAt, delaysNextCall: true }]);
    return { ...start, isBehind: true };
  }
  const { recoveryId: _checked, steps, executionStartedAt, timeline, abandoned, ...received } = handOver;
  Object.assign(state, { steps, executionStartedAt: executionStartedAt ?? state.executionStartedAt });
  state.timeline = [...state.timeline, ...timeline].sort((one, other) => one.at - other.at);
  adoptAbandonedAttempts(abandoned);
  return { ...start, ...received };
}

/** Null if the parent has ended. */
async function waitForHandOver({ identity, scope, gate }: RecoveryRun): Promise<HandOver | null> {
  let handOver: HandOver | null = null;
  setHandler(handOverSignal, (given) => {
    // An error would end the recovery.
    const isValid = given?.recoveryId === identity.recoveryId && [given.steps, given.timeline].every(Array.isArray);
    if (isValid) handOver ??= given;
  });
  await condition(() => handOver !== null || scope.consideredCancelled || gate.paused);
  while (handOver === null && (await requestLeave(identity)))
    await condition(() => handOver !== null, leaveRequestInterval);
  return handOver;
}

/** False if the parent has ended. */
async function requestLeave(identity: RecoveryIdentity): Promise<boolean> {
  const { parent } = workflowInfo();
  if (parent === undefined) return false;
  try {
    await getExternalWorkflowHandle(parent.workflowId, parent.runId).signal(leaveBatchSignal, identity);
    return true;
  } catch {
    return false;
  }
}

/** The step that has failed in the batch fails once more without running, so that the operator is asked at once. */
export function withBatchFailure(steps: readonly Step[], failed: StepFailure | undefined): readonly Step[] {
  if (failed === undefined) return steps;
  const { stepId, code, message, next, isStuck } = failed;
  let isReported = false;
  const failOnce = (step: Step): Promise<string> => {
    if (isReported) return step.run();
    isReported = true;
    return Promise.reject((isStuck ? stuckFailure : failure)(code, message, next));
  };
  return steps.map((step) => (step.id === stepId ? { ...step, run: () => failOnce(step) } : step));
}
