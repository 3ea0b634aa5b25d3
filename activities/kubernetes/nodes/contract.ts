import { z } from 'zod';
import { inputsOf } from '../../runtime/checked-inputs.ts';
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
export interface NodeView {
  readonly name: string;
  readonly uid: string;
  /** Of `spec.providerID`; null for a node that is not of AWS. Never derived from the name. */
  readonly instanceId: string | null;
  readonly zone: string;
  readonly ready: 'True' | 'False' | 'Unknown';
  /** When the Ready condition changed last, ISO 8601; null where Kubernetes does not say. */
  readonly since: string | null;
  /** The same, in seconds before this look. */
  readonly sinceSeconds: number;
  /** Reasons of the conditions that speak against the node, stable while they last: `KubeletNotReady`, `DiskPressure`. */
  readonly troubles: readonly string[];
  /** The words of the first of them, on one line and cut; null without any. */
  readonly message: string | null;
  /** Seconds since the kubelet renewed its Lease; null without one. */
  readonly leaseAgeSeconds: number | null;
  readonly controlPlane: boolean;
  /** Pods that are bound to the node, those of a StatefulSet among them, and volumes attached to it. */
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

/** Why a pod is not placed, or does not start. */
export type PendingCause = 'resources' | 'taints' | 'volume-zone' | 'attach-limit' | 'image' | 'affinity' | 'other';

export interface PendingPods {
  readonly cause: PendingCause;
  readonly count: number;
  /** Up to five, `namespace/name`. */
  readonly examples: readonly string[];
}

/** A Ready node in as few bytes as it takes: a fleet of them stands in the history of each run. */
export type ReadyNode = readonly [instanceId: string | null, zone: string];

export interface NodesView {
  /** Nodes that are not Ready or report a problem, those that were asked for by name, and one Ready Fargate or hybrid node. */
  readonly nodes: readonly NodeView[];
  /** All others. */
  readonly ready: readonly ReadyNode[];
  /** Names that were asked for and that no node has. */
  readonly unknown: readonly string[];
  /** Nodes of the control plane or of etcd. */
  readonly controlPlane: { readonly members: number; readonly ready: number };
  /** What else replaces nodes here, by kind and name. */
  readonly repairers: readonly string[];
  readonly pending: readonly PendingPods[];
  /** Karpenter NodePools, sorted; absent when there are none. */
  readonly nodePools?: readonly string[];
  /** Zones that an ARC zonal shift has moved traffic away from; absent when there are none. */
  readonly shiftedZones?: readonly string[];
}

/** A node as it was when it was judged: name, object and instance must still belong together. */
export interface NodeRef {
  readonly node: string;
  readonly nodeUid: string;
  readonly instanceId: string;
}

interface Marked {
  readonly cluster: string;
  readonly recoveryId: string;
  readonly workflowId: string;
}

/** Nodes whose instance EC2 must prove dead before anything is done to them. */
export interface FenceInput extends Marked {
  readonly region: string;
  readonly nodes: readonly NodeRef[];
}

export interface ClearNodesInput extends FenceInput {
  /**
   * `fenced`: only nodes that this recovery tainted, while their instances are still there; what goes with the node object alone (pods of
   * DaemonSets, pods that tolerate every taint) is not waited for. `all`: nothing may be left.
   * `unreplaced`: like `fenced`, for a Node that is never deleted, so pods that tolerate the taint for a limited time must go too.
   */
  readonly which: 'fenced' | 'unreplaced' | 'all';
  /** How long Kubernetes is given to free the nodes by itself, seconds. */
  readonly patienceSeconds: number;
  readonly limitSeconds: number;
}

export interface DrainInput extends Marked {
  readonly nodes: readonly NodeRef[];
  /** How long a budget may refuse, seconds. */
  readonly limitSeconds: number;
}

export interface WaitPodsStartedInput {
  readonly cluster: string;
  /** So many pods may still be starting. */
  readonly atMost: number;
  readonly limitSeconds: number;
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

export interface WaitPodsRescheduledInput {
  readonly cluster: string;
  readonly nodes: readonly {
    readonly node: string;
    /** ISO 8601; null where Kubernetes does not report it. */
    readonly notReadySince: string | null;
    readonly workloads: readonly DisplacedWorkload[];
  }[];
  /** 0 checks once. */
  readonly limitSeconds: number;
}

export interface WorkloadStatus {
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

export interface NodeActivities {
  readNodes(input: { readonly cluster: string; readonly named: readonly string[] }): Promise<NodesView>;
  readNodeWorkloads(input: {
    readonly cluster: string;
    readonly nodes: readonly string[];
  }): Promise<readonly NodeWorkloads[]>;
  fenceNodes(input: FenceInput): Promise<string>;
  unfenceNodes(input: Pick<Marked, 'cluster' | 'recoveryId'>): Promise<string>;
  clearNodes(input: ClearNodesInput): Promise<string>;
  drainNodes(input: DrainInput): Promise<string>;
  uncordonNodes(input: Pick<Marked, 'cluster' | 'recoveryId'>): Promise<string>;
  waitPodsStarted(input: WaitPodsStartedInput): Promise<string>;
  waitPodsRescheduled(input: WaitPodsRescheduledInput): Promise<readonly RescheduledNode[]>;
}

const nodes = z.array(z.object({ node: objectName, nodeUid: text, instanceId: awsId }));
const marked = { ...ofCluster, ...identity, nodes } as const;
const ofRecovery = z.strictObject({ ...ofCluster, recoveryId });
const workloads = z.array(z.object({ kind: text, namespace: name, name: text, pods: z.array(objectName) }));

export const nodeInputs = inputsOf<NodeActivities>()({
  readNodes: z.strictObject({ ...ofCluster, named: z.array(objectName) }),
  readNodeWorkloads: z.strictObject({ ...ofCluster, nodes: z.array(objectName) }),
  fenceNodes: z.strictObject({ ...marked, region }),
  unfenceNodes: ofRecovery,
  clearNodes: z.strictObject({
    ...marked,
    region,
    which: z.enum(['fenced', 'unreplaced', 'all']),
    patienceSeconds: seconds,
    limitSeconds: seconds,
  }),
  drainNodes: z.strictObject({ ...marked, limitSeconds: seconds }),
  uncordonNodes: ofRecovery,
  waitPodsStarted: z.strictObject({ ...ofCluster, atMost: count, limitSeconds: seconds }),
  waitPodsRescheduled: z.strictObject({
    ...ofCluster,
    nodes: z.array(z.object({ node: objectName, notReadySince: z.iso.datetime().nullable(), workloads })),
    limitSeconds: seconds,
  }),
});
