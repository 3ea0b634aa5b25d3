import { allHandlersFinished, condition, continueAsNew, workflowInfo } from '@temporalio/workflow';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import { formats } from '../../errors/formats.ts';
import type { Continuation } from './execute.ts';
import type { JournalState } from './journal.ts';
import { findMigration } from './migration/migration.ts';
import type { RecoveryRun } from './recovery-run.ts';
import type { UndoRecord } from './undo-stack.ts';

/** Before an assessment. */
interface PlanningState {
  /** The hash of the plan that an operator has approved, and that the assessment must confirm. */
  readonly approved: string | null;
}

/** Before a step, or before it is retried. Steps and checks are rebuilt from this. */
export interface ExecutionState {
  readonly work: unknown;
  readonly memory: unknown;
  readonly undo: UndoRecord;
  readonly scopes: readonly string[];
  /** Its parent runs the first steps, together with those of other children. Since version 4, so that an older worker does not run them too. */
  readonly awaitsHandOver?: true;
}

/** The state that a recovery carries through continue-as-new, or with which its parent starts it (`batch/`). JSON only. */
export type ContinueAsNewState = (PlanningState | ExecutionState) & {
  /** Version of the `recovery-state` format. Version 1 is always an `ExecutionState`. */
  readonly version?: number;
  /** The only run whose child may start with this state. */
  readonly parentRunId?: string;
  readonly journal: JournalState;
  readonly admitted: Admitted<RecoveryInput>;
};

/** Before version 3, `memory` did not have the state of the volume sets. */
export function isEarlierState(state: ContinueAsNewState | null): boolean {
  return state !== null && (state.version ?? 1) < 3;
}

/** Continues the recovery in a new run if Temporal says that the history is long. */
export function continueIfHistoryIsLong(
  run: RecoveryRun,
  input: RecoveryInput,
  state: (PlanningState | ExecutionState) & Pick<ContinueAsNewState, 'admitted'>,
): Continuation {
  if (!workflowInfo().continueAsNewSuggested || run.checkpoints?.opened === false) return null;
  // A recorded run that went on here has calls that the next run would not know.
  if (findMigration() !== null) return null;
  return continueRun(run, input, { version: formats['recovery-state'].current, journal: run.journal.state, ...state });
}

async function continueRun(run: RecoveryRun, input: RecoveryInput, next: ContinueAsNewState): Promise<void> {
  await condition(allHandlersFinished);
  await run.announcements.handedOver();
  await continueAsNew(input, next);
}
