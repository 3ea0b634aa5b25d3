import type { ActivityOptions } from '@temporalio/workflow';
import { ActivityCancellationType, isCancellation, proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../activities/admission/contract.ts';
import type { CoordinationActivities } from '../../activities/coordination/contract.ts';
import type { CheckpointActivities } from '../../activities/storage/checkpoints/contract.ts';
import type { S3Activities } from '../../activities/storage/reports/contract.ts';
import { minHeartbeatTimeoutMs } from '../../contracts/heartbeat.ts';
import { withBucketRetries } from './bucket-outage.ts';
import { proxyReads } from './direct-calls.ts';
import { failureFacts } from './failure.ts';

export interface CallOptions extends ActivityOptions {
  /** How long after an attempt's timeout one of its changes may still take effect. Read by `interceptors/abandoned-attempts.ts`. */
  readonly inFlightMs?: number;
}

/** The validity of a confirmation, the 15 s limit of a Kubernetes or AWS request, and time in transit. */
export const inFlightMs = 20_000;

/**
 * Shared by all activity options. The worker heartbeats for every activity, so a killed worker is noticed within
 * `heartbeatTimeout`. Cancellation waits for the activity to finish, so that a rollback never races with the change
 * that it reverts.
 */
const baseOptions = {
  // `interceptors/heartbeat-timeout.ts` replaces it with the configured timeout.
  heartbeatTimeout: minHeartbeatTimeoutMs,
  cancellationType: ActivityCancellationType.WAIT_CANCELLATION_COMPLETED,
  inFlightMs,
} as const satisfies CallOptions;

/**
 * The first retry is almost immediate, because it also moves a killed worker's task to another worker. The fifth comes
 * after 6 s.
 */
const backoff = { initialInterval: '100 milliseconds', backoffCoefficient: 2.5 } as const;

/** Reads: retried long enough to outlast an API server restart. */
export const reading: CallOptions = {
  ...baseOptions,
  inFlightMs: 0,
  startToCloseTimeout: '1 minute',
  scheduleToCloseTimeout: '5 minutes',
  retry: { ...backoff, maximumInterval: '10 seconds' },
};

/** Reads in a read-only workflow, where one minute without a response is reported as a finding. */
export const shortReadOptions: ActivityOptions = { ...reading, scheduleToCloseTimeout: '1 minute' };

/** Changes: one idempotent call. Five minutes outlast a throttling burst or a restart; then an operator is asked. */
export const changing: ActivityOptions = {
  ...baseOptions,
  startToCloseTimeout: '2 minutes',
  scheduleToCloseTimeout: '5 minutes',
  retry: { ...backoff, maximumInterval: '10 seconds' },
};

/** Writes for all members of a batch. A member whose write fails repeats it in its own workflow, with the usual retries. */
export const changingInBatch: ActivityOptions = { ...changing, scheduleToCloseTimeout: '1 minute' };

/** Waits: one activity polls and heartbeats until the caller's limit. */
export function waiting(limitSeconds: number): ActivityOptions {
  return {
    ...baseOptions,
    startToCloseTimeout: limitSeconds * 1000,
    scheduleToCloseTimeout: limitSeconds * 1000,
    retry: { ...backoff, maximumInterval: '5 seconds' },
  };
}

const maxPollSeconds = 600;

/**
 * The length of the next poll in a workflow's loop. Each poll adds events to the history, so the length doubles to stay near a twentieth of
 * the time since `beganAt`: a wait of a day takes about 250 polls.
 */
export function getPollSeconds(firstSeconds: number, beganAt: number): number {
  const doublings = Math.floor(Math.log2((Date.now() - beganAt) / 1000 / 20 / firstSeconds));
  return Math.min(maxPollSeconds, firstSeconds * 2 ** Math.max(0, doublings));
}

/** Bulk writes, for which the API server gets 60 s instead of 15 s. */
export function writingInBulk(limitSeconds: number): CallOptions {
  return { ...waiting(limitSeconds), inFlightMs: 65_000 };
}

/** Rollbacks: like changes, but retried for longer, because nothing repeats them later. */
export const undoing: ActivityOptions = { ...changing, scheduleToCloseTimeout: '10 minutes' };

/** The result of a read, or why it failed. One failed read does not stop the rest of an assessment. */
export type ReadResult<Answer> =
  | { readonly kind: 'answer'; readonly answer: Answer }
  | { readonly kind: 'silence'; readonly because: string; readonly next: string };

export async function tryRead<Answer>(ask: () => Promise<Answer>): Promise<ReadResult<Answer>> {
  try {
    return { kind: 'answer', answer: await ask() };
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message, next } = failureFacts(error);
    return { kind: 'silence', because: `${code}: ${message}`, next };
  }
}

/** The activities that the engine itself calls. */
export const { admitRecovery } = proxyReads<InventoryActivities>(reading);
export const { acquireScopes, takeOverRun } = proxyActivities<CoordinationActivities>(changing);
export const { releaseScopes } = proxyActivities<CoordinationActivities>(undoing);
/** A failure makes approval mandatory, so the retries must outlast a throttling burst. */
export const { findLostRun } = proxyReads<CheckpointActivities>(withBucketRetries(reading));
export const { saveCheckpoint } = proxyActivities<CheckpointActivities>(withBucketRetries(changing));
export const { saveBatchCheckpoints } = proxyActivities<CheckpointActivities>(changingInBatch);

/** The writes at the end of a run, which must not delay its result during a known outage. */
export function closingActivities(isOutageKnown: boolean) {
  return proxyActivities<Pick<S3Activities, 'saveReport'> & Pick<CheckpointActivities, 'saveCheckpoint'>>(
    withBucketRetries(changing, isOutageKnown),
  );
}

/**
 * Downloading and comparing a backup of many thousand objects. Temporal may hand a retry to each of a frozen worker's ten open polls,
 * so five attempts remain after those.
 */
export const surveying: ActivityOptions = { ...waiting(600), retry: { ...reading.retry, maximumAttempts: 15 } };

/**
 * A planner retries and limits each of its reads itself, so only the loss of a worker repeats it. Its time grows with the number of
 * volumes and backups.
 */
export const planning: CallOptions = { ...waiting(4 * 3_600), inFlightMs: 0, retry: { ...surveying.retry } };
