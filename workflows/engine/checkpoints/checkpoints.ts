/**
 * Checkpoints record a recovery outside Temporal, so that another run can finish it (docs/temporal-loss.md).
 * Invariants:
 * 1. A checkpoint is saved before each step that changes anything, so a successor repeats at most that step and those
 * that run with it.
 * 2. The checkpoint records the start of a rollback, so a successor never continues from reverted changes.
 * 3. A superseded run neither continues nor rolls back: its changes belong to its successor.
 */
import { ApplicationFailure, CancelledFailure } from '@temporalio/workflow';
import type { OutcomeScope } from '../../../activities/kubernetes/outcome/contract.ts';
import type { CheckpointPlace, SaveCheckpointInput } from '../../../activities/storage/checkpoints/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { RecoveryInput, RunSettings } from '../../../contracts/recovery/input.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { Problem } from '../../../contracts/recovery/result.ts';
import type { Code } from '../../../errors/codes.ts';
import { isOutageAccepted } from '../bucket-outage.ts';
import { type Execution, runUntilResolved } from '../execute.ts';
import { type JournalState, setActivitySummary } from '../journal.ts';
import { closingActivities, saveCheckpoint } from '../retries.ts';
import type { Step } from '../scenario.ts';
import type { UndoRecord } from '../undo-stack.ts';

export interface Basis {
  /** The recovery id on the changed resources, which is that of the run that created the plan. */
  readonly effectsOf: string;
  readonly input: RecoveryInput;
  readonly plan: Plan;
  readonly work: unknown;
  readonly outcomeScope?: OutcomeScope;
}

export interface Position {
  /** The number of steps before the first unfinished one. Unless the run is rolling back, the next one may have begun. */
  readonly through: number;
  readonly skipped: readonly string[];
  readonly undoing: boolean;
  readonly memory: unknown;
  readonly undo: UndoRecord;
  readonly problems: readonly Problem[];
}

/** Saved only with the first checkpoint of a run. */
export type Opening = Pick<SaveCheckpointInput, 'basis' | 'supersedes'>;

interface Run extends Pick<Execution, 'gate' | 'journal'> {
  readonly cluster: string;
  readonly identity: RecoveryIdentity;
}

const checkpointStep = { id: 'checkpoint', title: 'Save the checkpoint' } as const;

export function placeOf(
  { cluster, identity }: Pick<Run, 'cluster' | 'identity'>,
  { region, artefactBucket }: RunSettings,
): CheckpointPlace {
  return { region, bucket: artefactBucket, cluster, workflowId: identity.workflowId };
}

export function supersededFailure(): ApplicationFailure {
  const type: Code = 'run-superseded';
  return ApplicationFailure.nonRetryable(
    'a run on another Temporal has taken over this recovery, or discarded its checkpoint',
    type,
  );
}

/** Whether a checkpoint precedes the step, or follows the last if that is null. `isOpened`: the first one has been saved. Pure. */
export function isCheckpointDue(
  step: Step | null,
  { checkpoints, isBatched }: JournalState,
  isOpened: boolean,
): boolean {
  if (checkpoints !== 'kept') return false;
  if (!isOpened) return true;
  if (step?.effect === 'read' && step.undo === null && step.pointOfNoReturn === undefined) return false;
  // A successor can read the progress of these steps. Before a deletion, a member of a batch must know if it is superseded.
  const isReadable = step === null || (step.observed !== undefined && step.effect !== 'delete');
  return !(isBatched === true && isReadable);
}

/** The JSON of a `Position`. Pure. */
export function serializePosition(
  { steps, problems }: JournalState,
  live: Pick<Position, 'memory' | 'undo'>,
  undoing: boolean,
): string {
  const skipped = steps.filter(({ state }) => state === 'skipped').map(({ id }) => id);
  const open = steps.findIndex(({ state }) => state !== 'done' && state !== 'skipped');
  const through = open < 0 ? steps.length : open;
  return JSON.stringify({ ...live, through, skipped, undoing, problems } satisfies Position);
}

export class Checkpoints {
  readonly #run: Run;
  readonly #place: CheckpointPlace;
  readonly #live: Pick<Position, 'memory' | 'undo'>;
  #opening: Opening;
  #superseded = false;
  #isClosed = false;

  constructor(run: Run, settings: RunSettings, live: Pick<Position, 'memory' | 'undo'>, opening: Opening) {
    this.#run = run;
    this.#place = placeOf(run, settings);
    this.#live = live;
    this.#opening = opening;
  }

  get superseded(): boolean {
    return this.#superseded;
  }

  /** Whether the first checkpoint has been saved. Continue-as-new waits for it, because it does not carry the basis. */
  get opened(): boolean {
    return this.#opening.basis === undefined || this.#run.journal.state.checkpoints !== 'kept';
  }

  /**
   * Call before each step, and with null after the last. If saving fails, an operator may continue without
   * checkpoints.
   */
  async before(step: Step | null): Promise<void> {
    if (!isCheckpointDue(step, this.#run.journal.state, this.opened)) return;
    setActivitySummary(checkpointStep.title);
    await this.#saveOrAsk();
    if (this.#superseded) throw supersededFailure();
    if (step !== null) await this.#run.gate.pass();
  }

  /** Call within a step. A superseded run cancels that step, because a failure would wait for an operator. */
  async during(): Promise<void> {
    if (this.#run.journal.state.checkpoints === 'kept') await this.#saveOrAsk();
    if (this.#superseded) throw new CancelledFailure(supersededFailure().message);
  }

  #giveUp(): void {
    const { journal } = this.#run;
    journal.state.checkpoints = 'given-up';
    journal.note(
      'Continuing without checkpoints. If Temporal is lost before this run ends, discard the last checkpoint',
    );
  }

  async undoing(): Promise<void> {
    if (this.#run.journal.state.checkpoints === 'kept') await this.#save(this.#position(true));
  }

  async end(): Promise<void> {
    await this.#save(null, closingActivities(isOutageAccepted(this.#run.journal.state)).saveCheckpoint);
  }

  async #saveOrAsk(): Promise<void> {
    const { id, title } = checkpointStep;
    const save = () => this.#save(this.#position(false));
    if ((await runUntilResolved(id, title, ['retry', 'skip', 'abort'], this.#run, save)) === null) this.#giveUp();
  }

  #position(undoing: boolean): string {
    return serializePosition(this.#run.journal.state, this.#live, undoing);
  }

  async #save(position: string | null, save = saveCheckpoint): Promise<void> {
    if (this.#superseded || this.#isClosed) return;
    this.#superseded =
      (await save({ ...this.#place, ...this.#run.identity, ...this.#opening, position })) === 'superseded';
    this.#isClosed = position === null;
    this.#opening = {};
  }
}
