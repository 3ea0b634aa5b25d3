/**
 * The engine runs every scenario through one lifecycle: assess, plan, approve, execute, verify, report. A scenario
 * supplies only the domain logic, as defined in `scenario.ts`. `resume.ts` has the takeover and the migration.
 */

import { CancellationScope, ContinueAsNew, workflowInfo } from '@temporalio/workflow';
import type { Slug } from '../../contracts/catalogue.ts';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { memoLimits } from '../../contracts/recovery/search-attributes.ts';
import { checkFormat } from '../../errors/formats.ts';
import { plural } from '../../lib/text.ts';
import { awaitsHandOver, receiveHandOver, withBatchFailure } from './batch/hand-over.ts';
import { type ContinueAsNewState, continueIfHistoryIsLong } from './carry.ts';
import { resume, takeOver } from './checkpoints/take-over.ts';
import { close, closeAfter } from './close.ts';
import { executeSteps } from './execute.ts';
import { setActivitySummary } from './journal.ts';
import { acquireLease } from './lease.ts';
import { listRestoredFrom } from './listing.ts';
import { findMigration } from './migration/migration.ts';
import { resumePlanning } from './migration/resume-planning.ts';
import { verifyOutcome } from './outcome.ts';
import { attempt, planAndApprove } from './plan-and-approve.ts';
import { RecoveryRun } from './recovery-run.ts';
import { announceMigration, catchUp, type Execution, resumeWork, type Start } from './resume.ts';
import { admitRecovery } from './retries.ts';
import type { Scenario } from './scenario.ts';
import { registerHandlers } from './steering/handlers.ts';
import { UndoStack } from './undo-stack.ts';
import type { Verification } from './verify.ts';
import { problemsOf, verifyAll } from './verify.ts';

const lateCancelNote = 'The cancel request arrived after the last step, so nothing was rolled back';

/**
 * Invariants:
 * 1. Nothing changes before there is a plan and, if approval is required, before that exact plan is approved.
 * 2. A rollback is registered before its step, and every `put-back` runs however the run ends.
 * 3. Any cancel ends with a result that states what was rolled back and what was left.
 * 4. A step that exhausts its retries waits for an operator. It never ends the run by itself.
 * 5. Handlers are registered before the first await and finish before the run ends.
 */
export async function runRecovery<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  input: Input,
  carry?: ContinueAsNewState,
): Promise<RecoveryResult> {
  // This fails the workflow task, not the workflow, so a worker of the newer release can continue the recovery.
  checkFormat('recovery-state', `workflow ${workflowInfo().workflowId}`, carry);
  const run = new RecoveryRun(scenario.slug, input, carry?.journal ?? null);
  registerHandlers(run);
  announceMigration(run);
  try {
    const result = await run.scope.run(() => lifecycle(scenario, input, run, carry));
    if (run.scope.consideredCancelled) run.remark({ notes: [lateCancelNote] });
    return run.forStarter(await CancellationScope.nonCancellable(() => close(run, result)));
  } catch (error) {
    if (error instanceof ContinueAsNew) throw error;
    return run.forStarter(await CancellationScope.nonCancellable(() => closeAfter(run, error)));
  }
}

/** An `await` only stands where something may be in flight, because an extra promise can reorder the commands of existing histories. */
async function lifecycle<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  input: Input,
  run: RecoveryRun,
  carry: ContinueAsNewState | undefined,
): Promise<RecoveryResult> {
  // Admit
  const admission = carry === undefined ? await admit(scenario.slug, input, run) : { value: carry.admitted };
  if ('ended' in admission) return admission.ended;
  const admitted = admission.value as Admitted<Input>;
  run.admit(admitted, scenario.target(admitted.input), scenario.actsOn?.(admitted.input));

  // Resume, or plan and wait for the approval
  const mayBeLost = carry === undefined && scenario.checkpointed && admitted.settings.checkpoints;
  const taken = mayBeLost ? await takeOver(scenario, admitted, run) : null;
  if (taken !== null && 'result' in taken) return taken.result;
  const carried = awaitsHandOver(carry) ? await receiveHandOver(run, carry) : carry;
  const start =
    resumeWork<Work, Memory>(run, carried, taken) ?? (await agreeOnPlan(scenario, { input, admitted, carry }, run));
  if ('result' in start) return start.result;
  const execution = prepareExecution(scenario, admitted, run, start);
  const { work, memory, steps, undo } = execution;

  // Lease
  const refused = execution.carried === null ? await acquireLease(scenario.scopes(work), run) : null;
  if (refused !== null) return refused;
  const catchingUp = catchUp(run, admitted, execution);
  const earlierResult = catchingUp && (await catchingUp);
  if (earlierResult) return earlierResult;
  if (taken !== null) resume(taken, steps, undo, run);

  // Execute
  run.journal.enter('executing');
  run.journal.state.executionStartedAt ??= Date.now();
  await executeSteps(steps, {
    journal: run.journal,
    gate: run.gate,
    undo,
    checkpoints: run.checkpoints,
    atBoundary: () =>
      continueIfHistoryIsLong(run, input, { admitted, work, memory, undo: undo.record, scopes: run.scopes }),
  });

  // Verify
  run.journal.enter('verifying');
  await run.gate.pass();
  setActivitySummary('Verify');
  const checks = recordChecks(run, await verifyAll(run.listChecks(), run.gate));
  const isAvailable = await verifyOutcome(run, 'after-change', scenario.listRestored?.(memory));
  return conclude(run, { ...checks, isAvailable }, () => scenario.restoredFrom?.(work, memory) ?? []);
}

