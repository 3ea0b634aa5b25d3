import type { VcpuQuota } from '../../../activities/aws/quotas/contract.ts';
import type { NodeClaimRef } from '../../../activities/kubernetes/karpenter/contract.ts';
import type { GroupsView, PlannedNode } from '../../../activities/kubernetes/node-groups/contract.ts';
import type {
  DisplacedWorkload,
  NodeRef,
  NodesView,
  NodeView,
  NodeWorkloads,
} from '../../../activities/kubernetes/nodes/contract.ts';

export type { PlannedNode } from '../../../activities/kubernetes/node-groups/contract.ts';

/** Everything that `decide` looks at. */
export interface NodeFacts {
  readonly cluster: NodesView;
  readonly cloud: GroupsView;
  /** Workloads on the dead nodes that no Auto Scaling group replaces; absent when there is no such node. */
  readonly workloads?: readonly NodeWorkloads[];
  /** Only when replaying a run of a release that refused a cluster without Auto Scaling groups. */
  readonly requiresGroups?: true;
  /** Null where nothing would be launched. */
  readonly quota: VcpuQuota | null;
}

/** A group as the plan saw it, and as it is to be in the end. */
export interface GroupPlan {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly members: readonly string[];
  /** Members that were Ready when the plan was made. */
  readonly ready: number;
  /** Members that are not Ready and are not replaced here: cut off, say. */
  readonly leftAlone: readonly string[];
  /** Desired capacity in the end, where another one was asked for. */
  readonly grownTo: number | null;
}

/** Nodes that are replaced together: dead ones, or living ones that are drained first. */
export interface Wave {
  readonly kind: 'dead' | 'drained';
  readonly nodes: readonly PlannedNode[];
  /** By group, where something is launched or awaited: desired capacity meanwhile, and Ready nodes before anything is retired. */
  readonly groups: readonly { readonly name: string; readonly desired: number; readonly ready: number }[];
}

/** A dead node that is fenced so that its pods can move. Its instance and its Node object are kept. */
export interface FencedNode extends NodeRef, NodeWorkloads {
  readonly instanceState: 'stopped' | 'terminated';
  readonly controlPlane: boolean;
  /** ISO 8601; null where Kubernetes does not report it. */
  readonly notReadySince: string | null;
}

/** A dead node of Karpenter or EKS Auto Mode, and how many pods are on it. */
export interface KarpenterNode extends NodeClaimRef {
  readonly zone: string;
  readonly pods: number;
}

export interface KarpenterWork {
  /** All NodePools of the cluster: displaced pods may go to any of them. */
  readonly nodePools: readonly string[];
  readonly waves: readonly (readonly NodeClaimRef[])[];
  readonly workloads: readonly DisplacedWorkload[];
  /** Pods without a controller, as `namespace/name`. */
  readonly unmanagedPods: readonly string[];
  /** When the first of the nodes became NotReady, ISO 8601. */
  readonly notReadySince: string | null;
}

/** A NotReady node of a kind that this scenario cannot replace. The run is `partial` while it stays NotReady. */
export interface UnreplaceableNode {
  readonly node: string;
  readonly nodeUid: string;
  readonly computeType: NonNullable<NodeView['computeType']>;
}

/** All that the steps need; JSON, and stable while the plan waits for its approval. */
export interface ReplacementWork {
  readonly cluster: string;
  readonly region: string;
  readonly groups: readonly GroupPlan[];
  readonly waves: readonly Wave[];
  /** Absent when there are none. */
  readonly fenced?: readonly FencedNode[];
  /** Absent when no Karpenter node is dead. */
  readonly karpenter?: KarpenterWork;
  /** Absent when there are none. */
  readonly unreplaceable?: readonly UnreplaceableNode[];
  readonly joinTimeoutSeconds: number;
  readonly launchPatienceSeconds: number;
  readonly drainTimeoutSeconds: number;
  readonly stuckPodSeconds: number;
  /** Pods that may still be starting when the next wave begins. */
  readonly startingPods: number;
}

/** What the steps learn. */
export interface ReplacementMemory {
  /** The capacity that was asked for is there: from then on it is what the groups are put back to. */
  grown: boolean;
}

/** Instances of the dead nodes that are replaced, by their groups or by Karpenter. */
export function listDeadInstances(work: ReplacementWork): readonly string[] {
  return [...nodesOf(work, 'dead'), ...(work.karpenter?.waves.flat() ?? [])].map(({ instanceId }) => instanceId);
}

/** The nodes of all waves of a kind. */
export function nodesOf({ waves }: Pick<ReplacementWork, 'waves'>, kind: Wave['kind']): readonly PlannedNode[] {
  return waves.flatMap((wave) => (wave.kind === kind ? wave.nodes : []));
}
