import { z } from 'zod';
import type { Machine } from '../../aws/autoscaling/contract.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  autoScalingGroup,
  awsId,
  count,
  identity,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  text,
} from '../../runtime/input-fields.ts';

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

const place = { ...ofCluster, region } as const;
const held = { ...place, ...identity } as const;
const instanceIds = z.array(awsId);
const nodes = z.array(
  z.object({ node: objectName, nodeUid: text, instanceId: awsId, group: autoScalingGroup, zone: text }),
);
const groups = <Fields extends z.core.$ZodLooseShape>(fields: Fields) =>
  z.array(z.object({ name: autoScalingGroup, ...fields }));

export const autoscalingInputs = inputsOf<AutoscalingActivities>()({
  readGroups: z.strictObject({
    ...place,
    groups: z.array(autoScalingGroup).nullable(),
    allowNoGroups: z.exactOptional(z.boolean()),
    instanceIds,
  }),
  holdGroups: z.strictObject({ ...held, groups: groups({ min: count, max: count, desired: count }) }),
  raiseCapacity: z.strictObject({
    ...held,
    groups: groups({ desired: count }),
    absolute: z.exactOptional(z.boolean()),
  }),
  waitReplacements: z.strictObject({
    ...place,
    recoveryId,
    groups: groups({ ready: count }),
    deadIds: instanceIds,
    notReadyIds: z.exactOptional(instanceIds),
    limitSeconds: seconds,
    patienceSeconds: seconds,
  }),
  retireMachines: z.strictObject({ ...held, nodes, as: z.enum(['dead', 'drained']), limitSeconds: seconds }),
  releaseGroups: z.strictObject({
    ...held,
    groups: groups({ desired: count.nullable(), formerMembers: instanceIds, replaced: z.exactOptional(instanceIds) }),
    dead: nodes,
  }),
});
