/**
 * Calls that work in two places. In a workflow each is an activity. A planner (`planner.ts`) or a group of steps
 * (`direct-steps.ts`) runs inside one activity, and calls them directly.
 */
import {
  type ActivityInterfaceFor,
  type ActivityOptions,
  CancelledFailure,
  proxyActivities,
  sleep,
} from '@temporalio/workflow';

/** Retries and fails like an activity with these options. */
type DirectCall = (name: string, args: readonly unknown[], options: ActivityOptions) => Promise<unknown>;

export interface DirectRuntime {
  readonly read: DirectCall;
  /** A planner has none. */
  readonly change?: DirectCall | undefined;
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

function proxyCalls<Activities>(kind: 'read' | 'change', options: ActivityOptions): ActivityInterfaceFor<Activities> {
  const activities = proxyActivities(options);
  const createCall =
    (name: string) =>
    (...args: unknown[]) =>
      findDirectRuntime()?.[kind]?.(name, args, options) ?? activities[name]?.(...args);
  return new Proxy({}, { get: (_target, name) => createCall(String(name)) }) as ActivityInterfaceFor<Activities>;
}

/** Like `proxyActivities`, for activities that change no workload or data. A planner can call no others. */
export function proxyReads<Activities>(options: ActivityOptions): ActivityInterfaceFor<Activities> {
  return proxyCalls('read', options);
}

/** Like `proxyActivities`, for the other activities of a direct step or check. */
export function proxyChanges<Activities>(options: ActivityOptions): ActivityInterfaceFor<Activities> {
  return proxyCalls('change', options);
}

/** For a step that has put something in `memory` which a repetition would not find again. A direct step returns here, and is run again. */
export function saveMemory(): void {
  if (findDirectRuntime()?.change !== undefined) throw new CancelledFailure('the step hands its state to the workflow');
}

export function sleepBetweenReads(milliseconds: number): Promise<void> {
  return findDirectRuntime()?.sleep(milliseconds) ?? sleep(milliseconds);
}
