/**
 * Replaces dead worker nodes in waves, and moves pods off dead nodes that cannot be replaced. It also drains and
 * replaces live nodes, and scales groups up.
 */
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface NodeReplacementInput extends RecoveryInput {
  /** Default: all groups of the cluster in the inventory. */
  readonly autoScalingGroups?: readonly string[];
  /** The final desired capacity of each named group, at least the current one. Default: unchanged. */
  readonly desiredCapacity?: number;
  /** Maximum number of nodes per wave. Default: half of the cluster, from 10 to 100; 10 for live nodes. */
  readonly maxParallel?: number;
  /** Live nodes to drain, within their PodDisruptionBudgets, and replace. */
  readonly drainNodes?: readonly string[];
  /** How long evictions may be blocked before the step waits for an operator. Default: 600. */
  readonly drainTimeoutSeconds?: number;
  /** Maximum number of pods that a wave of several nodes displaces. Default: 30 times the default of `maxParallel`. */
  readonly maxPodsPerWave?: number;
  /** How long to wait for Kubernetes to clear a dead node before force-deleting its pods. Default: 90. */
  readonly stuckPodSeconds?: number;
  /** Percentage of dead nodes above which approval is required. Default: 20. */
  readonly maxUnhealthyPercent?: number;
  /** Maximum time from a launch until the node is Ready. Default: 600. */
  readonly joinTimeoutSeconds?: number;
  /** How long launches may fail before the step waits for an operator. Default: 120. */
  readonly launchPatienceSeconds?: number;
}

export const workflowType = 'nodeReplacement';

/** Allows one run at a time for each cluster. */
export function workflowId({ cluster }: Pick<NodeReplacementInput, 'cluster'>): string {
  return `node-replacement/${cluster}`;
}
