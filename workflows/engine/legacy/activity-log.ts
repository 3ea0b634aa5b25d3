import type { WorkflowInterceptors } from '@temporalio/workflow';

export interface ActivityCall {
  readonly activityType: string;
  readonly taskQueue: string | undefined;
  readonly args: readonly unknown[];
  /** Absent while the activity runs. */
  outcome?: { readonly value: unknown } | { readonly error: unknown };
}

/** Modules are shared by all runs on a worker; the global object belongs to one run. */
function getRunState(): { rekindleActivityLog?: ActivityCall[] | undefined } {
  return globalThis as { rekindleActivityLog?: ActivityCall[] };
}

/** Runs `read`, and returns its result with every activity that it called. */
export async function logActivities<T>(read: () => Promise<T>): Promise<{ result: T; calls: readonly ActivityCall[] }> {
  const calls: ActivityCall[] = [];
  getRunState().rekindleActivityLog = calls;
  try {
    return { result: await read(), calls };
  } finally {
    getRunState().rekindleActivityLog = undefined;
  }
}

/** Must be the outermost interceptor, so that it sees arguments and results as workflow code does. */
export function interceptors(): WorkflowInterceptors {
  return {
    outbound: [
      {
        // Not async: an extra promise in the chain could reorder the commands of existing histories.
        scheduleActivity(input, next) {
          const result = next(input);
          const { rekindleActivityLog: calls } = getRunState();
          if (calls === undefined) return result;
          const { activityType, args, options } = input;
          const call: ActivityCall = { activityType, args, taskQueue: options.taskQueue };
          calls.push(call);
          result.then(
            (value) => Object.assign(call, { outcome: { value } }),
            (error: unknown) => Object.assign(call, { outcome: { error } }),
          );
          return result;
        },
      },
    ],
  };
}