function admit(
  slug: Slug,
  input: RecoveryInput,
  run: RecoveryRun,
): ReturnType<typeof attempt<Admitted<RecoveryInput>>> {
  return attempt(run, 'admit', 'Admission', () =>
    admitRecovery({ slug, input: input as unknown as Record<string, unknown> }),
  );
}

async function agreeOnPlan<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { input, admitted, carry }: { input: Input; admitted: Admitted<Input>; carry: ContinueAsNewState | undefined },
  run: RecoveryRun,
): Promise<{ work: Work } | { result: RecoveryResult }> {
  const approved = carry !== undefined && 'approved' in carry ? carry.approved : null;
  const migration = findMigration();
  const resumed = migration === null ? { approved } : await resumePlanning(scenario, admitted, run, migration);
  if (!('approved' in resumed)) return resumed;
  // Only a workflow can start a child, so a client cannot use this to bypass approval.
  const isPart = workflowInfo().parent !== undefined;
  return planAndApprove(scenario, admitted, run, {
    isPart,
    agreed: isPart && input.approval === 'automatic',
    approved: resumed.approved,
    wasAsked: migration?.recording.milestones.some(({ kind }) => kind === 'asked') ?? false,
    beforeRepeating: (hash) => continueIfHistoryIsLong(run, input, { admitted, approved: hash }),
  });
}

function prepareExecution<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { settings }: Admitted<Input>,
  run: RecoveryRun,
  given: Start<Work, Memory> | { readonly work: Work },
): Execution<Work, Memory> {
  const start =
    'memory' in given ? given : { work: given.work, memory: scenario.memory(given.work), carried: null, taken: null };
  const { work, memory, carried, taken } = start;
  run.addition = () => scenario.report?.(work, memory, run.journal.state.startedAt) ?? {};
  run.listChecks = () => scenario.verify(work, memory, run.context(settings));
  const steps = withBatchFailure(scenario.steps(work, memory, run.context(settings)), carried?.failure);
  const registered = carried?.undo ?? taken?.position.undo ?? { registered: [], committed: null };
  return { ...start, steps, undo: new UndoStack(registered, steps, run.journal) };
}

interface RecordedChecks {
  readonly passed: number;
  /** How much evidence the steps had recorded. */
  readonly before: number;
  readonly lacksOnlyCapacity: boolean | undefined;
}

function recordChecks(run: RecoveryRun, { evidence, lacksOnlyCapacity, ...remarks }: Verification): RecordedChecks {
  const { state } = run.journal;
  const before = state.evidence.length;
  run.remark(remarks);
  state.evidence.push(...evidence);
  state.problems.push(...problemsOf(evidence));
  return { passed: evidence.filter(({ outcome }) => outcome === 'proved').length, before, lacksOnlyCapacity };
}

function conclude(
  run: RecoveryRun,
  { passed, before, lacksOnlyCapacity, isAvailable }: RecordedChecks & { readonly isAvailable: boolean },
  listRestorePoints: () => readonly string[],
): RecoveryResult {
  const { state } = run.journal;
  if (isAvailable && lacksOnlyCapacity)
    run.remark({ notes: ['The applications are back. Only spare capacity is missing'] });
  state.verifiedAt = Date.now();
  run.journal.note(`Verification: ${passed} of ${plural(state.evidence.length - before, 'check')} passed`);
  if (state.problems.length > 0) return { status: 'partial', problems: [...state.problems] };
  const restoredFrom = listRestorePoints().slice(0, memoLimits.points);
  if (restoredFrom.length > 0) state.restoredFrom = restoredFrom;
  listRestoredFrom(restoredFrom);
  return { status: 'recovered', summary: state.plan?.summary ?? '' };
}
