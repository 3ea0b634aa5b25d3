import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowExecutionDescription } from '@temporalio/client';
import { findScenario } from '../../contracts/catalogue.ts';
import { leaseWorkflowId, leaseWorkflowType, settleMs } from '../../contracts/lease/contract.ts';
import {
  type Notice,
  notificationsWorkflowId,
  notificationsWorkflowType,
} from '../../contracts/notifications/contract.ts';
import { noticeSignal } from '../../contracts/notifications/messages.ts';
import { recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import { terminateCommand } from '../../contracts/recovery/unreadable.ts';
import { ClientError } from './client-error.ts';
import { isRecovery, type ListedRecovery, toListedRecovery, visibilityQuery } from './listed-recovery.ts';
import type { Recoveries } from './recoveries.ts';
import { subjectOf } from './scenario-input.ts';
import type { TerminationRecord } from './termination-record.ts';

/** Shown before the confirmation, and again in the answer. */
export const terminationWarning = [
  'Termination rolls nothing back and saves no report. Workloads may stay scaled to 0, GitOps reconcilers and Auto Scaling processes may',
  'stay suspended, admission webhooks may stay bypassed, new volumes may stay unused, and control-plane pods may stay stopped.',
  'The next recovery of the target plans from the current state; it does not resume from the checkpoint of a terminated run.',
  'To find and restore what is left, see "Terminate a run" in docs/cli.md.',
].join('\n');

/** A recovery holds scopes of the cluster lease only in these phases. */
const holdingPhases: readonly (string | null)[] = ['executing', 'verifying', 'undoing', 'reporting'];
/** The notifications workflow only saves a wait of up to an hour, so it gets little time to answer. */
const notificationsWaitMs = 3_000;

/** Terminates a running workflow of Rekindle. Returns what happened and what is left to do, one fact per line. Needs no worker. */
export async function terminateWorkflow(
  recoveries: Recoveries,
  workflowId: string,
  record: TerminationRecord,
): Promise<string> {
  const run = await recoveries.describeExecution(workflowId);
  const listed = toListedRecovery(run);
  requireRunning(listed, 'terminate');
  if (!isRecovery(listed) && !recoveries.isOwnTaskQueue(run.taskQueue)) {
    const message = `${workflowId} is on the task queue ${run.taskQueue}, which is not Rekindle's. Nothing was terminated.`;
    throw new ClientError('not-a-recovery', message);
  }
  const isLease = run.type === leaseWorkflowType;
  if (isLease) await requireUnusedLease(recoveries, workflowId);
  await recoveries.terminate(run, record);
  const done = `Terminated ${workflowId}.`;
  if (isLease) {
    return `${done}\nThe next recovery creates a new lease. Continue a recovery that waits for it: rekindle decide <workflow> retry`;
  }
  const effects = (await recoveries.hasNeverRun(run))
    ? ['No worker had processed it, so it changed nothing.']
    : isRecovery(listed)
      ? [`Its last phase was ${listed.phase ?? 'admitting'}.`, terminationWarning]
      : [];
  const notified = isRecovery(listed) ? await notifyOfTermination(recoveries, run, record) : [];
  return [done, ...effects, ...describeRelatives(run), ...notified].join('\n');
}

/** Throws `over`. */
export function requireRunning({ workflowId, status, result }: ListedRecovery, verb: string): void {
  if (status === 'running') return;
  const message =
    `${verb}: ${workflowId} has already ended (${result ?? status}); nothing was sent. ` +
    `For details, run \`rekindle report ${workflowId}\`.`;
  throw new ClientError('over', message);
}

/** A new lease starts empty, so it would grant the scopes of a recovery that still works on them. Throws `rejected`. */
async function requireUnusedLease(recoveries: Recoveries, leaseId: string): Promise<void> {
  const { state } = await recoveries.check(leaseId);
  if (state === 'ok') {
    const message =
      `${leaseId} is healthy, so it was not terminated. It releases the scopes of a recovery when that recovery ends: ` +
      'cancel or terminate the recovery instead.';
    throw new ClientError('rejected', message);
  }
  const listUsers = async (query: string) =>
    (await recoveries.listExecutions(query, Infinity)).map(toListedRecovery).filter((one) => leaseOf(one) === leaseId);
  const holders: string[] = [];
  for (const { workflowId } of await listUsers(visibilityQuery({ running: true }))) {
    // Lists lag behind the runs.
    const { status, phase } = await recoveries.describe(workflowId);
    if (status === 'running' && holdingPhases.includes(phase)) holders.push(workflowId);
  }
  if (holders.length > 0) {
    const message =
      `${leaseId} was not terminated, because these recoveries may hold scopes in it: ${holders.join(', ')}. ` +
      'Wait for them to end, or cancel or terminate them, then repeat this command.';
    throw new ClientError('rejected', message);
  }
  const waitMs = recoveries.heartbeatIntervalMs + settleMs;
  const since = new Date(Date.now() - waitMs).toISOString();
  const ended = await listUsers(`${visibilityQuery({})} AND CloseTime > "${since}"`);
  if (ended.some(({ status }) => status !== 'completed')) await sleep(waitMs);
}

/** A drill acts on the cluster that it restores into. */
function leaseOf({ scenario, cluster, workflowId }: ListedRecovery): string {
  const drillCluster = findScenario(scenario)?.kind === 'drill' ? subjectOf(workflowId, 'all').clusters[1] : undefined;
  return leaseWorkflowId(drillCluster ?? cluster);
}

function describeRelatives({ raw, parentExecution, type }: WorkflowExecutionDescription): string[] {
  if (type === notificationsWorkflowType) return [];
  const children = (raw.pendingChildren ?? [])
    .filter(({ workflowTypeName }) => workflowTypeName !== notificationsWorkflowType)
    .map(
      ({ workflowId }) =>
        `Temporal cancels its child recovery ${workflowId}, which rolls back. Check it: rekindle show ${workflowId}`,
    );
  if (parentExecution === undefined) return children;
  const { workflowId } = parentExecution;
  return [...children, `Its parent ${workflowId} now sees it as failed. Check it: rekindle show ${workflowId}`];
}

/** Stops escalations now. Otherwise the notifications workflow notices the termination within an hour. */
async function notifyOfTermination(
  recoveries: Recoveries,
  run: WorkflowExecutionDescription,
  record: TerminationRecord,
): Promise<string[]> {
  const recoveryId = run.raw.workflowExecutionInfo?.firstRunId || run.runId;
  const id = notificationsWorkflowId({ recoveryId });
  const late = [`Its notifications (${id}) may continue for up to an hour. Stop them: ${terminateCommand(id)}`];
  try {
    if ((await recoveries.describe(id)).status !== 'running') return [];
    // A signal that the worker cannot decrypt would block that workflow for good.
    const { state } = await recoveries.check(id, { waitMs: notificationsWaitMs, withPayload: true });
    if (state !== 'ok') return late;
    const notice = createNotice(run, recoveryId, record);
    await recoveries.asking(`notify ${id}`, id, () => recoveries.handle(id).signal(noticeSignal, notice));
    return [];
  } catch (error) {
    // The run is terminated whatever fails here.
    return error instanceof ClientError && error.code === 'unknown-recovery' ? [] : late;
  }
}

function createNotice(
  run: WorkflowExecutionDescription,
  recoveryId: string,
  { actor, reason }: TerminationRecord,
): Notice {
  const { workflowId, scenario, cluster, target } = toListedRecovery(run);
  const incident = run.typedSearchAttributes.get(recoveryAttributes.incident) ?? null;
  return {
    id: `${recoveryId}-terminated`,
    kind: 'ended',
    at: new Date().toISOString(),
    recovery: { workflowId, recoveryId, scenario, cluster, target, incident },
    title: `${scenario}: ${target || cluster} on ${cluster}: terminated by ${actor}`,
    lines: [`Reason: ${reason}`, 'Nothing was rolled back. Resources that the recovery paused may still be paused.'],
    urgent: true,
    result: null,
  };
}
