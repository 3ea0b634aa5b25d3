/** Adds to a recovery's progress what only Temporal knows: pending activities, child recoveries and the current time. */
import { type Client, defaultPayloadConverter, type WorkflowHandle } from '@temporalio/client';
import { decodeOptionalFailureToOptionalError } from '@temporalio/common/lib/internal-non-workflow/codec-helpers.js';
import { optionalTsToMs } from '@temporalio/common/lib/time.js';
import proto, { type temporal } from '@temporalio/proto';
import { notificationsWorkflowType } from '../../contracts/notifications/contract.ts';
import { progressQuery } from '../../contracts/recovery/messages.ts';
import { describeWait, type Progress, type Wait } from '../../contracts/recovery/progress.ts';
import { findAuthenticityProblem } from '../../contracts/unauthenticated.ts';
import { sanitizeLine } from '../../lib/sanitize.ts';

type Description = temporal.api.workflowservice.v1.IDescribeWorkflowExecutionResponse;
type PendingActivity = temporal.api.workflow.v1.IPendingActivityInfo;

const { PENDING_ACTIVITY_STATE_SCHEDULED } = proto.temporal.api.enums.v1.PendingActivityState;

/** An activity that reports nothing counts as a wait after this long, whether it runs or is queued. */
const silentMs = 10_000;
/** A child recovery without a worker must not delay its parent's progress for long. */
const childLimitMs = 2_000;
/** A drill starts a cluster-recovery, which starts an etcd-restore, which starts a namespace-restore. */
const maxDepth = 3;
const maxWaits = 5;
const maxDetailLength = 1_000;

/** Returns the progress unchanged if Temporal does not answer: this is for display only. */
export async function withWaits(
  client: Client,
  handle: WorkflowHandle,
  progress: Progress,
  now: number = Date.now(),
): Promise<Progress> {
  // A worker of another version may answer with less.
  if (progress.phase === 'done' || progress.steps === undefined) return progress;
  const description = await handle.describe().catch(() => null);
  if (description?.status.name !== 'RUNNING') return progress;
  const pending = await listPending(client, description.raw, progress, now, maxDepth).catch(() => []);
  const detail = pending.map((wait) => describeWait(wait, progress.workflowId)).join('; ');
  return {
    ...advanceClock(progress, now),
    waits: [...pending, ...(progress.waits ?? [])],
    steps: progress.steps.map((step) => (step.state === 'running' && detail !== '' ? { ...step, detail } : step)),
  };
}

/** A workflow's clock does not advance between two events. Pure. */
function advanceClock(progress: Progress, now: number): Progress {
  const { startedAt, elapsedSeconds, etaSeconds, result, standstill, plan } = progress;
  const lag = (now - startedAt) / 1000 - elapsedSeconds;
  if (result !== null || !(lag > 0)) return progress;
  const advanced = { ...progress, elapsedSeconds: elapsedSeconds + lag };
  const running = progress.steps.find(({ state }) => state === 'running');
  if (running?.startedAt == null || etaSeconds === null || standstill !== null) return advanced;
  const expected = plan?.steps.find(({ id }) => id === running.id)?.expectedSeconds ?? 0;
  const overrun = (now - running.startedAt) / 1000 - expected;
  const used = Math.min(lag, Math.max(0, lag - overrun));
  return { ...advanced, etaSeconds: Math.max(0, etaSeconds - used), lateSeconds: Math.max(0, overrun) };
}

async function listPending(
  client: Client,
  { pendingActivities, pendingChildren }: Description,
  { workflowId, currentStep, phase }: Progress,
  now: number,
  depth: number,
): Promise<readonly Wait[]> {
  const children = (pendingChildren ?? [])
    .filter(({ workflowTypeName }) => depth > 0 && workflowTypeName !== notificationsWorkflowType)
    .slice(0, maxWaits);
  const [own, ofChildren] = await Promise.all([
    Promise.all((pendingActivities ?? []).map((activity) => readActivity(client, activity, now))),
    Promise.all(children.map((child) => listChildWaits(client, child, now, depth - 1))),
  ]);
  const waits = [
    ...own.flatMap((wait) => (wait === null ? [] : { workflowId, step: currentStep ?? phase, ...wait })),
    ...ofChildren.flat(),
  ];
  const distinct = new Map(waits.map((wait) => [`${wait.workflowId} ${wait.detail}`, wait]));
  const rank = ({ state }: Wait) => Number(state === 'no-worker' || state === 'retrying');
  return [...distinct.values()].toSorted((one, other) => rank(other) - rank(one)).slice(0, maxWaits);
}

async function listChildWaits(
  client: Client,
  child: temporal.api.workflow.v1.IPendingChildExecutionInfo,
  now: number,
  depth: number,
): Promise<readonly Wait[]> {
  const workflowId = child.workflowId ?? '';
  const handle = client.workflow.getHandle(workflowId);
  try {
    const [progress, { raw }] = await client.withDeadline(Date.now() + childLimitMs, () =>
      Promise.all([handle.query(progressQuery), handle.describe()]),
    );
    if (findAuthenticityProblem(progress) !== null) return [];
    const waits = [...(await listPending(client, raw, progress, now, depth)), ...(progress.waits ?? [])];
    const step = progress.currentStep ?? progress.phase;
    return waits.length > 0 ? waits : [{ workflowId, step, detail: progress.standstill ?? 'in progress' }];
  } catch {
    return [{ workflowId, step: 'child recovery', detail: 'no worker has answered a progress query' }];
  }
}

async function readActivity(
  client: Client,
  pending: PendingActivity,
  now: number,
): Promise<Omit<Wait, 'workflowId' | 'step'> | null> {
  const activity = pending.activityType?.name ?? 'an activity';
  const attempt = pending.attempt ?? 1;
  const isQueued = pending.state === PENDING_ACTIVITY_STATE_SCHEDULED;
  const since = optionalTsToMs(isQueued ? pending.scheduledTime : pending.lastStartedTime) ?? now;
  const isLong = now - since > silentMs;
  const [reported, failure] = await Promise.all([
    readHeartbeat(client, pending).catch(() => null),
    decodeOptionalFailureToOptionalError(client.options.loadedDataConverter, pending.lastFailure).catch(() => null),
  ]);
  if (reported === null && attempt === 1 && !isLong) return null;
  const state = isQueued && isLong ? 'no-worker' : attempt > 1 ? 'retrying' : 'running';
  const queue = pending.activityOptions?.taskQueue?.name;
  const status =
    state === 'no-worker'
      ? `no worker has picked up ${activity}${queue ? ` from task queue ${queue}` : ''}`
      : (reported ?? `${activity} ${attempt > 1 ? 'is being retried' : 'is still running'}`);
  const lastError = failure ? bound(failure.message) : undefined;
  const retry = attempt > 1 ? ` (attempt ${attempt}${lastError ? `, last error: ${lastError}` : ''})` : '';
  return { detail: `${status}${retry}`, activity, state, attempt, ...(lastError !== undefined && { lastError }) };
}

async function readHeartbeat(client: Client, { heartbeatDetails }: PendingActivity): Promise<string | null> {
  let payloads = heartbeatDetails?.payloads ?? [];
  for (const codec of client.options.loadedDataConverter.payloadCodecs) payloads = await codec.decode(payloads);
  const [payload] = payloads;
  const detail: unknown = payload === undefined ? null : defaultPayloadConverter.fromPayload(payload);
  // Rekindle's activities report only strings.
  return typeof detail === 'string' && detail !== '' ? bound(detail) : null;
}

function bound(text: string): string {
  return sanitizeLine(text).slice(0, maxDetailLength);
}
