/** Predicts where pods will run, with the filters of the default scheduler, on the nodes that exist or can be launched. */

export interface UnplacedWorkload {
  /** `Deployment shop/web` */
  readonly workload: string;
  readonly namespace: string;
  /** How many of its pods have a node, or may get one. */
  readonly otherPods: number;
  /** How many of its pods have no node. */
  readonly pods: number;
  /** The scheduler's filters that rule out the nodes, such as `insufficient memory`. */
  readonly reasons: readonly string[];
  /** More of its pods have a node now than will have one afterwards. */
  readonly losesPods: boolean;
}

export interface Placement {
  /** The number of pods that have a place. */
  readonly placed: number;
  readonly unplaced: readonly UnplacedWorkload[];
  /** What the prediction assumes and cannot know. */
  readonly doubts: readonly string[];
}

export interface ZoneGroup {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly zones: readonly string[];
  /** Members that count toward the desired capacity. */
  readonly memberIds: readonly string[];
  /** Those of them that are in the zone. */
  readonly zoneMemberIds: readonly string[];
  readonly heldBy: string | null;
  /** The desired capacity before that recovery changed it. */
  readonly desiredBeforeHold: number | null;
  /** Why the group cannot launch instances now. */
  readonly obstacle: string | null;
  /** The labels and taints of a new node, from EKS and from the tags for the Cluster Autoscaler, in the format of those tags. */
  readonly nodeTemplate?: Readonly<Record<string, string>>;
}

export interface NodeGroup extends Required<Pick<ZoneGroup, 'name' | 'zones' | 'memberIds' | 'nodeTemplate'>> {
  readonly canLaunch: boolean;
}
