/** A workflow interceptor that reports what a replayed run does. */
import { proxySinks, type Sinks, type WorkflowInterceptors, workflowInfo } from '@temporalio/workflow';
import { reportQuery } from '../../contracts/recovery/messages.ts';

export type ProbeEvent =
  /** The workflow called an activity, which the history may answer. */
  | { readonly kind: 'activity'; readonly activityType: string; readonly input: unknown }
  /** An activity, child or signal that a worker would send to Temporal after the end of the history. */
  | { readonly kind: 'sent'; readonly name: string }
  /** The answer to the report query, once a run has ended or the state of a finished run has been converted. */
  | { readonly kind: 'report'; readonly report: unknown };

interface ProbeSinks extends Sinks {
  readonly probe: { record(index: number, event: ProbeEvent): void };
}

export function interceptors(): WorkflowInterceptors {
  const record = (event: ProbeEvent) =>
    proxySinks<ProbeSinks>().probe.record(Number(workflowInfo().memo?.probe), event);
  let hasReported = false;
  const recordReport = () => {
    if (hasReported) return;
    hasReported = true;
    record({ kind: 'report', report: globalThis.__TEMPORAL_ACTIVATOR__.queryHandlers.get(reportQuery.name).handler() });
  };
  return {
    inbound: [
      {
        async execute(input, next) {
          const result = await next(input);
          if (globalThis.rekindleMigration?.recording.report) recordReport();
          return result;
        },
      },
    ],
    internals: [
      {
        concludeActivation(input, next) {
          const output = next(input);
          const migration = globalThis.rekindleMigration;
          if (migration?.isConverted && migration.recording.hasEnded) recordReport();
          for (const command of workflowInfo().unsafe.isReplaying ? [] : output.commands) {
            const name =
              command.scheduleActivity?.activityType ??
              command.startChildWorkflowExecution?.workflowType ??
              command.signalExternalWorkflowExecution?.signalName;
            if (name) record({ kind: 'sent', name });
          }
          return output;
        },
      },
    ],
    outbound: [
      {
        scheduleActivity(input, next) {
          record({ kind: 'activity', activityType: input.activityType, input: input.args[0] });
          return next(input);
        },
      },
    ],
  };
}
