import { CancellationScope, CancelledFailure, isCancellation } from '@temporalio/workflow';
import type { Decision } from '../../contracts/recovery/progress.ts';
import { AbortRequested, EndedByStep, failureFacts } from './failure.ts';
import type { Journal } from './journal.ts';
import { setActivitySummary } from './journal.ts';
import type { Step } from './scenario.ts';
import type { Gate } from './steering/gate.ts';
import type { UndoStack } from './undo-stack.ts';

export interface Execution {
  readonly journal: Journal;
  readonly gate: Gate;
  readonly undo: UndoStack;
  /** Called between steps, when nothing is in flight. May continue as new. */
  readonly betweenSteps: () => Promise<void>;
  /** Called before each step, and with null after the last. Null if the run saves no checkpoints. */
  readonly checkpoints: { before(step: Step | null): Promise<void> } | null;
}

/** Runs the remaining steps in order, then restores everything that was suspended. */
export async function executeSteps(steps: readonly Step[], execution: Execution): Promise<void> {
  const { journal, gate, undo, checkpoints } = execution;
  for (const step of steps) {
    const { state } = journal.step(step.id);
    if (state === 'done' || state === 'skipped') continue;
    await gate.pass();
    await execution.betweenSteps();
    if (checkpoints !== null) await checkpoints.before(step);
    stopWhenCancelled();
    undo.begin(step);
    journal.begin(step.id);
    setActivitySummary(step.title);
    const detail = await runUntilResolved(step.id, step.title, allowedFor(step), execution, step.run);
    if (detail === null) {
      journal.end(step.id, 'skipped', 'skipped by an operator');
      journal.state.problems.push(toSkippedProblem(step.target, step.title));
    } else {
      journal.end(step.id, 'done', detail);
    }
  }
  if (checkpoints !== null) await checkpoints.before(null);
  for (const { step, undo: putBack } of undo.putBacks()) {
    setActivitySummary(putBack.title);
    const detail = await runUntilResolved(step.id, putBack.title, ['retry', 'skip', 'abort'], execution, putBack.run);
    if (detail === null) journal.state.problems.push(toSkippedProblem(step.target, putBack.title));
    else journal.note(`${putBack.title}: ${typeof detail === 'string' ? detail : detail.left}`);
    undo.settled(step);
  }
}

/**
 * After a cancel that arrived while the last step was finishing, no further step may begin, above all no point of no
 * return.
 */
function stopWhenCancelled(): void {
  if (CancellationScope.current().consideredCancelled) throw new CancelledFailure('cancelled between two steps');
}

function allowedFor(step: Step): readonly Decision[] {
  return step.skippable ? ['retry', 'skip', 'abort'] : ['retry', 'abort'];
}

/** Runs until it succeeds or an operator skips or aborts it. Returns null if skipped. */
export async function runUntilResolved<T>(
  id: string,
  title: string,
  allowed: readonly Decision[],
  { gate, journal }: Pick<Execution, 'gate' | 'journal'>,
  run: () => Promise<T>,
): Promise<T | null> {
  for (;;) {
    try {
      return await run();
    } catch (error) {
      if (isCancellation(error) || error instanceof EndedByStep || error instanceof AbortRequested) throw error;
      journal.note(`${title} failed: ${failureFacts(error).message}`);
      if ((await gate.park(id, title, error, allowed)) === 'skip') return null;
      await gate.pass();
    }
  }
}

function toSkippedProblem(target: string, title: string) {
  return {
    code: 'step-skipped' as const,
    target,
    message: `${title} was skipped by an operator`,
    next: 'Perform the step manually, or re-run the recovery.',
  };
}
