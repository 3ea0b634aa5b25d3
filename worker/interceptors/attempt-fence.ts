import { setTimeout as sleep } from 'node:timers/promises';
import { CancelledFailure, type Context, type Info } from '@temporalio/activity';
import { ActivityCancelledError, ActivityNotFoundError, ActivityPausedError } from '@temporalio/client';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { latestDetail } from '../../activities/runtime/activity-runtime.ts';
import { AttemptFence } from '../../activities/runtime/attempt-fence.ts';
import { confirmationValidityMs, followsTimeoutField } from '../../contracts/heartbeat.ts';
import { isMarkedResult } from '../../workflows/engine/interceptors/run-mark.ts';

/** A later answer is useless: it is long past its validity. */
const confirmLimitMs = 10_000;

/** Runs every attempt behind its own fence. Must be inside the failure interceptor, which translates a refusal. */
export const attemptFenceInterceptor: ActivityInterceptorsFactory = (context) => ({
  inbound: {
    async execute(input, next) {
      if (mayOverlapConfirmation(context.info)) await sleep(confirmationValidityMs);
      return new AttemptFence(() => confirmAttempt(context)).run(() => next(input));
    },
  },
});

/** Tells the workflow that an earlier attempt may have timed out, which Temporal does not. Must be outside the failure interceptor. */
export const followsTimeoutInterceptor: ActivityInterceptorsFactory = ({ info }) => ({
  inbound: {
    async execute(input, next) {
      if (!mayFollowTimeout(info)) return next(input);
      const notice = { [followsTimeoutField]: true };
      try {
        const result = await next(input);
        return isMarkedResult(result) ? { ...result, ...notice } : result;
      } catch (error) {
        throw error instanceof CancelledFailure ? new CancelledFailure(error.message, [notice]) : error;
      }
    },
  },
});

/** A task does not say how earlier attempts ended, but no timeout fires early. Both timestamps are the server's. */
function mayHaveFired(info: Info, timeoutMs = 0): boolean {
  const earlierAttemptsMs = info.currentAttemptScheduledTimestampMs - info.scheduledTimestampMs;
  return info.attempt > 1 && timeoutMs > 0 && earlierAttemptsMs >= timeoutMs;
}

function mayFollowTimeout(info: Info): boolean {
  return mayHaveFired(info, info.heartbeatTimeoutMs) || mayHaveFired(info, info.startToCloseTimeoutMs);
}

/** Whether the previous attempt may still have a valid confirmation. A confirmation is a heartbeat, so it expires before a longer heartbeat timeout. */
function mayOverlapConfirmation(info: Info): boolean {
  const outlastsConfirmation = (info.heartbeatTimeoutMs ?? 0) > confirmationValidityMs;
  return outlastsConfirmation ? mayHaveFired(info, info.startToCloseTimeoutMs) : mayFollowTimeout(info);
}

/** `Context.heartbeat` is throttled and has no reply. This call reaches the server, which rejects the token of any attempt but the current one. */
async function confirmAttempt(context: Context): Promise<void> {
  const { client, info } = context;
  const serializationContext = {
    type: 'activity',
    namespace: info.namespace,
    activityId: info.activityId,
    isLocal: false,
    ...(info.workflowExecution && { workflowId: info.workflowExecution.workflowId }),
  } as const;
  try {
    await client.withDeadline(Date.now() + confirmLimitMs, () =>
      // Every heartbeat replaces the details that operators see.
      client.activity.heartbeat(info.taskToken, latestDetail(context), { serializationContext }),
    );
  } catch (error) {
    // The SDK cancels an activity only in reply to a heartbeat of its own, and the next one may be seconds away.
    if (error instanceof ActivityCancelledError && !context.cancellationSignal.aborted)
      context.heartbeat(latestDetail(context));
    // Temporal still waits for such an attempt, so it may finish its work.
    if (error instanceof ActivityCancelledError || error instanceof ActivityPausedError) return;
    throw new Error(
      error instanceof ActivityNotFoundError
        ? `Temporal has given up on attempt ${info.attempt} of ${info.activityType}`
        : `Temporal did not confirm that attempt ${info.attempt} of ${info.activityType} is current`,
    );
  }
}
