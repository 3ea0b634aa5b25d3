/** The end of a run, whether it has finished, or was cancelled, aborted or has failed. */

import { ApplicationFailure, allHandlersFinished, condition, isCancellation } from '@temporalio/workflow';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { reportFolder } from '../../contracts/recovery/stored-report.ts';
import { isOutageAccepted, withSavedLocations } from './bucket-outage.ts';
import { supersededFailure } from './checkpoints/checkpoints.ts';
import { AbortRequested, EndedByStep, failureFacts } from './failure.ts';
import { flags } from './flags.ts';
import { setActivitySummary } from './journal.ts';
import { findMigration } from './migration/migration.ts';
import type { RecoveryRun } from './recovery-run.ts';
import { renderReport } from './render/report.ts';
import { closingActivities, releaseScopes } from './retries.ts';
import type { Check } from './scenario.ts';
import { verifyAll } from './verify.ts';

/** Releases the scopes, saves the report, and lets every handler finish. A report that cannot be saved stays readable in the history. */
export async function close<R extends RecoveryResult | null>(run: RecoveryRun, outcome: R): Promise<R> {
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
      if (saved.lockProblem) run.journal.note(`The report is not locked: ${saved.lockProblem}`);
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

/** Rolls back and closes a run that was cancelled, aborted or failed. */
export async function closeAfter(run: RecoveryRun, cause: unknown): Promise<RecoveryResult> {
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

async function bestEffort(run: RecoveryRun, title: string, call: () => Promise<unknown>): Promise<void> {
  setActivitySummary(title);
  try {
    await call();
  } catch (error) {
    const { code, message, next } = failureFacts(error);
    run.journal.note(`${title} failed with ${code}: ${message}. ${next}`);
  }
}
