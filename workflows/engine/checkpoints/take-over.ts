import { isCancellation } from '@temporalio/workflow';
import type { FoundCheckpoint, LostRun } from '../../../activities/storage/checkpoints/contract.ts';
import type { Admitted, RecoveryInput, RunSettings } from '../../../contracts/recovery/input.ts';
import { groupConcurrent, type Plan, sumSeconds } from '../../../contracts/recovery/plan.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { hashJson } from '../../../lib/canonical-json.ts';
import { formatTime } from '../../../lib/text.ts';
import { haveSameSteps, planLine } from '../build-plan.ts';
import { AbortRequested, failureFacts } from '../failure.ts';
import { setActivitySummary } from '../journal.ts';
import { canConvert } from '../migration/convert-state.ts';
import { withoutOutline } from '../outline.ts';
import { attempt } from '../plan-and-approve.ts';
import type { RecoveryRun } from '../recovery-run.ts';
import { findLostRun, saveCheckpoint } from '../retries.ts';
import type { Scenario, Step } from '../scenario.ts';
import type { UndoStack } from '../undo-stack.ts';
import { type Basis, type Opening, type Position, placeOf } from './checkpoints.ts';

export interface TakenOver {
  /** Recovery id of the lost run. */
  readonly from: string;
  readonly basis: Basis;
  readonly position: Position;
}

const title = 'Search for a lost run';

/**
 * Offers to finish the run that had this workflow id when Temporal's store was lost; null if there is none. Approval
 * is always required: only an operator can confirm that the old Temporal is gone and that nothing was repaired
 * manually since.
 */
export async function takeOver<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { input, settings }: Admitted<Input>,
  run: RecoveryRun,
): Promise<TakenOver | { result: RecoveryResult } | null> {
  const found = await findCheckpoint(run, settings);
  if (found === null && input.discardCheckpoint !== undefined) {
    run.journal.note(`\`discardCheckpoint\` has no effect: checkpoint ${input.discardCheckpoint} was not found`);
  }
  if (found === null) return null;
  if (found.kind === 'unreadable' && found.code !== undefined) return { result: run.ending(found.code, found.reason) };
  if (input.discardCheckpoint === found.checkpointId) return input.dryRun ? null : discard(found, run, settings);
  if (found.kind === 'unreadable') return unusable(found, found.reason, run);
  const basis: Basis = JSON.parse(found.basis);
  const position: Position = JSON.parse(found.position);
  if (!canContinue(scenario, basis, run, settings)) {
    return unusable(found, `run ${found.recoveryId} was planned by a Rekindle release with different steps`, run);
  }
  const plan = takeOverPlan(found, basis, position);
  run.journal.adopt(plan);
  for (const step of run.journal.state.steps.slice(0, position.through)) {
    step.state = position.skipped.includes(step.id) ? 'skipped' : 'done';
    step.detail = 'by the lost run';
  }
  if (input.dryRun) return { result: { status: 'planned', planHash: plan.hash, summary: plan.summary } };
  run.journal.enter('awaiting-approval');
  const refused = await run.askFor();
  if (refused !== null) return { result: run.ending(refused.code, refused.message) };
  run.journal.enter('assessing');
  const again = await attempt(run, 'lost-run', title, () => findLostRun(placeOf(run, settings)));
  if ('ended' in again) return { result: again.ended };
  if (again.value?.checkpointId === found.checkpointId) return { from: found.recoveryId, basis, position };
  const alive = `run ${found.recoveryId} is not lost: its checkpoint changed while this run waited for approval`;
  return { result: run.ending('scope-held', alive) };
}

/** Resumes at the lost run's position. Throws if that run was rolling back, so that this one completes the rollback. */
export function resume({ from, position }: TakenOver, steps: readonly Step[], undo: UndoStack, run: RecoveryRun): void {
  run.journal.state.problems.push(...position.problems);
  if (position.undoing) throw new AbortRequested(`lost run ${from}`, 'it had started to roll back');
  for (const begun of groupConcurrent(steps.filter(({ id }) => !run.journal.isOver(id)))[0] ?? []) undo.begin(begun);
}

