/**
 * Replaces nodes through their Auto Scaling groups. The activities suspend scaling processes, add capacity, terminate
 * instances and restore the groups' settings.
 */

import { z } from 'zod';
import type { Machine } from '../../aws/autoscaling/contract.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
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
import type { Placement } from '../scheduler/contract.ts';

/** After this long in service without a node, an instance counts as unable to join. Linux nodes need one to two minutes. */
export function getJoinPatienceSeconds(joinTimeoutSeconds = 0): number {
  return Math.max(240, 0.4 * joinTimeoutSeconds);
}

export interface GroupFacts {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly zones: readonly string[];
  /** Members that count toward the desired capacity. */
  readonly memberIds: readonly string[];
  readonly endingIds: readonly string[];
  /** Members that an operator or another process manages, such as those in `Standby`. */
  readonly leftAlone: readonly { readonly instanceId: string; readonly lifecycle: string }[];
  readonly suspended: readonly string[];
  readonly launchHooks: readonly string[];
  readonly refresh: string | null;
  readonly warmPool: boolean;
  /** The message of the latest failed scaling activity within the last hour. */
  readonly lastFailure: string | null;
  /** Running members that are not among the requested instances, and are old enough to have joined. Absent if there are none. */
  readonly unjoined?: readonly { readonly instanceId: string; readonly zone: string }[];
  /** Recovery that holds the group, or null. */
  readonly heldBy: string | null;
  /** The EKS managed node group that owns it, while EKS is creating, updating or deleting that node group; otherwise absent. */
  readonly busyNodeGroup?: { readonly name: string; readonly status: string };
}

export interface GroupsView {
  readonly groups: readonly GroupFacts[];
  /** Requested groups that do not exist. */
  readonly unknown: readonly string[];
  /**
   * Omits healthy instances that belong to a requested group or to none. An omitted instance is running and passes its
   * status checks.
   */
  readonly machines: readonly Machine[];
  /** The number of omitted instances. */
  readonly well: number;
}

export interface DrainPreview {
  readonly placement: Placement;
  /** The zones in which pods with a volume need a new node. */
  readonly neededZones: readonly string[];
  /** The PodDisruptionBudgets that allow no eviction now. Absent if there are none. */
  readonly budgets?: readonly { readonly description: string; readonly fix: string }[];
}

/** A live node that must not be drained. */
export interface KeptNode {
  readonly node: string;
  /** Its local PVs whose loss is not approved. */
  readonly pvs: readonly string[];
  /** Some of its pods that no other node can run. `zone` is that of their volumes. */
  readonly pods: readonly {
    readonly name: string;
    readonly zone: string | null;
    readonly reasons: readonly string[];
  }[];
}

export interface DrainPlacement {
  readonly kept: readonly KeptNode[];
  /** The further nodes that would let a kept node go, and how many zones their group spans. */
  readonly lacking: readonly { readonly group: string; readonly nodes: number; readonly zones: number }[];
  /** Empty new nodes that are not needed. */
  readonly surplus: readonly PlannedNode[];
}

export interface AutoscalingActivities {
  previewDrain(input: PreviewDrainInput): Promise<DrainPreview>;
  placeDrainedPods(input: PlaceDrainInput): Promise<DrainPlacement>;
  hasRoomElsewhere(input: Input<typeof autoscalingInputs.hasRoomElsewhere>): Promise<boolean>;
  readGroups(input: ReadGroupsInput): Promise<GroupsView>;
  holdGroups(input: HoldGroupsInput): Promise<string>;
  raiseCapacity(input: RaiseCapacityInput): Promise<string>;
  waitReplacements(input: WaitReplacementsInput): Promise<string>;
  retireMachines(input: RetireInput): Promise<string>;
  releaseGroups(input: ReleaseGroupsInput): Promise<string>;
}

const place = { ...ofCluster, region } as const;
const held = { ...place, ...identity } as const;
/** The local PVs whose loss the plan names. */
const approvedPvs = z.array(objectName);
const instanceIds = z.array(awsId);
const nodes = z.array(
  z.object({
    node: objectName,
    nodeUid: text,
    instanceId: awsId,
    group: autoScalingGroup,
    zone: text,
    /** An operator approved its termination although its instance passes the status checks. */
    isHung: z.exactOptional(z.literal(true)),
    /** Its instance still runs, and fails the status checks. */
    isImpaired: z.exactOptional(z.literal(true)),
    /** The instance has no Node. */
    isUnjoined: z.exactOptional(z.literal(true)),
  }),
);
const groups = <Fields extends z.core.$ZodLooseShape>(fields: Fields) =>
  z.array(z.object({ name: autoScalingGroup, ...fields }));

