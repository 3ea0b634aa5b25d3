import type { ActivityOptions } from '@temporalio/workflow';
import { ActivityCancellationType, isCancellation, proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../activities/admission/contract.ts';
import type { CoordinationActivities } from '../../activities/coordination/contract.ts';
import type { CheckpointActivities } from '../../activities/storage/checkpoints/contract.ts';
import type { S3Activities } from '../../activities/storage/reports/contract.ts';
import { minHeartbeatTimeoutMs } from '../../contracts/heartbeat.ts';
import { withBucketRetries } from './bucket-outage.ts';
import { failureFacts } from './failure.ts';

export interface CallOptions extends ActivityOptions {
  /** How long after an attempt's timeout one of its changes may still take effect. Read by `interceptors/abandoned-attempts.ts`. */
  readonly inFlightMs?: number;
}

/**
 * Options of activities by what they do. The worker heartbeats for every activity, so that a killed worker is noticed
 * within `heartbeatTimeout`, whatever the activity's own time.
 *
 * Every effect waits for the settlement of a cancelled activity: an undo must never race with the effect that it takes back.
 */
const noticed = {
  // `interceptors/heartbeat-timeout.ts` replaces it with the configured timeout.
  heartbeatTimeout: minHeartbeatTimeoutMs,
  cancellationType: ActivityCancellationType.WAIT_CANCELLATION_COMPLETED,
  // The validity of a confirmation, the 15 s limit of a Kubernetes or AWS request, and time in transit.
  inFlightMs: 20_000,
} as const satisfies CallOptions;

/** The first retry comes at once, since it is also what hands on the work of a killed worker. The fifth comes after six seconds. */
const backoff = { initialInterval: '100 milliseconds', backoffCoefficient: 2.5 } as const;

/** Reads: quick, harmless, and repeated for as long as an API server restart takes. */
export const reading: CallOptions = {
  ...noticed,
  inFlightMs: 0,
  startToCloseTimeout: '1 minute',
  scheduleToCloseTimeout: '5 minutes',
  retry: { ...backoff, maximumInterval: '10 seconds' },
};

/** Reads of a look that is no recovery: one outlasts a restart of the API server, while here a minute of silence is the answer. */
export const soon: ActivityOptions = { ...reading, scheduleToCloseTimeout: '1 minute' };

/** Effects: one observe-then-act call. Five minutes outlast a throttling burst and a restart; then a person is asked. */
export const changing: ActivityOptions = {
  ...noticed,
  startToCloseTimeout: '2 minutes',
  scheduleToCloseTimeout: '5 minutes',
  retry: { ...backoff, maximumInterval: '10 seconds' },
};

/** Waits: poll inside one activity with heartbeats; the bound is the domain's, given at the call. */
export function waiting(limitSeconds: number): ActivityOptions {
  return {
    ...noticed,
    startToCloseTimeout: limitSeconds * 1000,
    scheduleToCloseTimeout: limitSeconds * 1000,
    retry: { ...backoff, maximumInterval: '5 seconds' },
  };
}

/** Bulk writes, for which the API server gets 60 s instead of 15 s. */
export function writingInBulk(limitSeconds: number): CallOptions {
  return { ...waiting(limitSeconds), inFlightMs: 65_000 };
}

/** Undo: as an effect, but more patient, because nobody is better placed to do it later. */
export const undoing: ActivityOptions = { ...changing, scheduleToCloseTimeout: '10 minutes' };

/** An answer, or why there is none: a question without an answer ends no look at the rest. */
export type Asked<Answer> =
  | { readonly kind: 'answer'; readonly answer: Answer }
  | { readonly kind: 'silence'; readonly because: string; readonly next: string };

export async function asked<Answer>(ask: () => Promise<Answer>): Promise<Asked<Answer>> {
  try {
    return { kind: 'answer', answer: await ask() };
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message, next } = failureFacts(error);
    return { kind: 'silence', because: `${code}: ${message}`, next };
  }
}

/** The activities that the lifecycle itself calls. */
export const { admitRecovery } = proxyActivities<InventoryActivities>(reading);
export const { acquireScopes } = proxyActivities<CoordinationActivities>(changing);
export const { releaseScopes } = proxyActivities<CoordinationActivities>(undoing);
/** Without its answer a person is asked, so it must outlast a burst of throttling. */
export const { findLostRun } = proxyActivities<CheckpointActivities>(withBucketRetries(reading));
export const { saveCheckpoint } = proxyActivities<CheckpointActivities>(withBucketRetries(changing));

/** The writes at the end of a run, which must not delay its result during a known outage. */
export function closingActivities(isOutageKnown: boolean) {
  return proxyActivities<Pick<S3Activities, 'saveReport'> & Pick<CheckpointActivities, 'saveCheckpoint'>>(
    withBucketRetries(changing, isOutageKnown),
  );
}
