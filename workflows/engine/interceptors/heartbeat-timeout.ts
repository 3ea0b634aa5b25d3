/**
 * Gives activities the heartbeat timeout of the inventory. Workflow code cannot read the inventory, so workers report the timeout in activity
 * results (`worker/interceptors/heartbeat.ts`). Replay does not compare timeouts, so a worker of an earlier release can continue the run.
 */
import { msToNumber } from '@temporalio/common/lib/time.js';
import {
  type ActivityOptions,
  defaultPayloadConverter,
  type Headers,
  type WorkflowInterceptors,
} from '@temporalio/workflow';
import { heartbeatTimeoutField, maxHeartbeatTimeoutMs, minHeartbeatTimeoutMs } from '../../../contracts/heartbeat.ts';

/** Must be inside the authenticity interceptor, which unwraps results. Called once for each run. */
export function interceptors(): WorkflowInterceptors {
  let timeoutMs = minHeartbeatTimeoutMs;
  const adopt = (value: unknown) => {
    if (typeof value === 'number' && value >= minHeartbeatTimeoutMs && value <= maxHeartbeatTimeoutMs)
      timeoutMs = value;
  };
  // The first activity of a child or of a continued run can be a wait of hours.
  const passOn = <Input extends { readonly headers: Headers }>(input: Input): Input =>
    timeoutMs === minHeartbeatTimeoutMs
      ? input
      : {
          ...input,
          headers: { ...input.headers, [heartbeatTimeoutField]: defaultPayloadConverter.toPayload(timeoutMs) },
        };
  // Nothing here is async: an extra promise in the chain could reorder the commands of existing histories.
  return {
    inbound: [
      {
        execute(input, next) {
          adopt(readHeader(input.headers));
          return next(input);
        },
      },
    ],
    outbound: [
      {
        scheduleActivity(input, next) {
          const result = next({ ...input, options: withTimeout(input.options, timeoutMs) });
          result.then(
            (value) => adopt((value as Record<string, unknown> | undefined)?.[heartbeatTimeoutField]),
            () => {},
          );
          return result;
        },
        startChildWorkflowExecution: (input, next) => next(passOn(input)),
        continueAsNew: (input, next) => next(passOn(input)),
      },
    ],
  };
}

/** Headers are not authenticated, so a malformed one is ignored. */
function readHeader(headers: Headers): unknown {
  const payload = headers[heartbeatTimeoutField];
  try {
    return payload && defaultPayloadConverter.fromPayload(payload);
  } catch {
    return undefined;
  }
}

/** At most a third of the activity's total time, so that another worker still has time for it. */
function withTimeout(options: ActivityOptions, timeoutMs: number): ActivityOptions {
  const { heartbeatTimeout, scheduleToCloseTimeout } = options;
  if (heartbeatTimeout !== minHeartbeatTimeoutMs) return options;
  const limitMs = scheduleToCloseTimeout ? Math.floor(msToNumber(scheduleToCloseTimeout) / 3) : timeoutMs;
  return { ...options, heartbeatTimeout: Math.max(minHeartbeatTimeoutMs, Math.min(timeoutMs, limitMs)) };
}
