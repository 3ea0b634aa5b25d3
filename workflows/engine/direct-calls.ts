/**
 * Reads that work in two places. In a workflow each is an activity. A planner (`planner.ts`)
 * runs inside one activity, and calls them directly.
 */
import { type ActivityInterfaceFor, type ActivityOptions, proxyActivities, sleep } from '@temporalio/workflow';

/** Retries and fails like an activity with these options. */
type DirectCall = (name: string, args: readonly unknown[], options: ActivityOptions) => Promise<unknown>;

export interface DirectRuntime {
  readonly read: DirectCall;
  sleep(milliseconds: number): Promise<void>;
}

/** An AsyncLocalStorage. Node.js and the workflow sandbox each have their own. */
interface Storage {
  getStore(): DirectRuntime | undefined;
  run<T>(runtime: DirectRuntime, run: () => T): T;
}

/** Workflow modules keep no state. */
function getGlobalState(): { rekindleDirectCalls?: Storage } {
  return globalThis as { rekindleDirectCalls?: Storage };
}

export function withDirectRuntime<T>(LocalStorage: new () => Storage, runtime: DirectRuntime, run: () => T): T {
  const state = getGlobalState();
  state.rekindleDirectCalls ??= new LocalStorage();
  return state.rekindleDirectCalls.run(runtime, run);
}

/** Undefined in a workflow. */
export function findDirectRuntime(): DirectRuntime | undefined {
  return getGlobalState().rekindleDirectCalls?.getStore();
}

/** Like `proxyActivities`, for activities that change no workload or data. A planner can call no others. */
export function proxyReads<Activities>(options: ActivityOptions): ActivityInterfaceFor<Activities> {
  const activities = proxyActivities(options);
  const createCall =
    (name: string) =>
    (...args: unknown[]) =>
      findDirectRuntime()?.read(name, args, options) ?? activities[name]?.(...args);
  return new Proxy({}, { get: (_target, name) => createCall(String(name)) }) as ActivityInterfaceFor<Activities>;
}

export function sleepBetweenReads(milliseconds: number): Promise<void> {
  return findDirectRuntime()?.sleep(milliseconds) ?? sleep(milliseconds);
}
