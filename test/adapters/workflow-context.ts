/**
 * Runs the code of a workflow without a worker, for what only reads: its activities are answered at once. There are no timers, signals or
 * replay here: `*.workflow.test.ts` has the real ones.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { withDirectRuntime } from '../../workflows/engine/direct-calls.ts';

export interface AnsweringActivities {
  answer(name: string, args: readonly unknown[], options: { readonly taskQueue?: string }): Promise<unknown>;
}

interface ActivityCall {
  readonly activityType: string;
  readonly args: readonly unknown[];
  readonly options: { readonly taskQueue?: string };
}

/** Where the SDK looks for the workflow that runs; an interceptor that does not go on answers in the place of the server. */
const place = globalThis as { __TEMPORAL_ACTIVATOR__?: unknown };

/** One at a time in a thread. */
export async function withActivities<T>(activities: AnsweringActivities, run: () => Promise<T>): Promise<T> {
  if (place.__TEMPORAL_ACTIVATOR__ !== undefined) throw new Error('a workflow runs here already');
  place.__TEMPORAL_ACTIVATOR__ = {
    info: { workflowId: 'test', runId, firstExecutionRunId: runId },
    nextSeqs: { activity: 1 },
    queryHandlers: new Map(),
    patchInternal: () => true,
    bindCurrentRandom: (next: unknown) => next,
    interceptors: {
      outbound: [
        {
          scheduleActivity: ({ activityType, args, options }: ActivityCall) =>
            activities.answer(activityType, args, options),
        },
      ],
    },
  };
  try {
    const read = (name, args, options) => activities.answer(name, args, options);
    return await withDirectRuntime(AsyncLocalStorage, { read, sleep: async () => {} }, run);
  } finally {
    place.__TEMPORAL_ACTIVATOR__ = undefined;
  }
}

const runId = '01234567-89ab-7cde-8f01-23456789abcd';
