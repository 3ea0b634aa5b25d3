/**
 * The engine runs every scenario through one lifecycle: assess, plan, approve, execute, verify, report. A scenario
 * supplies only the domain logic, as defined in `scenario.ts`.
 */

import {
  ApplicationFailure,
  allHandlersFinished,
  CancellationScope,
  ContinueAsNew,
  condition,
  isCancellation,
  workflowInfo,
} from '@temporalio/workflow';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { memoLimits } from '../../contracts/recovery/search-attributes.ts';
import { reportFolder } from '../../contracts/recovery/stored-report.ts';
import { checkFormat } from '../../errors/formats.ts';
import { plural } from '../../lib/text.ts';
import { isOutageAccepted, withSavedLocations } from './bucket-outage.ts';
import { type ContinueAsNewState, continueIfHistoryIsLong, isEarlierState } from './carry.ts';
import { Checkpoints, supersededFailure } from './checkpoints/checkpoints.ts';
import { openingOf, resume, takeOver } from './checkpoints/take-over.ts';
import { executeSteps } from './execute.ts';
import { AbortRequested, EndedByStep, failureFacts } from './failure.ts';
import { flags } from './flags.ts';
import { setActivitySummary } from './journal.ts';
import { listRestoredFrom } from './listing.ts';
import { convertRun, convertSteps, readProgress } from './migration/convert-state.ts';
import { findMigration } from './migration/migration.ts';
import { resumePlanning } from './migration/resume-planning.ts';
import { verifyOutcome } from './outcome.ts';
import { attempt, planAndApprove } from './plan-and-approve.ts';
import { RecoveryRun } from './recovery-run.ts';
import { renderReport } from './render/report.ts';
import { acquireScopes, admitRecovery, closingActivities, releaseScopes } from './retries.ts';
import type { Check, Scenario } from './scenario.ts';
import { registerHandlers } from './steering/handlers.ts';
import { UndoStack } from './undo-stack.ts';
import { problemsOf, verifyAll } from './verify.ts';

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
  const migration = findMigration();
  if (migration !== null) {
    const migrated = CancellationScope.nonCancellable(() => migration.waitUntilLive());
    void migrated.then(() => {
      run.hear('Migrated from an earlier release');
      run.answers.forwardPlanAgain();
    });
  }
  try {
    const result = await run.scope.run(() => lifecycle(scenario, input, run, carry));
    return run.forStarter(await CancellationScope.nonCancellable(() => close(run, result)));
  } catch (error) {
    if (error instanceof ContinueAsNew) throw error;
    return run.forStarter(await CancellationScope.nonCancellable(() => closeAfter(run, error)));
  }
}

