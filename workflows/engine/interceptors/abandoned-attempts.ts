/**
 * An attempt that Temporal has given up on sends nothing new (`activities/runtime/attempt-fence.ts`), but a request that it sent earlier may still be
 * in flight. After an activity has timed out, the run starts nothing else until that request has expired. After an activity that a later
 * attempt finished, only a rollback waits.
 */

import {
  ActivityFailure,
  CancelledFailure,
  sleep,
  TimeoutFailure,
  type WorkflowInterceptors,
} from '@temporalio/workflow';
import { followsTimeoutField, minHeartbeatTimeoutMs } from '../../../contracts/heartbeat.ts';
import { flags } from '../flags.ts';
import type { CallOptions } from '../retries.ts';

export interface AbandonedAttempt {
  readonly activityType: string;
  /** When its last request has expired, in milliseconds since the epoch. */
  readonly expiresAt: number;
  delaysNextCall: boolean;
}

interface RunState {
  rekindleAbandoned?: AbandonedAttempt[];
  rekindleNoteWait?: (message: string) => void;
}

/** Modules are shared by all runs on a worker; the global object belongs to one run. */
function getRunState(): RunState {
  return globalThis as RunState;
}

/** Names the function that writes a wait to this run's timeline. */
export function noteAbandonedAttempts(note: (message: string) => void): void {
  getRunState().rekindleNoteWait = note;
}

/** Call before a rollback: the next activity then waits for every abandoned attempt. */
export function delayForAbandonedAttempts(): void {
  for (const attempt of getRunState().rekindleAbandoned ?? []) attempt.delaysNextCall = true;
}

/** For attempts of another run that acted for this one. */
export function adoptAbandonedAttempts(attempts: readonly AbandonedAttempt[]): void {
  getRunState().rekindleAbandoned = [...listUnexpired(), ...attempts];
}

/** Must be inside the authenticity interceptor, which unwraps results. */
export function interceptors(): WorkflowInterceptors {
  return {
    outbound: [
      {
        // Not async: an extra promise in the chain could reorder the commands of existing histories.
        scheduleActivity: (input, next) =>
          afterExpiry(() => {
            const result = next(input);
            const scheduledAt = Date.now();
            const { inFlightMs = 0 }: CallOptions = input.options;
            const record = (delaysNextCall: boolean) => {
              const attempt = { activityType: input.activityType, expiresAt: Date.now() + inFlightMs, delaysNextCall };
              getRunState().rekindleAbandoned = [...listUnexpired(), attempt];
            };
            result.then(
              (value) => followsTimeout(value) && record(false),
              (error: unknown) => isAbandoned(error, Date.now() - scheduledAt) && record(true),
            );
            return result;
          }),
        startChildWorkflowExecution: (input, next) => afterExpiry(() => next(input)),
        continueAsNew(input, next) {
          // The next run would not know of them.
          delayForAbandonedAttempts();
          return afterExpiry(() => next(input));
        },
      },
    ],
  };
}

function followsTimeout(value: unknown): boolean {
  return typeof value === 'object' && value !== null && followsTimeoutField in value;
}

function isAbandoned(error: unknown, elapsedMs: number): boolean {
  const cause = error instanceof ActivityFailure ? error.cause : undefined;
  if (cause instanceof TimeoutFailure) return cause.timeoutType !== 'SCHEDULE_TO_START';
  // A cancellation has details in two cases: the attempt follows a timeout, or Temporal cancelled the activity between two attempts.
  // The minimum timeout keeps this decision the same for every setting and release.
  return cause instanceof CancelledFailure && cause.details.length > 0 && elapsedMs >= minHeartbeatTimeoutMs;
}

export function listUnexpired(): AbandonedAttempt[] {
  return (getRunState().rekindleAbandoned ?? []).filter(({ expiresAt }) => expiresAt > Date.now());
}

function afterExpiry<T>(call: () => Promise<T>): Promise<T> {
  const [last] = listUnexpired()
    .filter(({ delaysNextCall }) => delaysNextCall)
    .sort((one, other) => other.expiresAt - one.expiresAt);
  if (last === undefined || !flags.waitsForAbandonedAttempts.isOn()) return call();
  const waitMs = last.expiresAt - Date.now();
  const summary = `Waiting ${Math.ceil(waitMs / 1000)} s: a request from an abandoned attempt of ${last.activityType} may still be in flight`;
  getRunState().rekindleNoteWait?.(summary);
  return sleep(waitMs, { summary }).then(() => afterExpiry(call));
}
