/**
 * Moves workloads and their EBS volumes out of an impaired Availability Zone, and keeps the zone fenced until a later
 * run ends the evacuation.
 */

import type { InitializationInput, RecoveryInput } from '../../../contracts/recovery/input.ts';

export interface ZoneEvacuationInput extends RecoveryInput, InitializationInput {
  /** The zone's name, such as `us-east-1a`. */
  readonly zone: string;
  /** End the evacuation: cancel its zonal shift, and remove its cordons and taints. */
  readonly end?: boolean;
  /** What happens to the PVCs of workloads that replicate their own data. Default: `leave`. */
  readonly selfReplicating?: 'leave' | 'move';
  /** PVCs of self-replicating workloads to move, as `namespace/name`. */
  readonly movePvcs?: readonly string[];
  /** PVCs to leave in the zone, as `namespace/name`. */
  readonly skipPvcs?: readonly string[];
  /** How long to wait for fresh snapshots. 0 takes none. Default: 180. */
  readonly snapshotTimeoutSeconds?: number;
  /** How long new nodes, and then the moved workloads, get to become Ready. Default: 600. */
  readonly readyTimeoutSeconds?: number;
  /** Whether to add nodes to the Auto Scaling groups of the other zones. Default: true. */
  readonly addCapacity?: boolean;
  /** When the zonal shift expires. Default: 24. */
  readonly zonalShiftHours?: number;
}

export const workflowType = 'zoneEvacuation';

/** Allows one run at a time for each zone of a cluster, whether it begins or ends the evacuation. */
export function workflowId({ cluster, zone }: Pick<ZoneEvacuationInput, 'cluster' | 'zone'>): string {
  return `zone-evacuation/${cluster}/${zone}`;
}