async function lifecycle<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  input: Input,
  run: RecoveryRun,
  carry: ContinueAsNewState | undefined,
): Promise<RecoveryResult> {
  const admission =
    carry === undefined
      ? await attempt(run, 'admit', 'Admission', () =>
          admitRecovery({ slug: scenario.slug, input: input as unknown as Record<string, unknown> }),
        )
      : { value: carry.admitted };
  if ('ended' in admission) return admission.ended;
  const admitted = admission.value as Admitted<Input>;
  run.admit(admitted, scenario.target(admitted.input), scenario.actsOn?.(admitted.input));
  const executing = carry !== undefined && 'work' in carry ? carry : null;
  const mayBeLost = carry === undefined && scenario.checkpointed && admitted.settings.checkpoints;
  const taken = mayBeLost ? await takeOver(scenario, admitted, run) : null;
  if (taken !== null && 'result' in taken) return taken.result;
  let work: Work;
  let memory: Memory;
  if (executing !== null) {
    work = executing.work as Work;
    memory = executing.memory as Memory;
    run.scopes = executing.scopes;
  } else if (taken !== null) {
    work = taken.basis.work as Work;
    memory = taken.position.memory as Memory;
    run.journal.state.effectsOf = taken.basis.effectsOf;
    if (taken.basis.outcomeScope !== undefined) run.journal.state.outcomeScope = taken.basis.outcomeScope;
  } else {
    const approved = carry !== undefined && 'approved' in carry ? carry.approved : null;
    const agreed = await agreeOnPlan(scenario, { input, admitted, approved }, run);
    if ('result' in agreed) return agreed.result;
    work = agreed.work;
    memory = scenario.memory(work);
  }

  run.addition = () => scenario.report?.(work, memory, run.journal.state.startedAt) ?? {};
  const steps = scenario.steps(work, memory, run.context(admitted.settings));
  const undo = new UndoStack(
    executing?.undo ?? taken?.position.undo ?? { registered: [], committed: null },
    steps,
    run.journal,
  );
  if (executing === null) {
    const refused = await acquireLease(scenario.scopes(work), run);
    if (refused !== null) return refused;
  }
  const migration = findMigration();
  const hasVolumes = steps.some(({ observed }) => observed !== undefined);
  const keepsEarlierSteps = hasVolumes && migration?.recording.hasEnded;
  const isConverted = !keepsEarlierSteps && convertSteps(run.journal, steps);
  // A lost run's changes may be rolled back only after this run has acquired the scopes.
  run.undo = undo;
  run.listChecks = () => scenario.verify(work, memory, run.context(admitted.settings));
  if (run.journal.state.checkpoints !== undefined) {
    const isFirstRun = workflowInfo().continuedFromExecutionRunId === undefined;
    const opening = executing === null || isFirstRun || isConverted ? openingOf(run, admitted.input, work, taken) : {};
    run.checkpoints = new Checkpoints(run, admitted.settings, { memory, undo: undo.record }, opening);
  }
  if (migration !== null && (hasVolumes || migration.hasCalled('runSteps'))) {
    migration.convert(work);
    run.journal.enter('executing');
    const result = await convertRun(run, migration, steps, undo);
    if (result !== null) return result;
  } else if (hasVolumes && (taken !== null || isConverted || isEarlierState(executing))) {
    await readProgress(run, steps, undo);
  }
  if (taken !== null) resume(taken, steps, undo, run);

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

  run.journal.enter('verifying');
  await run.gate.pass();
  setActivitySummary('Verify');
  const { evidence, lacksOnlyCapacity, ...remarks } = await verifyAll(run.listChecks(), run.gate);
  run.remark(remarks);
  run.journal.state.evidence.push(...evidence);
  const { evidence: allEvidence, problems, plan } = run.journal.state;
  problems.push(...problemsOf(evidence));
  const before = allEvidence.length - evidence.length;
  const isAvailable = await verifyOutcome(run, 'after-change', scenario.listRestored?.(memory));
  if (isAvailable && lacksOnlyCapacity)
    run.remark({ notes: ['The applications are back. Only spare capacity is missing'] });
  run.journal.state.verifiedAt = Date.now();
  const passed = evidence.filter(({ outcome }) => outcome === 'proved').length;
  run.journal.note(`Verification: ${passed} of ${plural(allEvidence.length - before, 'check')} passed`);
  if (problems.length > 0) return { status: 'partial', problems: [...problems] };
  const restoredFrom = (scenario.restoredFrom?.(work, memory) ?? []).slice(0, memoLimits.points);
  if (restoredFrom.length > 0) run.journal.state.restoredFrom = restoredFrom;
  listRestoredFrom(restoredFrom);
  return { status: 'recovered', summary: plan?.summary ?? '' };
}

