import { instanceStates, memberState } from '../../../contracts/aws-states.ts';
import type { Machine } from './contract.ts';

/**
 * Tags an instance that was stopped because it was unreachable. The value is the recovery ID, and is emptied
 * afterwards.
 */
export const fenceTag = 'rekindle.io/fenced-by';

export interface GroupMember {
  readonly instanceId: string;
  readonly zone: string;
  /** The lifecycle state: `InService`, `Pending:Wait`, `Terminating`, ... */
  readonly lifecycle: string;
}

export interface Group {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly zones: readonly string[];
  readonly members: readonly GroupMember[];
  /** Names of suspended processes, sorted. */
  readonly suspended: readonly string[];
  readonly tags: Readonly<Record<string, string>>;
  readonly warmPool: boolean;
}

export interface GroupSize {
  readonly min: number;
  readonly max: number;
  readonly desired: number;
}

export interface ScalingFailure {
  readonly at: number;
  readonly message: string;
}

/**
 * Auto Scaling and EC2 instances in one region. Methods throw only `RekindleError` or a cancellation. Reads can be
 * aborted; writes cannot.
 */
export interface AutoScalingRegion {
  readonly region: string;
  /** Omits groups that do not exist. */
  groups(names: readonly string[], signal?: AbortSignal): Promise<readonly Group[]>;
  /** One result per ID, in order. See `MachineState` for an instance that EC2 does not return. */
  machines(instanceIds: readonly string[], signal?: AbortSignal): Promise<readonly Machine[]>;
  /** Failed scaling activities among the most recent page. */
  failures(group: string, signal?: AbortSignal): Promise<readonly ScalingFailure[]>;
  /** Names of the launch lifecycle hooks. */
  launchHooks(group: string, signal?: AbortSignal): Promise<readonly string[]>;
  /** The ID of an instance refresh in progress, or null. */
  refresh(group: string, signal?: AbortSignal): Promise<string | null>;
  tag(groups: readonly { readonly name: string; readonly tags: Readonly<Record<string, string>> }[]): Promise<void>;
  untag(groups: readonly { readonly name: string; readonly keys: readonly string[] }[]): Promise<void>;
  suspend(group: string, processes: readonly string[]): Promise<void>;
  resume(group: string, processes: readonly string[]): Promise<void>;
  /** Sends only the given fields, so that concurrent changes to the others are kept. */
  resize(group: string, size: Partial<GroupSize>): Promise<void>;
  /** Terminates at most 100 members and decrements the desired capacity. */
  terminateAndShrink(group: string, instanceIds: readonly string[]): Promise<void>;
  /** The same without a decrement, so that the group replaces them. */
  terminateMembers(group: string, instanceIds: readonly string[]): Promise<void>;
  /** Lets a termination continue. Does nothing unless the instance waits for that hook. */
  completeHook(group: string, hook: string, instanceId: string): Promise<void>;
  tagMachines(instanceIds: readonly string[], tags: Readonly<Record<string, string>>): Promise<void>;
  /** `hard` forces the stop without waiting for the operating system. */
  stopMachines(instanceIds: readonly string[], hard: boolean): Promise<void>;
  startMachines(instanceIds: readonly string[]): Promise<void>;
}

export interface AutoScalingRegions {
  region(name: string): AutoScalingRegion;
}

/** Maximum instances per termination request. */
export const terminationBatch = 100;

/** The group is terminating or detaching the instance. */
export function isTerminating({ lifecycle }: GroupMember): boolean {
  return memberState(lifecycle).handling === 'ending';
}

/** Whether it counts toward the desired capacity. `Standby` and warm pool instances do not. */
export function isCounted({ lifecycle }: GroupMember): boolean {
  return memberState(lifecycle).counted;
}

/** An operator or another process manages the instance, so it is never terminated here. */
export function isExternallyManaged({ lifecycle }: GroupMember): boolean {
  return memberState(lifecycle).handling === 'leave-alone';
}

/** The only accepted evidence that nothing runs on the instance. */
export function isConfirmedDead({ state }: Machine): boolean {
  return state !== 'missing' && state !== 'unknown' && instanceStates[state].provesDeath;
}

export function isHealthyMachine({ state, checks }: Machine): boolean {
  return state === 'running' && checks === 'ok';
}
