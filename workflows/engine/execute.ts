import { CancellationScope, CancelledFailure, isCancellation } from '@temporalio/workflow';
import { groupConcurrent } from '../../contracts/recovery/plan.ts';
import type { Decision } from '../../contracts/recovery/progress.ts';
import { AbortRequested, EndedByStep, failureFacts, isStuck } from './failure.ts';
import { flags } from './flags.ts';
import type { Journal } from './journal.ts';
import { setActivitySummary } from './journal.ts';
import type { Step } from './scenario.ts';
import type { Gate } from './steering/gate.ts';
import type { UndoStack } from './undo-stack.ts';
import { type WatchEnd, watchStuckStep } from './watch-stuck-step.ts';

/** Null if this run continues. Callers then await nothing, because an extra promise could reorder the commands of existing histories. */
export type Continuation = Promise<void> | null;

export interface Execution {
  readonly journal: Journal;
  readonly gate: Gate;
  readonly undo: UndoStack;
  /** Called when nothing is in flight. May continue as new. */
  readonly atBoundary: () => Continuation;
  /** Called before each step, and with null after the last. Null if the run saves no checkpoints. */
  readonly checkpoints: { before(step: Step | null): Promise<void> } | null;
}

/** Runs the remaining steps in order, then restores everything that was suspended. */
export async function executeSteps(steps: readonly Step[], execution: Execution): Promise<void> {
  const { journal, gate, undo, checkpoints } = execution;
  for (const [index, step] of steps.entries()) {
    while (!['done', 'skipped'].includes(journal.step(step.id).state)) {
      await gate.pass();
      await execution.atBoundary();
      if (checkpoints !== null) await checkpoints.before(step);
      stopWhenCancelled();
      if (steps[index + 1]?.concurrent && flags.runsStepsConcurrently.isOn()) {
        const [group = []] = groupConcurrent(steps.slice(index));
        await runConcurrently(
          group.filter(({ id }) => !journal.isOver(id)),
          execution,
        );
      } else {
        endStep(step, await beginStep(step, execution, execution.atBoundary), journal);
      }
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

function beginStep(step: Step, execution: Execution, beforeRetry?: () => Continuation): Promise<string | null> {
  execution.undo.begin(step);
  execution.journal.begin(step.id);
  setActivitySummary(step.title);
  return runUntilResolved(step.id, step.title, allowedFor(step), execution, step.run, beforeRetry);
}

/** `detail` is null if an operator skipped the step. */
export function endStep(step: Step, detail: string | null, journal: Journal): void {
  journal.end(step.id, detail === null ? 'skipped' : 'done', detail ?? 'skipped by an operator');
  if (detail === null) journal.state.problems.push(toSkippedProblem(step.target, step.title));
}

/** A step that waits for an operator does not block the others. One that ends the run cancels them, and waits for them before any rollback. */
async function runConcurrently(steps: readonly Step[], execution: Execution): Promise<void> {
  const { journal } = execution;
  const scope = new CancellationScope();
  const errors: unknown[] = [];
  const run = async (step: Step): Promise<void> => {
    try {
      endStep(step, await beginStep(step, execution), journal);
      const running = steps.find(({ id }) => !journal.isOver(id));
      if (running !== undefined) setActivitySummary(running.title);
    } catch (error) {
      errors.push(error);
      scope.cancel();
    }
  };
  await scope.run(() => Promise.all(steps.map(run)));
  if (errors.length > 0) throw errors[0];
}

/**
 * After a cancel that arrived while the last step was finishing, no further step may begin, above all no point of no
 * return. An activity that times out after a cancel must not page an operator either.
 */
export function stopWhenCancelled(): void {
  if (CancellationScope.current().consideredCancelled) throw new CancelledFailure('cancelled between two steps');
}

export function allowedFor(step: Step): readonly Decision[] {
  return step.skippable ? ['retry', 'skip', 'abort'] : ['retry', 'abort'];
}

/** Runs until it succeeds or an operator skips or aborts it. Returns null if skipped. */
export async function runUntilResolved<T>(
  id: string,
  title: string,
  allowed: readonly Decision[],
  { gate, journal }: Pick<Execution, 'gate' | 'journal'>,
  run: () => Promise<T>,
  beforeRetry?: () => Continuation,
): Promise<T | null> {
  for (let failed: { readonly error: unknown } | null = null; ; ) {
    try {
      if (failed !== null) throw failed.error;
      return await run();
    } catch (error) {
      if (isCancellation(error) || error instanceof EndedByStep || error instanceof AbortRequested) throw error;
      journal.note(`${title} ${isStuck(error) ? 'is stuck' : 'failed'}: ${failureFacts(error).message}`);
      const end: WatchEnd<T> = isStuck(error)
        ? await watchStuckStep(gate, { stepId: id, title, error, allowed }, run)
        : await gate.park(id, title, error, allowed);
      if (end === 'skip') return null;
      if (end !== 'retry' && 'value' in end) return end.value;
      failed = end === 'retry' ? null : end;
      if (failed !== null) continue;
      await gate.pass();
      const continuation = beforeRetry?.();
      if (continuation) await continuation;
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
