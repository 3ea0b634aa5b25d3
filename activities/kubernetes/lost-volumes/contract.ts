import { z } from 'zod';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import { ofCluster, region, texts } from '../../runtime/input-fields.ts';
export interface LossSearch {
  readonly cluster: string;
  readonly region: string;
  /** Namespaces that must be there. */
  readonly namespaces: readonly string[];
}

/** What a cluster has lost at a glance. Whether a claim can come back, and from what, its own recovery finds out. */
export interface Losses {
  /** By namespace and name. */
  readonly claims: readonly LostClaim[];
  /** Of the namespaces that must be there, those that are deleted or Terminating. */
  readonly namespaces: readonly string[];
}

export interface LostClaim {
  readonly namespace: string;
  readonly name: string;
  /** What shows that its volume is gone. */
  readonly because: string;
}

export interface LossActivities {
  /**
   * Finds PVCs that are deleted, were recreated empty or have lost their volume, and namespaces that are lost. Reads all PVCs, PVs and Pending
   * pods of the cluster, and queries EC2 for their volumes and snapshots.
   *
   * Safe to retry: only reads.
   */
  findLosses(search: LossSearch): Promise<Losses>;
}

export const lossInputs = inputsOf<LossActivities>()({
  findLosses: z.strictObject({ ...ofCluster, region, namespaces: texts }),
});