/** A successor saves the original plan again, so that it can be taken over too. */
export function openingOf(
  run: Pick<RecoveryRun, 'journal' | 'identity'>,
  input: RecoveryInput,
  work: unknown,
  taken: TakenOver | null,
): Opening {
  const { plan, outcomeScope, effectsOf = run.identity.recoveryId } = run.journal.state;
  if (taken === null) return { basis: JSON.stringify({ effectsOf, input, plan, work, outcomeScope }) };
  // Positions count the steps of this release.
  const basis = { ...taken.basis, plan: { ...taken.basis.plan, steps: plan?.steps } };
  return { basis: JSON.stringify(basis), supersedes: taken.from };
}

/** An unreachable bucket must not block the recovery. The plan then requires approval. */
async function findCheckpoint(run: RecoveryRun, settings: RunSettings): Promise<FoundCheckpoint | null> {
  run.journal.enter('assessing');
  setActivitySummary(title);
  try {
    const found = await findLostRun(placeOf(run, settings));
    run.journal.state.checkpoints = 'kept';
    return found;
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message } = failureFacts(error);
    run.journal.note(
      `${title} failed with ${code}: ${message}. A lost run may exist, and this run saves no checkpoints`,
    );
    run.journal.state.lostRunUnknown = true;
    return null;
  }
}

async function discard(found: FoundCheckpoint, run: RecoveryRun, settings: RunSettings) {
  const lost = found.kind === 'lost' ? { supersedes: found.recoveryId } : { discards: found.checkpointId };
  const answer = await attempt(run, 'checkpoint', 'Discard the checkpoint', () =>
    saveCheckpoint({ ...placeOf(run, settings), ...run.identity, ...lost, position: null }),
  );
  if ('ended' in answer) return { result: answer.ended };
  run.journal.note(`Checkpoint ${found.checkpointId} discarded: the changes of its run are not rolled back`);
  return null;
}

function unusable(found: FoundCheckpoint, reason: string, run: RecoveryRun) {
  return { result: run.ending('checkpoint-unusable', `${reason}; ${howToDiscard(found)}`) };
}

function howToDiscard({ checkpointId }: FoundCheckpoint): string {
  return `to plan from the current state instead, re-run with "discardCheckpoint": "${checkpointId}"`;
}

function canContinue<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { effectsOf, plan, work }: Basis,
  run: RecoveryRun,
  settings: RunSettings,
): boolean {
  try {
    const context = { ...run.context(settings), recoveryId: effectsOf };
    const steps = scenario.steps(work as Work, scenario.memory(work as Work), context);
    return canConvert(plan, steps) || haveSameSteps({ steps: steps.map(planLine) }, plan);
  } catch {
    return false; // the plan data has a shape that this release does not know
  }
}

/** The lost run's plan, with a hash that also covers its position. */
export function takeOverPlan(lost: LostRun, { plan, effectsOf }: Basis, { through, undoing }: Position): Plan {
  const rest = plan.steps.slice(through);
  const what = undoing ? 'finish rolling it back' : `continue at ${rest[0]?.id ?? 'its verification'}`;
  return {
    ...withoutOutline(plan),
    hash: hashJson({ plan: plan.hash, checkpoint: lost.checkpointId }),
    summary: `Take over lost run ${lost.recoveryId} and ${what}: ${plan.summary}`,
    // The plan's steps do not say what their rollbacks delete.
    ...(undoing && { unplanned: [{ stepId: 'rollback', name: 'the rollback' }] }),
    recoveryTimeSeconds: sumSeconds(rest),
    approvalBecause: `run ${lost.recoveryId}, last seen at ${formatTime(lost.savedAt)}, is unknown to this Temporal: confirm that its workers are stopped and that the target has not been repaired manually`,
    warnings: [
      `this is the lost run's plan, and the input of this run is ignored; ${howToDiscard(lost)}`,
      `preconditions and data loss were assessed before ${formatTime(lost.savedAt)}: a step that replaces data also discards everything written since`,
      `changed resources keep the recovery id ${effectsOf}`,
      ...plan.warnings,
    ],
  };
}
