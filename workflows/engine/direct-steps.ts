/**
 * Runs a group of steps in one activity (`run-steps.ts`), and applies its result to the run. Invariants:
 * 1. The rollbacks of the whole group are registered first. One is withdrawn only if its step certainly never began.
 * 2. A lost worker repeats the group from its start. So a point of no return or a deletion always begins a new group.
 * 3. A failed step waits for an operator, as it does in the workflow.
 */
import { isCancellation, patched } from '@temporalio/workflow';
import { groupConcurrent } from '../../contracts/recovery/plan.ts';
import type { Decision } from '../../contracts/recovery/progress.ts';
import { assignInPlace } from '../../lib/objects.ts';
import { isOutageAccepted } from './bucket-outage.ts';
import { checkpointStep, supersededFailure } from './checkpoints/checkpoints.ts';
import { allowedFor, endStep, stopWhenCancelled } from './execute.ts';
import { EndedByStep, failure, failureFacts } from './failure.ts';
import { setActivitySummary } from './journal.ts';
import { isMigrated } from './migration/migration.ts';
import { callDirectActivity } from './planner.ts';
import type { RecoveryRun } from './recovery-run.ts';
import { runningSteps } from './retries.ts';
import type { DirectFailure, StepOutcome, StepsRequest, StepsResult } from './run-steps.ts';
import type { ScenarioContext, Step } from './scenario.ts';
import type { UndoStack } from './undo-stack.ts';
import type { Verification } from './verify.ts';

/** A longer wait is shown as a step of its own. */
const briefSeconds = 5;

/** A run that began without direct steps keeps one activity for each call. */
export function mayRunDirectly(): boolean {
  return !isMigrated() && patched('direct-steps');
}

/** The open direct steps from the first of `steps` on that share an activity. A batched run trades finer progress and pauses for speed. */
export function findDirectGroup(steps: readonly Step[], isBatched: boolean): readonly Step[] {
  const joins = ({ effect, pointOfNoReturn, expectedSeconds }: Step): boolean =>
    pointOfNoReturn === undefined &&
    (isBatched ? effect !== 'delete' : effect === 'read' && expectedSeconds <= briefSeconds);
  const groups = groupConcurrent(steps);
  const end = groups.findIndex((group, index) => !group.every((step) => step.direct && (index === 0 || joins(step))));
  return groups.slice(0, end < 0 ? undefined : end).flat();
}

type Execution = Pick<StepsRequest, 'slug' | 'work' | 'memory'> & {
  readonly context: ScenarioContext;
  readonly undo: UndoStack;
  readonly verifiesDirectly: boolean;
};

export class DirectSteps {
  readonly #run: RecoveryRun;
  readonly #execution: Execution;
  #verification: Verification | null | undefined;

  constructor(run: RecoveryRun, execution: Execution) {
    this.#run = run;
    this.#execution = execution;
  }

  run(steps: readonly Step[], index: number): Promise<void> | null {
    if (!steps[index]?.direct) return null;
    const { journal } = this.#run;
    const open = steps.slice(index).filter(({ id }) => !journal.isOver(id));
    const group = findDirectGroup(open, journal.state.isBatched === true);
    return group.length > 0 && this.#isEnabled() ? this.#runGroup(group, group.length === open.length) : null;
  }

  /** Null if the checks must run in the workflow. Its result is null if they must be repeated there. */
  verify(): Promise<Verification | null> | null {
    if (this.#verification !== undefined) return Promise.resolve(this.#verification);
    if (!this.#execution.verifiesDirectly || !this.#isEnabled()) return null;
    const request = { stepIds: [], putBacks: [], checks: { closing: this.#run.checkpoints?.describe(null) } };
    return this.#call(request).then(({ verification = null }) => {
      stopWhenCancelled();
      return verification;
    });
  }

  /** Without the bucket, a step's own activity keeps the definitions in the history. */
  #isEnabled(): boolean {
    return !isOutageAccepted(this.#run.journal.state) && mayRunDirectly();
  }

  async #runGroup(group: readonly Step[], isLast: boolean): Promise<void> {
    const { journal, checkpoints } = this.#run;
    const { undo, verifiesDirectly } = this.#execution;
    const [first = []] = groupConcurrent(group);
    stopWhenCancelled();
    const before = { registered: [...undo.record.registered], committed: undo.record.committed };
    const untouched = group.filter(({ id }) => journal.step(id).state === 'pending');
    for (const step of group) undo.begin(step);
    const checkpoint = checkpoints?.describe(first[0] ?? null);
    for (const { id } of first) journal.begin(id);
    setActivitySummary(first.at(-1)?.title ?? '');
    const putBacks = isLast ? undo.putBacks() : [];
    const verifies = isLast && verifiesDirectly && journal.state.isBatched;
    const result = await this.#call({
      ...{ checkpoint, stepIds: group.map(({ id }) => id), putBacks: putBacks.map(({ step }) => step.id) },
      checks: verifies ? { closing: checkpoints?.describe(null) } : undefined,
    });

