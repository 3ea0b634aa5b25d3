/** Reads that work both in a workflow, where each is an activity, and in a planner (`planner.ts`), which calls them directly. */
import { type ActivityInterfaceFor, type ActivityOptions, proxyActivities, sleep } from '@temporalio/workflow';

export interface PlannerRuntime {
  /** Retries and fails like an activity with these options. */
  read(name: string, args: readonly unknown[], options: ActivityOptions): Promise<unknown>;
  sleep(milliseconds: number): Promise<void>;
}

/** An AsyncLocalStorage. Node.js and the workflow sandbox each have their own. */
interface Storage {
  getStore(): PlannerRuntime | undefined;
  run<T>(runtime: PlannerRuntime, run: () => T): T;
}

/** Workflow modules keep no state. */
function getGlobalState(): { rekindlePlanners?: Storage } {
  return globalThis as { rekindlePlanners?: Storage };
}

export function withPlannerRuntime<T>(LocalStorage: new () => Storage, runtime: PlannerRuntime, run: () => T): T {
  const state = getGlobalState();
  state.rekindlePlanners ??= new LocalStorage();
  return state.rekindlePlanners.run(runtime, run);
}

/** Undefined outside a planner. */
export function findPlannerRuntime(): PlannerRuntime | undefined {
  return getGlobalState().rekindlePlanners?.getStore();
}

/** Like `proxyActivities`, for activities that change no workload or data. A planner can call no others. */
export function proxyReads<Activities>(options: ActivityOptions): ActivityInterfaceFor<Activities> {
  const activities = proxyActivities(options);
  const createRead =
    (name: string) =>
    (...args: unknown[]) =>
      findPlannerRuntime()?.read(name, args, options) ?? activities[name]?.(...args);
  return new Proxy({}, { get: (_target, name) => createRead(String(name)) }) as ActivityInterfaceFor<Activities>;
}

export function sleepBetweenReads(milliseconds: number): Promise<void> {
  return findPlannerRuntime()?.sleep(milliseconds) ?? sleep(milliseconds);
}
