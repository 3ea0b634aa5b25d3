/**
 * Scans a cluster for lost PVCs and namespaces. Each PVC's own recovery later determines whether and how it can be
 * restored.
 */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import { ofCluster, region, texts } from '../../runtime/input-fields.ts';
export interface Losses {
  /** By namespace and name. */
  readonly claims: readonly LostClaim[];
  /** Required namespaces that are deleted or Terminating. */
  readonly namespaces: readonly string[];
}

export interface LostClaim {
  readonly namespace: string;
  readonly name: string;
  /** Evidence of the loss. */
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

export const lossInputs = {
  findLosses: z.strictObject({
    ...ofCluster,
    region,
    /** Namespaces that must exist. */
    namespaces: texts,
  }),
};

export type LossSearch = Input<typeof lossInputs.findLosses>;
