/** What the frozen planner imports in place of `@temporalio/workflow`. It schedules no activity and starts no timer. */
import type { ActivityOptions } from '@temporalio/workflow';
import { hashJson } from '../../../lib/canonical-json.ts';
import type { ActivityCall } from './activity-log.ts';

export {
  ActivityCancellationType,
  ActivityFailure,
  ApplicationFailure,
  CancellationScope,
  CancelledFailure,
  ChildWorkflowCancellationType,
  defineQuery,
  defineSignal,
  defineUpdate,
  isCancellation,
  ParentClosePolicy,
  patched,
  TimeoutFailure,
  workflowInfo,
} from '@temporalio/workflow';

/** Modules are shared by all runs on a worker; the global object belongs to one run. */
function getRunState(): { rekindleUnusedCalls?: ActivityCall[] | undefined } {
  return globalThis as { rekindleUnusedCalls?: ActivityCall[] };
}

/** Runs `plan` with its activities answered from `calls`, each at most once. */
export async function withLoggedResults<T>(calls: readonly ActivityCall[], plan: () => Promise<T>): Promise<T> {
  getRunState().rekindleUnusedCalls = [...calls];
  try {
    return await plan();
  } finally {
    getRunState().rekindleUnusedCalls = undefined;
  }
}

export function proxyActivities({ taskQueue }: ActivityOptions): object {
  const createActivity =
    (activityType: string) =>
    async (...args: unknown[]) =>
      takeResult({ activityType, taskQueue, args });
  return new Proxy({}, { get: (_target, name) => createActivity(String(name)) });
}

export async function sleep(): Promise<void> {}

/** The frozen module still imports these for steps, which it never runs. */
export { refuseCall as condition, refuseCall as executeChild, refuseCall as startChild };

function refuseCall(): never {
  throw new Error('the frozen planner only plans');
}

/** Prefers the call with equal arguments. Current code may pass additional fields, so the next call of that activity is the fallback. */
function takeResult({ activityType, taskQueue, args }: ActivityCall): unknown {
  const { rekindleUnusedCalls: unused = [] } = getRunState();
  const candidates = unused.filter((call) => call.activityType === activityType && call.taskQueue === taskQueue);
  const wanted = candidates.length > 1 ? hashJson(args) : null;
  const call = candidates.find((one) => wanted === null || hashJson(one.args) === wanted) ?? candidates[0];
  if (call?.outcome === undefined) throw new Error(`the assessment has no result of ${activityType}`);
  unused.splice(unused.indexOf(call), 1);
  if ('error' in call.outcome) throw call.outcome.error;
  return call.outcome.value;
}
