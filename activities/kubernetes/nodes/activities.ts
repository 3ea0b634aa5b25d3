import type { AutoScalingRegions } from '../../aws/autoscaling/port.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import type { KubernetesClusters } from '../api/port.ts';
import { clearNodes } from './clear-nodes.ts';
import type { NodeActivities } from './contract.ts';
import { drainNodes, uncordonNodes } from './drain.ts';
import { fenceNodes, unfenceNodes } from './fencing.ts';
import { findBoundVolumes, readLocalVolumes } from './local-volumes.ts';
import { readNodeWorkloads } from './node-workloads.ts';
import { readNodes } from './read-nodes.ts';
import { waitPodsRescheduled, waitPodsStarted } from './rescheduled-pods.ts';

export interface NodeDependencies {
  readonly clusters: KubernetesClusters;
  /** Used to confirm that an instance is dead. */
  readonly regions: AutoScalingRegions;
  /** EC2 in the cluster's region. Without it, the detach of a deleted volume is left to the CSI driver. */
  ec2Of?(cluster: string): Ec2Region;
  readonly pace?: ActivityRuntime;
}

export function createNodeActivities({
  clusters,
  regions,
  ec2Of,
  pace = activityRuntime,
}: NodeDependencies): NodeActivities {
  return {
    /** Safe to retry: reads only. Lists nodes, Leases, pods, VolumeAttachments and other node repair controllers. */
    readNodes: async ({ cluster, named }) =>
      readNodes(clusters.cluster(cluster), named, pace.now(), pace.signal(), ec2Of?.(cluster)),

    /** Safe to retry: reads only. Lists pods, VolumeAttachments, PVCs and ReplicaSets. */
    readNodeWorkloads: async ({ cluster, nodes }) => readNodeWorkloads(clusters.cluster(cluster), nodes, pace.signal()),

    /** Safe to retry: reads only. Lists nodes, pods, PVCs and PVs. */
    readLocalVolumes: async ({ cluster, nodes }) => readLocalVolumes(clusters.cluster(cluster), nodes, pace.signal()),

    /** Safe to retry: reads only. */
    findBoundVolumes: async ({ cluster, pvs }) => findBoundVolumes(clusters.cluster(cluster), pvs, pace.signal()),

    /**
     * Safe to retry: skips nodes that this recovery has tainted. @throws RekindleError `machine-alive` if a node is
     * Ready
     */
    fenceNodes: async (input) => fenceNodes(clusters.cluster(input.cluster), regions.region(input.region), input, pace),

    /** Safe to retry: removes only this recovery's taints. */
    unfenceNodes: async ({ cluster, recoveryId }) => unfenceNodes(clusters.cluster(cluster), recoveryId, pace.signal()),

    /**
     * Safe to retry: deletes pods by uid, and only just after EC2 confirmed that their instance is dead.
     * @throws RekindleError `node-not-empty` on timeout
     */
    clearNodes: async (input) =>
      clearNodes(clusters.cluster(input.cluster), regions.region(input.region), input, pace, ec2Of?.(input.cluster)),

    /**
     * Safe to retry: skips cordoned nodes, and evicts by uid.
     * @throws RekindleError `pod-unmanaged` before any eviction, `several-budgets`, `budget-blocks-eviction` on
     * timeout
     */
    drainNodes: async (input) => drainNodes(clusters.cluster(input.cluster), input, pace),

    /** Safe to retry: uncordons only nodes that this recovery cordoned. */
    uncordonNodes: async ({ cluster, recoveryId }) =>
      uncordonNodes(clusters.cluster(cluster), recoveryId, pace.signal()),

    /** Safe to retry: reads only. On timeout it reports how many pods are still starting and does not fail. */
    waitPodsStarted: async (input) => waitPodsStarted(clusters.cluster(input.cluster), input, pace),

    /** Safe to retry: reads only. At its limit it returns the unavailable workloads and does not fail. */
    waitPodsRescheduled: async (input) => waitPodsRescheduled(clusters.cluster(input.cluster), input, pace),
  };
}
