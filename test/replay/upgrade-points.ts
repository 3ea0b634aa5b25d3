/** Cuts a recorded run at each workflow task, as if the workers had been replaced just before it. */

import type { ProbeResult } from './probed-replay.ts';
import type { Run } from './replay.ts';

export interface UpgradePoint extends Run {
  readonly name: string;
  /** The activities, children and signals that the earlier release sent in that task. */
  readonly sent: readonly string[];
  /** Whether the run had begun to execute its plan before that task. */
  readonly isExecuting: boolean;
}

export function listUpgradePoints(run: Run & { name: string }): UpgradePoint[] {
  const events = run.history.events ?? [];
  const executesAt = events.findIndex((event) => {
    const phase = event.upsertWorkflowSearchAttributesEventAttributes?.searchAttributes?.indexedFields?.RekindlePhase;
    const activity = event.activityTaskScheduledEventAttributes?.activityType?.name;
    return activity === 'acquireScopes' || Buffer.from(phase?.data ?? []).includes('executing');
  });
  const points = events.flatMap((completed, index) => {
    if (!completed.workflowTaskCompletedEventAttributes) return [];
    const sent = events.flatMap((event) => {
      const call =
        event.activityTaskScheduledEventAttributes ??
        event.startChildWorkflowExecutionInitiatedEventAttributes ??
        event.signalExternalWorkflowExecutionInitiatedEventAttributes;
      if (Number(call?.workflowTaskCompletedEventId) !== Number(completed.eventId)) return [];
      return call.activityType?.name ?? call.workflowType?.name ?? call.signalName;
    });
    // An Update reaches the worker outside the history, so the cut history does not have it.
    const hasUpdate = events[index + 1]?.workflowExecutionUpdateAcceptedEventAttributes;
    const history = { events: events.slice(0, index) };
    const isExecuting = executesAt >= 0 && executesAt < index;
    return { ...run, name: `${run.name} at event ${index}`, history, sent: hasUpdate ? [] : sent, isExecuting };
  });
  return points.slice(1);
}

/** What the current workflow sent after the cut. */
export function listSent({ events }: ProbeResult): string[] {
  return events.flatMap((event) => (event.kind === 'sent' ? event.name : []));
}
