import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { JournalState } from './journal.ts';
import type { UndoRecord } from './undo-stack.ts';

/**
 * The state that a recovery carries through continue-as-new, between two steps. JSON only; steps and checks are
 * rebuilt from it.
 */
export interface ContinueAsNewState {
  /** Version of the `recovery-state` format. */
  readonly version?: number;
  readonly journal: JournalState;
  readonly admitted: Admitted<RecoveryInput>;
  readonly work: unknown;
  readonly memory: unknown;
  readonly undo: UndoRecord;
  readonly scopes: readonly string[];
}
