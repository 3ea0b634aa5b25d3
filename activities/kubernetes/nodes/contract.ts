/** Reads, fences, drains and clears Kubernetes nodes. The activities also wait until displaced workloads run again. */

import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import {
  awsId,
  count,
  identity,
  name,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  text,
} from '../../runtime/input-fields.ts';
import { failingObjects, type Startup } from '../health/contract.ts';
export interface NodeView {
  readonly name: string;
  readonly uid: string;
  /** From `spec.providerID`, never from the name. Null for a node outside AWS. */
  readonly instanceId: string | null;
  readonly zone: string;
  readonly ready: 'True' | 'False' | 'Unknown';
  /** The last transition of the Ready condition, or the last heartbeat of a Ready node that has missed one. ISO 8601. */
  readonly since: string | null;
  /** Seconds since that transition. */
  readonly sinceSeconds: number;
  /** Stable names of the unhealthy conditions: `KubeletNotReady`, `DiskPressure`. */
  readonly troubles: readonly string[];
  /** The message of the first unhealthy condition, truncated to one line. */
  readonly message: string | null;
  /** Seconds since the kubelet renewed its Lease; null without one. */
  readonly leaseAgeSeconds: number | null;
  /** Absent in the results of release 0.1.0, whose runs wait until Kubernetes marks the node NotReady. */
  readonly hasMissedHeartbeat?: true;
  /** Its kubelet reports, but can neither start nor stop a pod. */
  readonly hasHungRuntime?: true;
  readonly controlPlane: boolean;
  /** Counts for this node. `pods` includes `statefulPods`. */
  readonly pods: number;
  readonly statefulPods: number;
  readonly attachments: number;
  /** Only for nodes that no Auto Scaling group can replace. `karpenter` includes EKS Auto Mode. */
  readonly computeType?: 'karpenter' | 'fargate' | 'hybrid';
  /** Matched by provider ID. Absent if the node has none, or if the worker may not list NodeClaims. */
  readonly nodeClaim?: NodeClaimView;
}

export interface NodeClaimView {
  readonly name: string;
  readonly uid: string;
  /** `launching`: its node has not been Ready yet. */
  readonly phase: 'launching' | 'initialized' | 'deleting';
}

/** Why a pod is not scheduled or does not start. */
export type PendingCause = 'resources' | 'taints' | 'volume-zone' | 'attach-limit' | 'image' | 'affinity' | 'other';

export interface PendingPods {
  readonly cause: PendingCause;
  readonly count: number;
  /** Up to five, `namespace/name`. */
  readonly examples: readonly string[];
}

/** A compact form, because every run's history contains all Ready nodes. */
export type ReadyNode = readonly [instanceId: string | null, zone: string];

export interface NodesView {
  /** Unhealthy or silent nodes, nodes requested by name, and one Ready Fargate or hybrid node. */
  readonly nodes: readonly NodeView[];
  /** All others. */
  readonly ready: readonly ReadyNode[];
  /** Deleted Nodes that still have VolumeAttachments; absent when there are none. */
  readonly deleted?: readonly { readonly node: string; readonly instanceId: string }[];
  /** Requested names that match no node. */
  readonly unknown: readonly string[];
  /** Control plane and etcd nodes. */
  readonly controlPlane: { readonly members: number; readonly ready: number };
  /** Other controllers that replace nodes, by kind and name. */
  readonly repairers: readonly string[];
  /** Those of `repairers` that act only on groups without an unhealthy or named node. */
  readonly unaffectedRepairers?: readonly string[];
  readonly pending: readonly PendingPods[];
  /** Karpenter NodePools, sorted; absent when there are none. */
  readonly nodePools?: readonly string[];
  /** Zones that an ARC zonal shift has moved traffic away from; absent when there are none. */
  readonly shiftedZones?: readonly string[];
}

