import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { getAttemptStart, startHeartbeats } from '../../activities/runtime/activity-runtime.ts';
import { getHeartbeatIntervalMs, type Heartbeat, heartbeatTimeoutField } from '../../contracts/heartbeat.ts';
import { isMarkedResult } from '../../workflows/engine/interceptors/run-mark.ts';

/**
 * Sends heartbeats with the latest details for every activity. This detects a killed worker, and delivers cancellation
 * to activities that never heartbeat.
 */
export function heartbeatInterceptor(heartbeat: Heartbeat): ActivityInterceptorsFactory {
  return (context) => ({
    inbound: {
      async execute(input, next) {
        if (context.info.isLocal) return next(input);
        getAttemptStart(context);
        const stop = startHeartbeats(context, getHeartbeatIntervalMs(heartbeat, context.info.heartbeatTimeoutMs));
        try {
          return await next(input);
        } finally {
          stop();
        }
      },
    },
  });
}

/** Reports the configured timeout to the workflow in an activity's result, which the history records. Must be outside the authenticity interceptor. */
export function heartbeatTimeoutInterceptor({ timeoutMs }: Heartbeat): ActivityInterceptorsFactory {
  return ({ info }) => ({
    inbound: {
      async execute(input, next) {
        const result = await next(input);
        if (info.heartbeatTimeoutMs === timeoutMs || !isMarkedResult(result)) return result;
        return { ...result, [heartbeatTimeoutField]: timeoutMs };
      },
    },
  });
}
