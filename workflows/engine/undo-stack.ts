import { CancellationScope } from '@temporalio/workflow';
import { failureFacts } from './failure.ts';
import { delayForAbandonedAttempts } from './interceptors/abandoned-attempts.ts';
import type { Journal } from './journal.ts';
import { setActivitySummary } from './journal.ts';
import type { Step, StepUndo } from './scenario.ts';

/** The serializable state: the steps with a registered rollback, and whether a point of no return has begun. */
export interface UndoRecord {
  registered: string[];
  committed: string | null;
}

/** Runs a function to completion even if the recovery is cancelled. */
type Shield = (run: () => Promise<void>) => Promise<void>;
const uncancelled: Shield = (run) => CancellationScope.nonCancellable(run);

/**
 * The registered rollbacks. Invariants:
 * 1. A step's rollback is registered before the step begins.
 * 2. Once a point of no return has begun, no `revert` runs. Each is reported as left.
 * 3. Every registered `put-back` runs once at the end, however the run ends.
 * 4. A failed rollback is reported as left, and the others still run.
 * 5. A rollback starts only after the requests of abandoned attempts have expired.
 */
export class UndoStack {
  readonly record: UndoRecord;
  readonly #steps: readonly Step[];
  readonly #journal: Journal;
  readonly #shielded: Shield;

  constructor(record: UndoRecord, steps: readonly Step[], journal: Journal, shielded: Shield = uncancelled) {
    this.#shielded = shielded;
    this.record = record;
    this.#steps = steps;
    this.#journal = journal;
  }

  /** After this call the step may have had its effect. */
  begin(step: Step): void {
    if (step.pointOfNoReturn !== undefined) this.commit(step.pointOfNoReturn);
    this.register(step);
  }

  register(step: Step): void {
    if (step.undo !== null && !this.record.registered.includes(step.id)) this.record.registered.push(step.id);
  }

  commit(reason: string): void {
    this.record.committed ??= reason;
  }

  /** The pending `put-back` rollbacks, latest first. */
  putBacks(): readonly { readonly step: Step; readonly undo: StepUndo }[] {
    return this.#latestFirst().filter(({ undo }) => undo.kind === 'put-back');
  }

  settled(step: Step): void {
    this.record.registered = this.record.registered.filter((id) => id !== step.id);
  }

  /** Rolls back as much as possible. Never throws, and ignores cancellation. */
  async unwind(): Promise<void> {
    delayForAbandonedAttempts();
    const ranFor = new Map<StepUndo['run'], Step>();
    for (const { step, undo } of this.#latestFirst()) {
      const sharing = ranFor.get(undo.run);
      ranFor.set(undo.run, sharing ?? step);
      if (sharing !== undefined) {
        const progress = this.#journal.step(step.id);
        if (progress.state !== 'pending')
          progress.state = this.#journal.step(sharing.id).state === 'left' ? 'left' : 'undone';
      } else if (undo.kind === 'revert' && this.record.committed !== null) {
        this.#leave(step, `${undo.title}: skipped, ${this.record.committed}`);
      } else {
        await this.#shielded(() => this.#takeBack(step, undo));
      }
      this.settled(step);
    }
  }

  async #takeBack(step: Step, undo: StepUndo): Promise<void> {
    setActivitySummary(undo.title);
    try {
      const outcome = await undo.run(this.record.committed !== null);
      if (typeof outcome !== 'string') {
        this.#leave(step, `${undo.title}: ${outcome.left}`);
        return;
      }
      this.#journal.state.undone.push(`${undo.title}: ${outcome}`);
      if (this.#journal.step(step.id).state !== 'pending') this.#journal.end(step.id, 'undone', outcome);
    } catch (error) {
      const { code, message, next } = failureFacts(error);
      this.#leave(step, `${undo.title}: failed with ${code}: ${message}`);
      this.#journal.state.problems.push({ code, target: step.target, message: `${undo.title}: ${message}`, next });
    }
  }

  #leave(step: Step, detail: string): void {
    this.#journal.state.left.push(detail);
    this.#journal.end(step.id, 'left', detail);
  }

  #latestFirst(): { step: Step; undo: StepUndo }[] {
    const found: { step: Step; undo: StepUndo }[] = [];
    for (const step of this.#steps.toReversed()) {
      if (step.undo && this.record.registered.includes(step.id)) found.push({ step, undo: step.undo });
    }
    return found;
  }
}
