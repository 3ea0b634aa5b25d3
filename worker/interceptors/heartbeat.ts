import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { startOf } from '../../activities/pace.ts';
import { latestDetail } from '../../activities/report.ts';
import { heartbeatIntervalMs } from '../../contracts/heartbeat.ts';

/**
 * Heartbeats for every activity while it runs, with what it reported last: so a killed worker is noticed within seconds, and a
 * cancellation reaches activities that never heartbeat themselves.
 */
export const heartbeatInterceptor: ActivityInterceptorsFactory = (context) => ({
  inbound: {
    async execute(input, next) {
      if (context.info.isLocal) return next(input);
      startOf(context);
      const timer = setInterval(() => context.heartbeat(latestDetail(context)), heartbeatIntervalMs);
      try {
        return await next(input);
      } finally {
        clearInterval(timer);
      }
    },
  },
});
