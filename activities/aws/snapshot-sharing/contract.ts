import { z } from 'zod';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import { awsId, name, recoveryId } from '../../runtime/input-fields.ts';
import type { SnapshotFacts } from '../ec2/contract.ts';

/** The worker takes both accounts from its inventory, so no input can share a snapshot with any other account. */
export interface SharingClusters {
  /** The target. */
  readonly cluster: string;
  readonly fromCluster: string;
}

/** The EBS snapshots that a restore creates volumes from. */
export interface NeededSnapshots {
  readonly snapshotIds: readonly string[];
  /** The CSI driver may create their volumes long after the recovery, so they cannot be shared just for its duration. */
  readonly csiSnapshotIds: readonly string[];
}

export interface PlanSharingInput extends SharingClusters, NeededSnapshots {
  /** Those of `snapshotIds` that the plan needs the details of. */
  readonly describe: readonly string[];
}

export interface SharingPlan {
  /** Of the target. */
  readonly accountId: string;
  readonly toShare: readonly string[];
  /** Those of `describe` that are usable and belong to another account. */
  readonly described: readonly SnapshotFacts[];
  /** The customer managed keys that encrypt the snapshots of other accounts. */
  readonly kmsKeyIds: readonly string[];
  /** Snapshots that the target cannot use, by cause. */
  readonly obstacles: readonly { readonly problem: string; readonly fix: string }[];
}

export interface ShareInput extends SharingClusters {
  readonly recoveryId: string;
  readonly snapshotIds: readonly string[];
}

export interface SnapshotSharingActivities {
  /** Null if the target's account owns all of the snapshots. */
  readSnapshotSharing(input: PlanSharingInput): Promise<SharingPlan | null>;
  /** Returns how many the target could use without this recovery. */
  shareSnapshots(input: ShareInput): Promise<{ readonly alreadyShared: number }>;
  /** Returns how many this recovery no longer holds. */
  unshareSnapshots(input: Omit<ShareInput, 'snapshotIds'>): Promise<{ readonly released: number }>;
}

const clusters = { cluster: name, fromCluster: name } as const;
const snapshotIds = z.array(awsId);

export const snapshotSharingInputs = inputsOf<SnapshotSharingActivities>()({
  readSnapshotSharing: z.strictObject({ ...clusters, snapshotIds, csiSnapshotIds: snapshotIds, describe: snapshotIds }),
  shareSnapshots: z.strictObject({ ...clusters, recoveryId, snapshotIds }),
  unshareSnapshots: z.strictObject({ ...clusters, recoveryId }),
});
