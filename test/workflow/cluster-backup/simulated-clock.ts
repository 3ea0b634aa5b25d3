import type { WorkflowInterceptors } from '@temporalio/workflow';

export { clusterBackup } from '../../../workflows/scenarios/cluster-backup/workflow.ts';

/** Moves the workflow's clock past each timer, and past each wait for Velero or EC2 that reached its limit. */
export function interceptors(): WorkflowInterceptors {
  let offsetMs = 0;
  return {
    inbound: [
      {
        execute(input, next) {
          const RealDate = Date;
          const carried = input.args[1] as { journal: { timeline: { at: number }[] } } | undefined;
          offsetMs = Math.max(0, (carried?.journal.timeline.at(-1)?.at ?? 0) - RealDate.now());
          const now = () => RealDate.now() + offsetMs;
          const SimulatedDate = class extends RealDate {};
          Object.defineProperty(SimulatedDate, 'now', { value: now });
          globalThis.Date = SimulatedDate as DateConstructor;
          return next(input);
        },
      },
    ],
    outbound: [
      {
        startTimer(input, next) {
          const isApprovalTimeout = input.durationMs >= 3_600_000;
          if (isApprovalTimeout) return next(input);
          offsetMs += input.durationMs;
          return next({ ...input, durationMs: 1 });
        },
        async scheduleActivity(input, next) {
          const { limitSeconds = 0 } = input.args[0] as { limitSeconds?: number };
          try {
            const result = await next(input);
            const { value } = result as { value?: { pending?: unknown[] } };
            if (value?.pending?.length) offsetMs += limitSeconds * 1000;
            return result;
          } catch (error) {
            offsetMs += limitSeconds * 1000;
            throw error;
          }
        },
      },
    ],
  };
}
