import type { VcpuQuota } from '../../../activities/aws/quotas/contract.ts';
import type { FailingObject } from '../../../activities/kubernetes/health/contract.ts';
import type { NodeClaimRef } from '../../../activities/kubernetes/karpenter/contract.ts';
import type {
  DrainPlacement,
  DrainPreview,
  GroupsView,
  KeptNode,
  PlannedNode,
} from '../../../activities/kubernetes/node-groups/contract.ts';
import type {
  DisplacedWorkload,
  LocalVolume,
  LocalVolumes,
  NodeRef,
  NodesView,
  NodeView,
  NodeWorkloads,
} from '../../../activities/kubernetes/nodes/contract.ts';

export type { PlannedNode } from '../../../activities/kubernetes/node-groups/contract.ts';

export type LastBackup =
  | { readonly kind: 'found'; readonly name: string; readonly takenAt: string }
  | { readonly kind: 'none' }
  | { readonly kind: 'unknown'; readonly because: string };

export interface LocalData extends LocalVolumes {
  readonly volumes: readonly (LocalVolume & { readonly backup: LastBackup })[];
}

/** A PV that exists only on nodes of the plan. */
export interface LostVolume extends LocalVolume {
  readonly backup: LastBackup;
  /** Its instance was terminated before the plan. */
  readonly isAlreadyLost: boolean;
}

/** The input of `decide`. */
export interface NodeFacts {
  readonly cluster: NodesView;
  readonly cloud: GroupsView;
  /** Workloads on the dead nodes that no Auto Scaling group replaces; absent when there is no such node. */
  readonly workloads?: readonly NodeWorkloads[];
  readonly failingBefore?: readonly FailingObject[];
  /** Absent when no node is terminated. */
  readonly local?: LocalData;
  /** Absent when no node is drained. */
  readonly drain?: DrainPreview;
  /** The workloads on the dead nodes that are replaced, as `namespace/name`. For display only. */
  readonly affected?: readonly string[];
  /** Null where nothing would be launched. */
  readonly quota: VcpuQuota | null;
}

/** A group at planning time, and its final size. */
export interface GroupPlan {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly members: readonly string[];
  /** Members that were Ready when the plan was made. */
  readonly ready: number;
  /** Members that are NotReady and are not replaced, such as partitioned ones. */
  readonly leftAlone: readonly string[];
  /** The requested final desired capacity, if any. */
  readonly grownTo: number | null;
}

/** Nodes that are replaced together: dead ones, or live ones that are drained first. */
export interface Wave {
  readonly kind: 'dead' | 'drained';
  readonly nodes: readonly PlannedNode[];
  /** For each group, the temporary desired capacity and the number of Ready nodes required before any termination. */
  readonly groups: readonly { readonly name: string; readonly desired: number; readonly ready: number }[];
  /** Nothing is launched first, and the groups replace the terminated instances. */
  readonly keepsSize?: true;
}

/** A dead node that is fenced so that its pods can move. Its instance and its Node object are kept. */
export interface FencedNode extends NodeRef, NodeWorkloads {
  readonly instanceState: 'stopped' | 'terminated';
  readonly controlPlane: boolean;
  /** Its Auto Scaling group, which the inventory lacks. */
  readonly unlistedGroup?: string;
  /** Its Auto Scaling group, whose Terminate process is suspended. */
  readonly suspendedGroup?: string;
  /** ISO 8601; null where Kubernetes does not report it. */
  readonly notReadySince: string | null;
}

/** A dead node of Karpenter or EKS Auto Mode, and how many pods are on it. */
export interface KarpenterNode extends NodeClaimRef {
  readonly zone: string;
  readonly pods: number;
}

export interface KarpenterPlanData {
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

/** The JSON input of the steps. It must not change while the plan waits for approval. */
export interface ReplacementPlanData {
  readonly cluster: string;
  readonly region: string;
  readonly groups: readonly GroupPlan[];
  /** The groups of the waves with `keepsSize`. Absent when there are none. */
  readonly unresized?: readonly GroupPlan[];
  readonly waves: readonly Wave[];
  /** Absent when there are none. */
  readonly fenced?: readonly FencedNode[];
  /** Terminated instances whose volumes are still attached in Kubernetes; absent when there are none. */
  readonly terminated?: readonly NodeRef[];
  /** Displaced workloads that need not become available. Not hashed. */
  readonly failingBefore?: readonly FailingObject[];
  /** Absent when no Karpenter node is dead. */
  readonly karpenter?: KarpenterPlanData;
  /** Absent when there are none. */
  readonly unreplaceable?: readonly UnreplaceableNode[];
  /** Absent if no node is terminated, and in plans of release 0.4.0 and earlier, whose steps check neither PVs nor placement. */
  readonly lostVolumes?: readonly LostVolume[];
  readonly joinTimeoutSeconds: number;
  readonly launchPatienceSeconds: number;
  readonly drainTimeoutSeconds: number;
  readonly stuckPodSeconds: number;
  /** Pods that may still be starting when the next wave begins. */
  readonly startingPods: number;
}

/** State that the steps record. */
export interface ReplacementStepState {
  /** The requested capacity was reached, so releasing the groups keeps it. */
  grown: boolean;
  /** By the number of a wave of live nodes. */
  drains?: Record<number, Pick<DrainPlacement, 'kept' | 'surplus'>>;
  /** The groups whose new nodes have not been awaited yet. */
  launching?: Wave['groups'];
  /** By group: why its new nodes did not become Ready. */
  shortfalls?: Record<string, { readonly cause: string; readonly fix: string }>;
}

/** Instances of the dead nodes that are replaced, by their groups or by Karpenter. */
export function listDeadInstances(work: ReplacementPlanData): readonly string[] {
  return [...listWaveNodes(work, 'dead'), ...(work.karpenter?.waves.flat() ?? [])].map(({ instanceId }) => instanceId);
}

export function listWaveNodes(
  { waves }: Pick<ReplacementPlanData, 'waves'>,
  kind: Wave['kind'],
): readonly PlannedNode[] {
  return waves.flatMap((wave) => (wave.kind === kind ? wave.nodes : []));
}

export function listKeptNodes({ drains = {} }: ReplacementStepState): readonly KeptNode[] {
  return Object.values(drains).flatMap(({ kept }) => kept);
}

/** The input field that lets an activity terminate nodes with these local PVs, and no others. */
export function getApprovedLoss({ lostVolumes }: ReplacementPlanData): { readonly approvedPvs?: readonly string[] } {
  return lostVolumes === undefined ? {} : { approvedPvs: lostVolumes.map(({ pv }) => pv) };
}
