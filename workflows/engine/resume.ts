/**
 * A run may continue work that has begun elsewhere: in its own previous run (`carry.ts`), in a run that was lost with Temporal's
 * store (`checkpoints/take-over.ts`), or on a worker of an earlier release (`migration/`).
 */

import { CancellationScope, workflowInfo } from '@temporalio/workflow';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import type { Received } from './batch/hand-over.ts';
import type { ExecutionState } from './carry.ts';
import { type ContinueAsNewState, isEarlierState } from './carry.ts';
import { Checkpoints } from './checkpoints/checkpoints.ts';
import type { TakenOver } from './checkpoints/take-over.ts';
import { openingOf } from './checkpoints/take-over.ts';
import { convertRun, convertSteps, readProgress } from './migration/convert-state.ts';
import { findMigration } from './migration/migration.ts';
import type { RecoveryRun } from './recovery-run.ts';
import type { Step } from './scenario.ts';
import type { UndoStack } from './undo-stack.ts';

/** Where the execution of a plan starts. */
export interface Start<Work, Memory> {
  readonly work: Work;
  readonly memory: Memory;
  /** Set after continue-as-new. The run then has the lease already. */
  readonly carried: (ContinueAsNewState & ExecutionState & Received) | null;
  readonly taken: TakenOver | null;
}

export interface Execution<Work, Memory> extends Start<Work, Memory> {
  readonly steps: readonly Step[];
  readonly undo: UndoStack;
}

/** Notes the end of a migration, and repeats the questions that it could not forward. */
export function announceMigration(run: RecoveryRun): void {
  const migration = findMigration();
  if (migration === null) return;
  const migrated = CancellationScope.nonCancellable(() => migration.waitUntilLive());
  void migrated.then(() => {
    run.hear('Migrated from an earlier release');
    run.answers.forwardPlanAgain();
  });
}

/** Gives the run the state of the work that it continues. Null if it has no approved plan yet. */
export function resumeWork<Work, Memory>(
  run: RecoveryRun,
  carry: ContinueAsNewState | undefined,
  taken: TakenOver | null,
): Start<Work, Memory> | null {
  if (carry !== undefined && 'work' in carry) {
    run.scopes = carry.scopes;
    return { work: carry.work as Work, memory: carry.memory as Memory, carried: carry, taken };
  }
  if (taken === null) return null;
  const { work, effectsOf, outcomeScope } = taken.basis;
  run.journal.state.effectsOf = effectsOf;
  if (outcomeScope !== undefined) run.journal.state.outcomeScope = outcomeScope;
  return { work: work as Work, memory: taken.position.memory as Memory, carried: null, taken };
}

/**
 * Opens the checkpoints, and finds out how far other runs have come. Resolves to the result if an earlier release has reported one.
 * Null if there is nothing to read.
 */
export function catchUp<Work, Memory>(
  run: RecoveryRun,
  { input, settings }: Admitted<RecoveryInput>,
  { work, memory, carried, taken, steps, undo }: Execution<Work, Memory>,
): Promise<RecoveryResult | null> | Promise<void> | null {
  const migration = findMigration();
  const hasVolumes = steps.some(({ observed }) => observed !== undefined);
  const keepsEarlierSteps = hasVolumes && migration?.recording.hasEnded;
  const isConverted = !keepsEarlierSteps && convertSteps(run.journal, steps);
  // A lost run's changes may be rolled back only after this run has acquired the scopes.
  run.undo = undo;
  if (run.journal.state.checkpoints !== undefined) {
    const isFirstRun = workflowInfo().continuedFromExecutionRunId === undefined;
    const isOpened = carried !== null && (!isFirstRun || carried.hasCheckpoint === true);
    const opening = !isOpened || isConverted ? openingOf(run, input, work, taken) : {};
    run.checkpoints = new Checkpoints(run, settings, { memory, undo: undo.record }, opening);
  }
  if (migration !== null && (hasVolumes || migration.hasCalled('runSteps'))) {
    migration.convert(work);
    run.journal.enter('executing');
    return convertRun(run, migration, steps, undo);
  }
  const isBehind = taken !== null || isConverted || isEarlierState(carried) || carried?.isBehind === true;
  return hasVolumes && isBehind ? readProgress(run, steps, undo) : null;
}
