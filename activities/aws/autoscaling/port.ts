import { instanceStates, memberState } from '../../../contracts/aws-states.ts';
import type { Machine } from './contract.ts';

/** Tag of an instance that was stopped because nobody reached it; its value is the recovery, or empty afterwards. */
export const fenceTag = 'rekindle.io/fenced-by';

export interface GroupMember {
  readonly instanceId: string;
  readonly zone: string;
  /** Auto Scaling's own word: `InService`, `Pending:Wait`, `Terminating`, ... */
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

/** A scaling activity that failed, with AWS's words. */
export interface ScalingFailure {
  readonly at: number;
  readonly message: string;
}

/**
 * Auto Scaling and the instances of EC2 in one region, as narrow as the recoveries need. Every method throws `RekindleError` alone
 * (or a cancellation). Reads take a signal and may be given up at any moment; effects do not.
 */
export interface AutoScalingRegion {
  readonly region: string;
  /** All pages; groups that are not there are left out. */
  groups(names: readonly string[], signal?: AbortSignal): Promise<readonly Group[]>;
  /** One for each id, in that order; see `MachineState` for an instance that EC2 does not return. */
  machines(instanceIds: readonly string[], signal?: AbortSignal): Promise<readonly Machine[]>;
  /** The failed scaling activities of the latest page. */
  failures(group: string, signal?: AbortSignal): Promise<readonly ScalingFailure[]>;
  /** Names of the hooks that hold a launch. */
  launchHooks(group: string, signal?: AbortSignal): Promise<readonly string[]>;
  /** Id of an instance refresh that is under way, or null. */
  refresh(group: string, signal?: AbortSignal): Promise<string | null>;
  tag(groups: readonly { readonly name: string; readonly tags: Readonly<Record<string, string>> }[]): Promise<void>;
  untag(groups: readonly { readonly name: string; readonly keys: readonly string[] }[]): Promise<void>;
  suspend(group: string, processes: readonly string[]): Promise<void>;
  resume(group: string, processes: readonly string[]): Promise<void>;
  /** Sends only the given fields, so that concurrent changes to the others are kept. */
  resize(group: string, size: Partial<GroupSize>): Promise<void>;
  /** Ends members and takes as many off the desired capacity. At most 100. */
  terminateAndShrink(group: string, instanceIds: readonly string[]): Promise<void>;
  tagMachines(instanceIds: readonly string[], tags: Readonly<Record<string, string>>): Promise<void>;
  /** `hard`: without waiting for the system that runs on it. */
  stopMachines(instanceIds: readonly string[], hard: boolean): Promise<void>;
  startMachines(instanceIds: readonly string[]): Promise<void>;
}

export interface AutoScalingRegions {
  region(name: string): AutoScalingRegion;
}

/** Most members that one termination takes. */
export const terminationBatch = 100;

/** Its group is ending it, or gave it up. */
export function isEnding({ lifecycle }: GroupMember): boolean {
  return memberState(lifecycle).handling === 'ending';
}

/** The desired capacity counts it: `Standby` and the warm pool, for example, do not count. */
export function isCounted({ lifecycle }: GroupMember): boolean {
  return memberState(lifecycle).counted;
}

/** Somebody or something else has it in hand; it is never ended here. */
export function isLeftAlone({ lifecycle }: GroupMember): boolean {
  return memberState(lifecycle).handling === 'leave-alone';
}

/** Only this proves that nothing runs on the instance any more. */
export function isProvedDead({ state }: Machine): boolean {
  return state !== 'missing' && state !== 'unknown' && instanceStates[state].provesDeath;
}

export function isWell({ state, checks }: Machine): boolean {
  return state === 'running' && checks === 'ok';
}