export const autoscalingInputs = {
  hasRoomElsewhere: z.strictObject({
    ...ofCluster,
    nodes: z.array(objectName),
    /** Default: every pod of the nodes. `with-displaced`: also, no pod that has left them is unschedulable. */
    pods: z.exactOptional(z.enum(['any', 'with-displaced'])),
  }),
  previewDrain: z.strictObject({
    ...ofCluster,
    nodes: z.array(objectName),
    groups: groups({ zones: z.array(text), memberIds: instanceIds }),
  }),
  placeDrainedPods: z.strictObject({
    ...held,
    nodes,
    groups: groups({ formerMembers: instanceIds }),
    approvedPvs,
    /** How long a Ready node may take to accept pods. */
    limitSeconds: seconds,
  }),
  readGroups: z.strictObject({
    ...place,
    /** Null: the cluster's groups in the inventory, and those of its EKS managed node groups. */
    groups: z.array(autoScalingGroup).nullable(),
    /** Describe the instances even if there is no group. Default: fail with `group-unknown`. */
    allowNoGroups: z.exactOptional(z.boolean()),
    /** Instances of the nodes, whether or not they are group members. */
    instanceIds,
  }),
  holdGroups: z.strictObject({
    ...held,
    /** Sizes at planning time. Any other size is drift. */
    groups: groups({ min: count, max: count, desired: count }),
    /** Suspends nothing, and accepts any size. IAM allows a termination only in a group with the tags of a hold. */
    tagsOnly: z.exactOptional(z.literal(true)),
  }),
  raiseCapacity: z.strictObject({
    ...held,
    /** Changes that other controllers have made since the hold are added to `desired`. */
    groups: groups({ desired: count }),
    /** Raise to at least `desired`, regardless of such changes. */
    absolute: z.exactOptional(z.boolean()),
  }),
  waitReplacements: z.strictObject({
    ...place,
    recoveryId,
    groups: groups({ ready: count }),
    /** Instances that do not count, whatever their lifecycle state. */
    deadIds: instanceIds,
    /** Members that were not Ready at planning time and are not replaced. */
    notReadyIds: z.exactOptional(instanceIds),
    limitSeconds: seconds,
    /** How long launches may fail before the recovery waits for an operator. */
    patienceSeconds: seconds,
    /** Launch failures count from then on, in epoch milliseconds. Default: the start of the wait. */
    launchedSince: z.exactOptional(z.number()),
  }),
  retireMachines: z.strictObject({
    ...held,
    nodes,
    /** `dead`: EC2 must confirm it. `drained`: each node must be cordoned and have no evictable pods. */
    as: z.enum(['dead', 'drained']),
    approvedPvs: z.exactOptional(approvedPvs),
    /** The groups keep their desired capacity. */
    keepsSize: z.exactOptional(z.literal(true)),
    limitSeconds: seconds,
  }),
  releaseGroups: z.strictObject({
    ...held,
    groups: groups({
      /** The capacity that the operator requested, once reached. Null: revert what this recovery added. */
      desired: count.nullable(),
      /** Members at planning time. */
      formerMembers: instanceIds,
      /** The former members that the plan replaces. Default: the dead ones. */
      replaced: z.exactOptional(instanceIds),
    }),
    dead: nodes,
  }),
};

export type ReadGroupsInput = Input<typeof autoscalingInputs.readGroups>;
export type PreviewDrainInput = Input<typeof autoscalingInputs.previewDrain>;
export type PlaceDrainInput = Input<typeof autoscalingInputs.placeDrainedPods>;
export type HoldGroupsInput = Input<typeof autoscalingInputs.holdGroups>;
export type RaiseCapacityInput = Input<typeof autoscalingInputs.raiseCapacity>;
export type WaitReplacementsInput = Input<typeof autoscalingInputs.waitReplacements>;
export type RetireInput = Input<typeof autoscalingInputs.retireMachines>;
export type ReleaseGroupsInput = Input<typeof autoscalingInputs.releaseGroups>;
export type PlannedNode = Input<typeof nodes.element>;
