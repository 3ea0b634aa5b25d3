/** A child recovery whose steps its parent runs, until it hands the recovery over (`hand-over.ts`). */

import { CancellationScope, getExternalWorkflowHandle, isCancellation } from '@temporalio/workflow';
import type { SaveCheckpointInput } from '../../../activities/storage/checkpoints/contract.ts';
import type { SetFailure } from '../../../activities/volume-sets/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import { groupConcurrent } from '../../../contracts/recovery/plan.ts';
import { isCheckpointDue, placeOf, serializePosition } from '../checkpoints/checkpoints.ts';
import { openingOf } from '../checkpoints/take-over.ts';
import { listUnexpired } from '../interceptors/abandoned-attempts.ts';
import { Journal } from '../journal.ts';
import { saveBatchCheckpoints } from '../retries.ts';
import type { Scenario, ScenarioContext, Step } from '../scenario.ts';
import { UndoStack } from '../undo-stack.ts';
import type { MemberState } from './confirm-plans.ts';
import { type HandOver, handOverSignal, type StepFailure } from './hand-over.ts';

export class BatchMember<Work, Memory> {
  readonly identity: RecoveryIdentity;
  readonly context: ScenarioContext;
  readonly work: Work;
  readonly memory: Memory;
  readonly #input: RecoveryInput;
  readonly #steps: readonly Step[];
  readonly #journal: Journal;
  readonly #undo: UndoStack;
  #hasCheckpoint = false;
  #failure: StepFailure | undefined;
  /** The parent is acting for it. */
  #isBusy = false;
  #isLeaving = false;
  #hasLeft = false;

  constructor(
    scenario: Pick<Scenario<RecoveryInput, never, Work, Memory>, 'steps'>,
    identity: RecoveryIdentity,
    { admitted, work, memory, journal, undo }: MemberState,
    parent: ScenarioContext,
  ) {
    this.identity = identity;
    this.context = { ...parent, ...identity, settings: admitted.settings };
    this.work = work as Work;
    this.memory = memory as Memory;
    this.#input = admitted.input;
    this.#steps = scenario.steps(this.work, this.memory, this.context);
    this.#journal = new Journal({ ...journal, timeline: [] }, Date.now, () => {});
    this.#undo = new UndoStack(undo, this.#steps, this.#journal);
  }

  get isInBatch(): boolean {
    return !this.#isLeaving;
  }

  /** Its first open step, and those that run with it. */
  listNextSteps(): readonly Step[] {
    return groupConcurrent(this.#steps.filter(({ id }) => !this.#journal.isOver(id)))[0] ?? [];
  }

  /** Whether the batch can run its next steps. */
  canContinue(): boolean {
    const steps = this.listNextSteps();
    return steps.length > 0 && steps.every(({ batchStage }) => batchStage !== undefined);
  }

  /** Null if its next steps need none. */
  findCheckpoint(): SaveCheckpointInput | null {
    const { identity, memory, context } = this;
    const { state } = this.#journal;
    if (!isCheckpointDue(this.listNextSteps()[0] ?? null, state, this.#hasCheckpoint)) return null;
    return {
      ...placeOf({ cluster: this.#input.cluster, identity }, context.settings),
      ...identity,
      ...(!this.#hasCheckpoint && openingOf({ journal: this.#journal, identity }, this.#input, this.work, null)),
      position: serializePosition(state, { memory, undo: this.#undo.record }, false),
    };
  }

  noteCheckpoint(): void {
    this.#hasCheckpoint = true;
  }

  begin(step: Step): void {
    this.#journal.state.executionStartedAt ??= Date.now();
    this.#undo.begin(step);
    this.#journal.begin(step.id);
  }

  end({ id }: Step, detail: string): void {
    this.#journal.end(id, 'done', detail);
  }

  fail({ id }: Step, failure: SetFailure): void {
    this.#failure = { ...failure, stepId: id };
    this.leave();
  }

  /** Hands it over, as soon as the parent is not acting for it. */
  leave(): void {
    this.#isLeaving = true;
    if (this.#isBusy || this.#hasLeft) return;
    this.#hasLeft = true;
    const { workflowId, recoveryId } = this.identity;
    const { steps, timeline, executionStartedAt } = this.#journal.state;
    const handOver: HandOver = {
      ...{ recoveryId, steps, timeline, executionStartedAt },
      ...{ memory: this.memory, undo: this.#undo.record },
      ...{ hasCheckpoint: this.#hasCheckpoint, failure: this.#failure, abandoned: listUnexpired() },
    };
    const send = (): Promise<void> =>
      getExternalWorkflowHandle(workflowId, recoveryId).signal(handOverSignal, handOver);
    // It fails only if the child was terminated.
    CancellationScope.nonCancellable(send).catch(() => {});
  }

  /** No member is handed over while `act` runs. */
  static async actFor(members: readonly BatchMember<unknown, unknown>[], act: () => Promise<unknown>): Promise<void> {
    for (const member of members) member.#isBusy = true;
    try {
      await act();
    } finally {
      for (const member of members) {
        member.#isBusy = false;
        if (member.#isLeaving) member.leave();
      }
    }
  }
}

/** A member whose checkpoint is not saved, or that was superseded, finds out why in its own workflow. */
export async function saveDueCheckpoints(members: readonly BatchMember<unknown, unknown>[]): Promise<void> {
  const due = members.flatMap((member) => {
    const checkpoint = member.findCheckpoint();
    return checkpoint === null ? [] : { member, checkpoint };
  });
  if (due.length === 0) return;
  const saved = await orNothing(saveBatchCheckpoints({ checkpoints: due.map(({ checkpoint }) => checkpoint) }));
  for (const [index, { member }] of due.entries()) {
    if (saved[index] === 'saved') member.noteCheckpoint();
    else member.leave();
  }
}

/** The results of a write for many members; none if it has failed as a whole. */
export function orNothing<Result>(results: Promise<readonly Result[]>): Promise<readonly Result[]> {
  return results.catch((error: unknown) => (isCancellation(error) ? Promise.reject(error) : []));
}
