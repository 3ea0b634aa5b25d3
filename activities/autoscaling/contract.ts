import type { instanceStates } from '../../contracts/aws-states.ts';

/**
 * `missing`: EC2 answered a query by ID with `InvalidInstanceID.NotFound`. `unknown`: EC2 did not return the instance, or reported a state
 * that this release does not know. An unknown instance may be running.
 */
export type MachineState = keyof typeof instanceStates | 'missing' | 'unknown';

/** An instance as EC2 reports it. */
export interface Machine {
  readonly instanceId: string;
  readonly state: MachineState;
  readonly zone: string;
  /** Auto Scaling group that launched it, also after it left the group. */
  readonly group: string | null;
  /** Both status checks together; `unknown` where EC2 has none, as for an instance that does not run. */
  readonly checks: 'ok' | 'impaired' | 'initializing' | 'unknown';
  /** Recovery that stopped it because nobody reached it; null: none. */
  readonly fencedBy: string | null;
}

export interface GroupFacts {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly zones: readonly string[];
  /** Members that the desired capacity counts. */
  readonly memberIds: readonly string[];
  readonly endingIds: readonly string[];
  /** Members that somebody or something else has in hand, in Auto Scaling's word: `Standby`, for example. */
  readonly leftAlone: readonly { readonly instanceId: string; readonly lifecycle: string }[];
  readonly suspended: readonly string[];
  readonly launchHooks: readonly string[];
  readonly refresh: string | null;
  readonly warmPool: boolean;
  /** AWS's words on the latest scaling activity of the last hour that failed. */
  readonly lastFailure: string | null;
  /** Recovery that holds the group, or null. */
  readonly heldBy: string | null;
  /** The EKS managed node group that owns it, while EKS is creating, updating or deleting that node group; otherwise absent. */
  readonly busyNodeGroup?: { readonly name: string; readonly status: string };
}

export interface ReadGroupsInput {
  readonly cluster: string;
  readonly region: string;
  /** Null: those that the inventory names for the cluster, and those of its EKS managed node groups. */
  readonly groups: readonly string[] | null;
  /** Describe the instances even when the inventory names no group. Default: fail with `group-unknown`. */
  readonly allowNoGroups?: boolean;
  /** Instances of the nodes, members or not. */
  readonly instanceIds: readonly string[];
}

export interface GroupsView {
  readonly groups: readonly GroupFacts[];
  /** Names that were asked for and that Auto Scaling does not know. */
  readonly unknown: readonly string[];
  /** Those that do not plainly run well in a named group or in no group. An instance that was asked for and is not here runs, with passing checks. */
  readonly machines: readonly Machine[];
  /** How many run well. */
  readonly well: number;
}

interface Held {
  readonly cluster: string;
  readonly region: string;
  readonly recoveryId: string;
  readonly workflowId: string;
}

export interface HoldGroupsInput extends Held {
  /** As the plan saw them; another size now is drift. */
  readonly groups: readonly {
    readonly name: string;
    readonly min: number;
    readonly max: number;
    readonly desired: number;
  }[];
}

export interface RaiseCapacityInput extends Held {
  /** `desired` is the capacity if no other controller has changed the group since the hold. Their changes are added to it. */
  readonly groups: readonly { readonly name: string; readonly desired: number }[];
  /** Raise to at least `desired`, whatever other controllers have changed. */
  readonly absolute?: boolean;
}

/** A node that is replaced, as the plan names it. */
export interface PlannedNode {
  readonly node: string;
  readonly nodeUid: string;
  readonly instanceId: string;
  readonly group: string;
  readonly zone: string;
}

export interface WaitReplacementsInput {
  readonly cluster: string;
  readonly region: string;
  readonly recoveryId: string;
  readonly groups: readonly { readonly name: string; readonly ready: number }[];
  /** Instances that do not count, whatever Auto Scaling says of them. */
  readonly deadIds: readonly string[];
  /** Members that were not Ready at planning time, and that the plan does not replace. */
  readonly notReadyIds?: readonly string[];
  readonly limitSeconds: number;
  /** How long a launch may fail before a person is asked. */
  readonly patienceSeconds: number;
}

export interface RetireInput extends Held {
  readonly nodes: readonly PlannedNode[];
  /** `dead`: each must be proved so; `drained`: each lives, cordoned and with nothing on it that a drain would move. */
  readonly as: 'dead' | 'drained';
  readonly limitSeconds: number;
}

export interface ReleaseGroupsInput extends Held {
  readonly groups: readonly {
    readonly name: string;
    /** The capacity that the operator asked for, once it is reached; null: revert what this recovery added. */
    readonly desired: number | null;
    /** Members when the plan was made. */
    readonly formerMembers: readonly string[];
    /** Those of them that the plan replaces, dead or drained. Default: the dead ones. */
    readonly replaced?: readonly string[];
  }[];
  readonly dead: readonly PlannedNode[];
}

export interface AutoscalingActivities {
  readGroups(input: ReadGroupsInput): Promise<GroupsView>;
  holdGroups(input: HoldGroupsInput): Promise<string>;
  raiseCapacity(input: RaiseCapacityInput): Promise<string>;
  waitReplacements(input: WaitReplacementsInput): Promise<string>;
  retireMachines(input: RetireInput): Promise<string>;
  releaseGroups(input: ReleaseGroupsInput): Promise<string>;
}