    if (!result.isRepeated) {
      const begun = group.filter(({ id }) => result.steps.some((one) => one.id === id));
      Object.assign(undo.record, before);
      for (const step of begun) undo.begin(step);
      for (const { id } of untouched.filter((step) => !begun.includes(step)))
        Object.assign(journal.step(id), { state: 'pending', startedAt: null });
    }
    for (const outcome of result.steps) this.#recordStep(outcome, result.endedAt);
    for (const [index, { step, undo: putBack }] of putBacks.slice(0, result.putBacks.length).entries()) {
      journal.note(`${putBack.title}: ${result.putBacks[index]}`);
      undo.settled(step);
    }
    if (result.checkpoint === 'superseded') throw supersededFailure();
    stopWhenCancelled();

    if (typeof result.checkpoint === 'object') {
      if (await this.#isSkipped(checkpointStep, result.checkpoint, ['retry', 'skip', 'abort'])) checkpoints?.giveUp();
    }
    for (const step of group) {
      const outcome = result.steps.find(({ id }) => id === step.id);
      const failed = outcome && 'failure' in outcome ? outcome.failure : step === group[0] && result.failure;
      if (failed && (await this.#isSkipped(step, failed, allowedFor(step)))) endStep(step, null, journal);
    }
  }

  /** `failure`: the activity itself failed, so any step may have begun. */
  async #call(
    request: Omit<StepsRequest, 'slug' | 'work' | 'memory'>,
  ): Promise<StepsResult & { readonly isRepeated: boolean; readonly failure?: DirectFailure }> {
    const { slug, work, memory, context } = this.#execution;
    try {
      const whole = { ...request, slug, work, memory };
      const { value, isRepeated = false } = await callDirectActivity<StepsResult>(
        'runSteps',
        whole,
        context,
        runningSteps,
      );
      assignInPlace(memory, value.memory);
      this.#verification = value.verification;
      const { checkpoints } = this.#run;
      if (request.checkpoint && typeof value.checkpoint === 'string')
        checkpoints?.accept(request.checkpoint, value.checkpoint);
      if (request.checks?.closing && typeof value.closing === 'string')
        checkpoints?.accept(request.checks.closing, value.closing);
      return { ...value, isRepeated };
    } catch (error) {
      if (isCancellation(error)) throw error;
      return { memory, steps: [], putBacks: [], endedAt: 0, isRepeated: true, failure: failureFacts(error) };
    }
  }

  /** The worker's clock may differ from Temporal's, so only its intervals count. */
  #recordStep(outcome: StepOutcome, activityEndedAt: number): void {
    const { journal } = this.#run;
    const toTime = (at: number): number =>
      Math.max(journal.now() - (activityEndedAt - at), journal.state.timeline.at(-1)?.at ?? 0);
    journal.step(outcome.id).startedAt ??= toTime(outcome.startedAt);
    if ('detail' in outcome) journal.end(outcome.id, 'done', outcome.detail, toTime(outcome.endedAt));
    else journal.begin(outcome.id);
  }

  /** Asks an operator. False means: try again. */
  async #isSkipped(
    { id, title }: Pick<Step, 'id' | 'title'>,
    { code, message, next, isInterruption, ending, alternative }: DirectFailure,
    allowed: readonly Decision[],
  ): Promise<boolean> {
    const { journal, gate } = this.#run;
    if (ending !== undefined) throw new EndedByStep({ code, message, next, ...ending });
    if (alternative !== undefined) await this.#execution.context.bucketOutage.accept({ code, message }, alternative);
    if (isInterruption || alternative !== undefined) return false;
    journal.note(`${title} failed: ${message}`);
    return (await gate.park(id, title, failure(code, message, next), allowed)) === 'skip';
  }
}
