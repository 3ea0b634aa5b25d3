/**
 * Shares EBS snapshots with another cluster's AWS account for the duration of a restore. Planning reports which
 * snapshots cannot be shared, and why.
 */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import { awsId, name, recoveryId } from '../../runtime/input-fields.ts';
import type { SnapshotFacts } from '../ec2/contract.ts';

/** The EBS snapshots that a restore creates volumes from. */
export interface NeededSnapshots {
  readonly snapshotIds: readonly string[];
  /** The CSI driver may create their volumes long after the recovery, so they cannot be shared just for its duration. */
  readonly csiSnapshotIds: readonly string[];
}

export interface SharingPlan {
  /** The target account. */
  readonly accountId: string;
  readonly toShare: readonly string[];
  /** The snapshots in `describe` that are usable and belong to another account. */
  readonly described: readonly SnapshotFacts[];
  /** The customer managed keys that encrypt the snapshots of other accounts. */
  readonly kmsKeyIds: readonly string[];
  /** Snapshots that the target cannot use, by cause. */
  readonly obstacles: readonly { readonly problem: string; readonly fix: string }[];
}

export interface SnapshotSharingActivities {
  /** Null if the target's account owns all of the snapshots. */
  readSnapshotSharing(input: PlanSharingInput): Promise<SharingPlan | null>;
  /** Returns how many were already shared independently of this recovery. */
  shareSnapshots(input: ShareInput): Promise<{ readonly alreadyShared: number }>;
  /** Returns how many this recovery no longer holds. */
  unshareSnapshots(input: Omit<ShareInput, 'snapshotIds'>): Promise<{ readonly released: number }>;
}

/** `cluster` is the target. Both accounts come from the inventory, so no input can share a snapshot with another account. */
const clusters = { cluster: name, fromCluster: name } as const;
const snapshotIds = z.array(awsId);

export const snapshotSharingInputs = {
  readSnapshotSharing: z.strictObject({
    ...clusters,
    snapshotIds,
    csiSnapshotIds: snapshotIds,
    /** The subset of `snapshotIds` whose details the plan needs. */
    describe: snapshotIds,
  }),
  shareSnapshots: z.strictObject({ ...clusters, recoveryId, snapshotIds }),
  unshareSnapshots: z.strictObject({ ...clusters, recoveryId }),
};

export type PlanSharingInput = Input<typeof snapshotSharingInputs.readSnapshotSharing>;
export type ShareInput = Input<typeof snapshotSharingInputs.shareSnapshots>;
export type SharingClusters = Pick<ShareInput, 'cluster' | 'fromCluster'>;