async function agreeOnPlan<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { input, admitted, approved }: { input: Input; admitted: Admitted<Input>; approved: string | null },
  run: RecoveryRun,
): Promise<{ work: Work } | { result: RecoveryResult }> {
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

async function acquireLease(scopes: readonly string[], run: RecoveryRun): Promise<RecoveryResult | null> {
  const { leased: cluster } = run;
  // A run without scopes changes nothing in the cluster and needs no lease.
  if (scopes.length === 0) return null;
  // Set first, so that the scopes are released even if the reply is lost.
  run.scopes = scopes;
  const answer = await attempt(run, 'scope', 'Acquire the lease', () =>
    acquireScopes({ cluster, scopes: [...scopes], holder: run.identity, ...getAncestors() }),
  );
  if ('ended' in answer) return answer.ended;
  if (answer.value.granted) return null;
  return run.ending('scope-held', `${answer.value.heldBy} is changing the same part of ${cluster}`);
}

/** The ancestors of this recovery, whose scopes do not conflict with it. */
function getAncestors(): { readonly within?: readonly string[] } {
  const { parent, root } = workflowInfo();
  const ids = new Set([parent, root].flatMap((one) => one?.workflowId ?? []));
  return ids.size === 0 ? {} : { within: [...ids] };
}

/** Rolls back and closes a run that was cancelled, aborted or failed. */
async function closeAfter(run: RecoveryRun, cause: unknown): Promise<RecoveryResult> {
  run.beginRollback();
  const { checkpoints } = run;
  if (checkpoints !== null) await bestEffort(run, 'Save the checkpoint', () => checkpoints.undoing());
  const error = checkpoints?.superseded ? supersededFailure() : cause;
  if (!checkpoints?.superseded) {
    await run.undo?.unwind();
    const checks = listChecksAfterCancel(run);
    if (checks.length > 0) {
      setActivitySummary('Record what was replaced');
      run.remark(await verifyAll(checks));
    }
  }
  const { undone, left } = run.journal.state;
  if (isCancellation(error) || error instanceof AbortRequested) {
    const reason = error instanceof AbortRequested ? `aborted by ${error.actor}: ${error.message}` : run.cancelReason();
    run.journal.note(reason);
    return close(run, { status: 'cancelled', reason, undone: [...undone], left: [...left] });
  }
  if (error instanceof EndedByStep) return close(run, run.endedBy(error));
  const { code, message } = failureFacts(error);
  run.journal.noteEvent(`Failed: ${code}: ${message}`, { event: 'failed' });
  await close(run, null);
  throw ApplicationFailure.create({
    type: code,
    message,
    nonRetryable: true,
    ...(error instanceof Error && { cause: error }),
  });
}

function listChecksAfterCancel(run: RecoveryRun): Check[] {
  if (run.journal.state.left.length === 0) return [];
  const checks = run.listChecks().filter(({ runsAfterCancel }) => runsAfterCancel);
  return checks.length > 0 && flags.checksAfterCancel.isOn() ? checks : [];
}

/** Releases the scopes, saves the report, and lets every handler finish. A report that cannot be saved stays readable in the history. */
async function close<R extends RecoveryResult | null>(run: RecoveryRun, outcome: R): Promise<R> {
  const result = withSavedLocations(outcome && { ...outcome, ...run.journal.state.remarks }, run.journal.state);
  run.journal.state.result = result;
  run.journal.enter('reporting');
  run.announcements.ended(result);
  const { leased: cluster } = run;
  if (run.scopes.length > 0) {
    await bestEffort(run, 'Release the lease', () =>
      releaseScopes({ cluster, scopes: [...run.scopes], holder: run.identity }),
    );
  }
  await run.announcements.settled();
  if (run.settings !== null) {
    const { region, artefactBucket: bucket } = run.settings;
    const report = run.report();
    const prefix = reportFolder(run.identity);
    await bestEffort(run, 'Save the report', async () => {
      const json = JSON.stringify(report, null, 2);
      const { saveReport } = closingActivities(isOutageAccepted(run.journal.state));
      const saved = await saveReport({ region, bucket, prefix, json, markdown: renderReport(report) });
      run.journal.note(`Report saved: ${saved.markdownUri}`);
    });
  }
  const { checkpoints } = run;
  if (checkpoints !== null) await bestEffort(run, 'Close the checkpoint', () => checkpoints.end());
  const recorded = findMigration()?.recording.report;
  if (recorded) run.adoptReport(JSON.parse(recorded));
  run.journal.enter('done');
  await condition(allHandlersFinished);
  return result;
}

async function bestEffort(run: RecoveryRun, title: string, call: () => Promise<unknown>): Promise<void> {
  setActivitySummary(title);
  try {
    await call();
  } catch (error) {
    const { code, message, next } = failureFacts(error);
    run.journal.note(`${title} failed with ${code}: ${message}. ${next}`);
  }
}
