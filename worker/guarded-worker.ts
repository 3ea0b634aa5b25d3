/**
 * Keeps a query from corrupting a run. After a worker is lost, a delayed query can reach its successor with events that no workflow task
 * has processed yet. The SDK applies them and caches the result. The next task then continues with an outdated clock, and sees its Updates
 * and signals in another order than a replay would. Failing that query evicts the run, and `temporal/client.ts` repeats the query.
 */
import proto, { type temporal } from '@temporalio/proto';
import { Worker } from '@temporalio/worker';
import { overtakenQuery } from '../temporal/client.ts';

type Events = readonly temporal.api.history.v1.IHistoryEvent[];

export function defineGuardedWorker(listEvents: (workflowId: string, runId: string) => Promise<Events>): typeof Worker {
  return class extends Worker {
    /** The time of the last activation of each cached run, which is the start of its workflow task. */
    readonly #times = new WeakMap<object, string>();

    protected override async handleActivation(
      ...args: Parameters<Worker['handleActivation']>
    ): ReturnType<Worker['handleActivation']> {
      const [cached, { activation }] = args;
      const { runId, timestamp, jobs, historyLength } = activation;
      const time = `${timestamp?.seconds}.${timestamp?.nanos}`;
      const hasEvents = jobs.some((job) => !job.queryWorkflow && !job.removeFromCache);
      if (cached !== undefined && hasEvents && this.#times.get(cached) === time && !this.isReplayWorker) {
        const isUnsafe = await listEvents(cached.info.workflowId, runId).then(
          (events) => isBetweenTasks(events, historyLength),
          () => true,
        );
        if (isUnsafe) return { state: cached, output: { close: false, completion: encodeFailure(runId) } };
      }
      const result = await super.handleActivation(...args);
      if (result.state !== undefined && hasEvents) this.#times.set(result.state, time);
      return result;
    }
  };
}

/** A run that was closed from outside may end with such events too, but gets no further task. */
function isBetweenTasks(events: Events, eventId: number): boolean {
  const [applied, last] = [events[eventId - 1], events.at(-1)];
  if (last?.workflowExecutionTerminatedEventAttributes || last?.workflowExecutionTimedOutEventAttributes) return false;
  return applied !== undefined && !applied.workflowTaskStartedEventAttributes;
}

/** Without the failure converter, because the client must read the message. */
function encodeFailure(runId: string): Uint8Array {
  const completion = { runId, failed: { failure: { message: overtakenQuery } } };
  return proto.coresdk.workflow_completion.WorkflowActivationCompletion.encodeDelimited(completion).finish();
}