/** The controller of a pod; the Deployment where the pod's ReplicaSet has one. */
export interface ControllerRef {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

export interface DisplacedWorkload extends ControllerRef {
  /** Names of its pods that are on the node, or that wait for a volume attached to the node. */
  readonly pods: readonly string[];
}

/** What a dead node blocks. Mirror pods, DaemonSet pods and finished pods are left out. */
export interface NodeWorkloads {
  readonly node: string;
  readonly workloads: readonly DisplacedWorkload[];
  /** Pods of `workloads` that tolerate the out-of-service taint without a time limit, as `namespace/name`. */
  readonly pinnedPods: readonly string[];
  /** Pods without a controller that the taint deletes, as `namespace/name`. */
  readonly unmanagedPods: readonly string[];
}

export interface WorkloadStatus extends Startup {
  /** `pinned`: unavailable, and waiting does not help because a pod never leaves the dead node. */
  readonly state: 'available' | 'unavailable' | 'pinned';
  readonly detail: string;
}

export interface RescheduledNode {
  readonly node: string;
  /** Whether the node itself is Ready again. */
  readonly ready: boolean;
  readonly workloads: readonly WorkloadStatus[];
}

/** A PV whose data is on the disks of nodes. */
export interface LocalVolume {
  readonly pv: string;
  readonly uid: string;
  /** ISO 8601. */
  readonly createdAt: string | null;
  readonly nodes: readonly string[];
  /** Its current or last PVC. */
  readonly pvc: { readonly namespace: string; readonly name: string } | null;
  readonly isBound: boolean;
  /** When another PVC took that name, ISO 8601. */
  readonly replacedAt: string | null;
  /** The unfinished pods that use it. */
  readonly pods: readonly string[];
}

export interface LocalVolumes {
  readonly volumes: readonly LocalVolume[];
  /** PVs that may be on any node. */
  readonly unlocated: readonly string[];
  /** The worker may not list PVs, so `volumes` follows from the PVCs. */
  readonly isInferred: boolean;
}

export interface NodeActivities {
  readLocalVolumes(input: Input<typeof nodeInputs.readLocalVolumes>): Promise<LocalVolumes>;
  findBoundVolumes(input: Input<typeof nodeInputs.findBoundVolumes>): Promise<readonly string[]>;
  readNodes(input: Input<typeof nodeInputs.readNodes>): Promise<NodesView>;
  readNodeWorkloads(input: Input<typeof nodeInputs.readNodeWorkloads>): Promise<readonly NodeWorkloads[]>;
  fenceNodes(input: FenceInput): Promise<string>;
  unfenceNodes(input: Input<typeof ofRecovery>): Promise<string>;
  clearNodes(input: ClearNodesInput): Promise<string>;
  drainNodes(input: DrainInput): Promise<string>;
  uncordonNodes(input: Input<typeof ofRecovery>): Promise<string>;
  waitPodsStarted(input: WaitPodsStartedInput): Promise<string>;
  waitPodsRescheduled(input: WaitPodsRescheduledInput): Promise<readonly RescheduledNode[]>;
}

/** Nodes at planning time. The name, uid and instance must still belong together. */
const nodes = z.array(z.object({ node: objectName, nodeUid: text, instanceId: awsId }));
const marked = { ...ofCluster, ...identity, nodes } as const;
const ofRecovery = z.strictObject({ ...ofCluster, recoveryId });
const workloads = z.array(z.object({ kind: text, namespace: name, name: text, pods: z.array(objectName) }));

export const nodeInputs = {
  readNodes: z.strictObject({ ...ofCluster, named: z.array(objectName) }),
  readNodeWorkloads: z.strictObject({ ...ofCluster, nodes: z.array(objectName) }),
  readLocalVolumes: z.strictObject({ ...ofCluster, nodes: z.array(objectName) }),
  findBoundVolumes: z.strictObject({ ...ofCluster, pvs: z.array(objectName) }),
  fenceNodes: z.strictObject({ ...marked, region }),
  unfenceNodes: ofRecovery,
  clearNodes: z.strictObject({
    ...marked,
    region,
    /**
     * `fenced`: only nodes that this recovery tainted; ignores DaemonSet pods and pods that tolerate the taint.
     * `unreplaced`: the same for a Node that is never deleted, so pods with a time-limited toleration must go too.
     * `all`: no pod may remain.
     */
    which: z.enum(['fenced', 'unreplaced', 'all']),
    /** How long Kubernetes gets to clear the nodes before pods are force-deleted. */
    patienceSeconds: seconds,
    limitSeconds: seconds,
  }),
  drainNodes: z.strictObject({
    ...marked,
    /** How long a PodDisruptionBudget may block an eviction. */
    limitSeconds: seconds,
  }),
  uncordonNodes: ofRecovery,
  waitPodsStarted: z.strictObject({
    ...ofCluster,
    /** Maximum number of pods that may still be starting. */
    atMost: count,
    limitSeconds: seconds,
  }),
  waitPodsRescheduled: z.strictObject({
    ...ofCluster,
    nodes: z.array(z.object({ node: objectName, notReadySince: z.iso.datetime().nullable(), workloads })),
    failingBefore: z.exactOptional(failingObjects),
    /** 0 checks once. */
    limitSeconds: seconds,
  }),
};

export type FenceInput = Input<typeof nodeInputs.fenceNodes>;
export type ClearNodesInput = Input<typeof nodeInputs.clearNodes>;
export type DrainInput = Input<typeof nodeInputs.drainNodes>;
export type WaitPodsStartedInput = Input<typeof nodeInputs.waitPodsStarted>;
export type WaitPodsRescheduledInput = Input<typeof nodeInputs.waitPodsRescheduled>;
export type NodeRef = Input<typeof nodes.element>;
