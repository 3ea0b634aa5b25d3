/**
 * Continues work that an earlier release or a lost run has begun, from its plan and its recovery ID (docs/decisions/migrate-open-runs.md).
 * The progress of the volumes is read from the cluster and EC2.
 */

import { CancellationScope, proxyActivities } from '@temporalio/workflow';
import type { Recording } from '../../../contracts/migration.ts';
import { notificationsWorkflowType } from '../../../contracts/notifications/contract.ts';
import { isVolumeStepId } from '../../../contracts/recovery/earlier-releases.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { planLine } from '../build-plan.ts';
import { endStep, runUntilResolved, stopWhenCancelled } from '../execute.ts';
import { AbortRequested, failure } from '../failure.ts';
import { type Journal, setActivitySummary } from '../journal.ts';
import type { RecoveryRun } from '../recovery-run.ts';
import { changing } from '../retries.ts';
import type { Step } from '../scenario.ts';
import type { UndoStack } from '../undo-stack.ts';
import type { Migration } from './migration.ts';

/** Whether each step of the plan still exists, or has become part of a transition of the volumes. Pure. */
export function canConvert(plan: Pick<Plan, 'steps'>, steps: readonly Step[]): boolean {
  const ids = new Set(steps.map(({ id }) => id));
  const hasVolumes = steps.some(({ observed }) => observed !== undefined);
  return plan.steps.every(({ id }) => ids.has(id) || (hasVolumes && isVolumeStepId(id)));
}

/**
 * Gives the plan the steps of this release, and returns whether they differ. Another step keeps its state, and one that the approved plan
 * lacks does not run.
 */
export function convertSteps(journal: Journal, steps: readonly Step[]): boolean {
  const { plan, steps: earlier } = journal.state;
  if (plan === null || plan.steps.map(({ id }) => id).join() === steps.map(({ id }) => id).join()) return false;
  if (!canConvert(plan, steps)) throw failure('internal', 'the plan has a step that this release does not know');
  journal.setPlan({ ...plan, steps: steps.map(planLine) });
  for (const { id } of steps.filter(({ observed }) => observed === undefined)) {
    const known = earlier.find((one) => one.id === id);
    Object.assign(journal.step(id), known ?? { state: 'done', detail: 'not part of the approved plan' });
  }
  return true;
}

/** Ends the steps that have happened, and registers the rollbacks of all that may have begun. Ignores a cancel, whose rollback needs this. */
export async function readProgress(run: RecoveryRun, steps: readonly Step[], undo: UndoStack): Promise<void> {
  const title = 'Read the progress of the volumes';
  const observed = steps.filter((step) => step.observed !== undefined);
  for (const step of observed) undo.register(step);
  setActivitySummary(title);
  for (const read of new Set(observed.flatMap((step) => step.observed?.readState ?? [])))
    await CancellationScope.nonCancellable(() =>
      runUntilResolved('read-progress', title, ['retry', 'abort'], run, read),
    );
  for (const step of observed.filter((one) => one.observed?.hasHappened())) {
    undo.begin(step);
    if (!run.journal.isOver(step.id)) run.journal.end(step.id, 'done', 'done before this run took over');
  }
}

/** For a run that an earlier release was executing. Returns its result if that release has reported one. */
export async function convertRun(
  run: RecoveryRun,
  migration: Migration,
  steps: readonly Step[],
  undo: UndoStack,
): Promise<RecoveryResult | null> {
  const { journal } = run;
  const { report, lastStatus, hasEnded } = migration.recording;
  if (migration.hasCalled(notificationsWorkflowType)) journal.state.notices ??= 1;
  const recorded: Report | null = JSON.parse(report ?? 'null');
  if (recorded !== null) run.adoptReport(recorded);
  else if (hasEnded) showBegunSteps(journal, migration.recording);
  if (recorded !== null && hasEnded) journal.enter('done');
  await CancellationScope.nonCancellable(async () => {
    await migration.waitUntilLive();
    await endRunningActivities(migration);
    if (recorded !== null) return;
    await readProgress(run, steps, undo);
    await restoreMemory(run, migration, steps, undo);
  });
  if (recorded?.result) return recorded.result;
  stopWhenCancelled();
  if (recorded !== null || lastStatus === 'rolling-back')
    throw new AbortRequested('an earlier release', 'it had started to roll back');

  const next = steps.find(({ id }) => !journal.isOver(id));
  if (lastStatus === 'needs-operator' && next !== undefined) {
    // The operator may be about to abort, or be repairing something by hand.
    const waiting = failure(
      'not-yet',
      'the recovery was waiting for an operator when it was upgraded',
      'Decide `retry` to repeat the step and see its error, or `abort` to roll back.',
    );
    await run.gate.park(next.id, next.title, waiting, ['retry', 'abort']);
  }
  return null;
}

/** A terminated run can read nothing, so it keeps its own steps, and the summaries of its activities show how far it came. */
function showBegunSteps({ state: { steps } }: Journal, { begunSteps }: Recording): void {
  // Steps for different PVCs share a title, which only shows that the first of them has begun.
  const last = Math.max(-1, ...Object.keys(begunSteps).map((title) => steps.findIndex((step) => step.title === title)));
  for (const [index, step] of steps.slice(0, last + 1).entries()) {
    step.state = index === last ? 'running' : 'done';
    step.startedAt = begunSteps[step.title] ?? null;
  }
}

/** This release may not have their types, and what is unfinished is repeated. */
async function endRunningActivities(migration: Migration): Promise<void> {
  const ended = migration.listRunning().map(({ name, seq, isCancelRequested }) => {
    const scope = new CancellationScope();
    const result = scope.run(async () => proxyActivities({ ...changing, activityId: String(seq) })[name]?.());
    if (!isCancelRequested) scope.cancel();
    return result;
  });
  await Promise.allSettled(ended);
}

/** The other steps keep their state in `memory`. They get it back from the results of their activities, without sending anything. */
async function restoreMemory(
  run: RecoveryRun,
  migration: Migration,
  steps: readonly Step[],
  undo: UndoStack,
): Promise<void> {
  const { journal, checkpoints } = run;
  run.checkpoints = null;
  migration.answersFromRecord = true;
  for (const step of steps.filter(({ id }) => !journal.isOver(id))) {
    // Its progress has been read, and merely calling it could count as its commit.
    if (step.observed !== undefined && step.pointOfNoReturn !== undefined) break;
    undo.register(step);
    const detail = await step.run().catch(() => null);
    if (detail === null && !migration.wasSkipped(step.id)) break;
    undo.begin(step);
    endStep(step, detail, journal);
  }
  migration.answersFromRecord = false;
  run.checkpoints = checkpoints;
}
