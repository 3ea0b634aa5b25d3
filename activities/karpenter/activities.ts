import { cleanDefinition } from '../kubernetes/definitions.ts';
import type { NodeDependencies } from '../nodes/activities.ts';
import { activityPace } from '../pace.ts';
import type { KarpenterActivities } from './contract.ts';
import { pauseDisruption, resumeDisruption } from './disruption.ts';
import { deleteNodeClaims, findNodeClaims, findRemainingNodeClaims, waitNodeClaimsRemoved } from './node-claims.ts';
import { karpenterKinds } from './objects.ts';

export function createKarpenterActivities({
  clusters,
  regions,
  pace = activityPace,
}: NodeDependencies): KarpenterActivities {
  return {
    /** Safe to retry: the budget and the annotation are written in one patch, and a NodePool that has both is left as it is. */
    pauseDisruption: async (input) => pauseDisruption(clusters.cluster(input.cluster), input, pace.signal()),

    /** Safe to retry: changes only NodePools with this recovery's annotation, which the same patch removes. */
    resumeDisruption: async ({ cluster, recoveryId }) =>
      resumeDisruption(clusters.cluster(cluster), recoveryId, pace.signal()),

    /** Safe to retry: reads only. Returns the definitions of the planned NodeClaims that still exist. */
    async readNodeClaims({ cluster, nodes }) {
      const { apiVersion, kind } = karpenterKinds.nodeClaim;
      const found = await findNodeClaims(clusters.cluster(cluster), nodes, pace.signal());
      return found.map(({ claim }) => ({ ...cleanDefinition(claim), apiVersion, kind }));
    },

    /**
     * Safe to retry: each deletion names the NodeClaim's uid, and one that is already terminating is not deleted again.
     * @throws RekindleError `machine-alive` or `instance-state-unknown` before anything is deleted
     */
    deleteNodeClaims: async ({ cluster, region, nodes }) =>
      deleteNodeClaims(clusters.cluster(cluster), regions.region(region), nodes, pace),

    /** Safe to retry: its only change is the taint of `fenceNodes`. At its limit it returns the remaining NodeClaims and does not fail. */
    waitNodeClaimsRemoved: async (input) =>
      waitNodeClaimsRemoved(clusters.cluster(input.cluster), regions.region(input.region), input, pace),

    /** Safe to retry: reads only. */
    findRemainingNodeClaims: async ({ cluster, region, nodes }) =>
      findRemainingNodeClaims(clusters.cluster(cluster), regions.region(region), nodes, pace.signal()),
  };
}
