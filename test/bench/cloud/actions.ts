/** Counts actions as Temporal Cloud bills them: https://docs.temporal.io/cloud/actions */
import type { temporal } from '@temporalio/proto';
import type { ProxiedCall } from '../../worlds/cloud-proxy.ts';

type HistoryEvent = temporal.api.history.v1.IHistoryEvent;

export const actionKinds = ['activities', 'heartbeats', 'confirmations', 'upserts', 'other'] as const;
export type Actions = Record<(typeof actionKinds)[number], number>;

/** The fence limits its call to 10 s, and the SDK its own heartbeat to 30 s. */
function isConfirmation({ headers }: ProxiedCall): boolean {
  const [, value, unit = ''] = /^(\d+)([HMSmun])$/.exec(String(headers['grpc-timeout'])) ?? [];
  const seconds = Number(value) * ({ H: 3600, M: 60, S: 1, m: 1e-3, u: 1e-6, n: 1e-9 }[unit] ?? Number.NaN);
  return seconds <= 10;
}

/** Heartbeats and queries leave no event, so they are counted from the calls. */
export function countActions(events: readonly HistoryEvent[], calls: readonly ProxiedCall[]): Actions {
  const sum = (count: (event: HistoryEvent) => number | boolean) =>
    events.reduce((total, event) => total + Number(count(event)), 0);
  const countEvents = (...kinds: readonly (keyof HistoryEvent)[]) => sum((event) => kinds.some((kind) => event[kind]));
  const heartbeats = calls.filter(({ method }) => method === 'RecordActivityTaskHeartbeat');
  const confirmations = heartbeats.filter(isConfirmation).length;
  const retries = sum((event) => (event.activityTaskStartedEventAttributes?.attempt ?? 1) - 1);
  // All markers of one workflow task are one action.
  const markerTasks = events.flatMap(
    (event) => event.markerRecordedEventAttributes?.workflowTaskCompletedEventId ?? [],
  );
  return {
    activities: countEvents('activityTaskScheduledEventAttributes') + retries,
    heartbeats: heartbeats.length - confirmations,
    confirmations,
    upserts: sum(({ upsertWorkflowSearchAttributesEventAttributes: upsert }) =>
      Object.keys(upsert?.searchAttributes?.indexedFields ?? {}).some((name) => name !== 'TemporalChangeVersion'),
    ),
    other:
      countEvents(
        'workflowExecutionStartedEventAttributes',
        'startChildWorkflowExecutionInitiatedEventAttributes',
        'timerStartedEventAttributes',
        'workflowExecutionSignaledEventAttributes',
        'workflowExecutionUpdateAcceptedEventAttributes',
        'workflowExecutionOptionsUpdatedEventAttributes',
      ) +
      new Set(markerTasks.map(String)).size +
      calls.filter(({ method }) => method === 'QueryWorkflow').length,
  };
}
