/** Lists the PVCs whose volume is gone, for the metric `rekindle_pvc_lost`. Kubernetes keeps such a PVC Bound. */

export type { LostClaim } from '../../../activities/kubernetes/lost-volumes/contract.ts';

export const workflowType = 'clusterLostVolumes';

/** One run per cluster at a time. */
export function workflowId(cluster: string): string {
  return `lost-volumes/${cluster}`;
}
