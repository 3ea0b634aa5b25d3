/** Predicts where pods will run, with the filters of the default scheduler, on the nodes that exist or can be launched. */

export interface UnplacedWorkload {
  /** `Deployment shop/web` */
  readonly workload: string;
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
