/**
 * Finds and restores deleted EBS volumes and snapshots in the Recycle Bin, and lists its retention rules. A read that
 * AWS refuses returns `unread` instead of failing, because a recovery can proceed without the Recycle Bin.
 */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import { awsId, region, seconds } from '../../runtime/input-fields.ts';
import type { SnapshotFacts, VolumeShape } from '../ec2/contract.ts';

/** Why the Recycle Bin could not be checked, usually a missing IAM permission. It never means "empty". */
export interface Unread {
  readonly unread: string;
}

interface Retention {
  readonly deletedAt: string;
  /** When AWS deletes it permanently. */
  readonly expiresAt: string;
}

/** EC2 reports neither tags nor encryption until the volume is restored. */
export interface BinnedVolume extends Retention, Pick<VolumeShape, 'type' | 'sizeGiB' | 'iops' | 'throughputMiBps'> {
  readonly volumeId: string;
  readonly zone: string;
  readonly createdAt: string | null;
  readonly sourceSnapshotId: string | null;
}

/** EC2 reports neither tags nor the start time until the snapshot is restored. */
export interface BinnedSnapshot extends Retention {
  readonly snapshotId: string;
  readonly volumeId: string | null;
  readonly description: string;
}

/** A null value matches every value of the key. */
export interface RuleTag {
  readonly key: string;
  readonly value: string | null;
}

export interface RetentionRule {
  readonly id: string;
  readonly resourceType: 'EBS_VOLUME' | 'EBS_SNAPSHOT';
  readonly retentionDays: number;
  /** Only an `available` rule retains resources. */
  readonly status: 'available' | 'pending' | 'unknown';
  readonly isLocked: boolean;
  /** A resource needs any one of them. Empty: the rule covers the region. */
  readonly tags: readonly RuleTag[];
  /** A resource with any one of them is not retained. */
  readonly excludedTags: readonly RuleTag[];
}

export interface RecycleBinActivities {
  /** Those of the volumes that can still be restored. */
  listBinnedVolumes(
    input: Input<typeof recycleBinInputs.listBinnedVolumes>,
  ): Promise<{ readonly volumes: readonly BinnedVolume[] } | Unread>;
  /** The snapshots that can still be restored, most recently deleted first, at most 1,000. */
  listBinnedSnapshots(
    input: Input<typeof recycleBinInputs.listBinnedSnapshots>,
  ): Promise<{ readonly snapshots: readonly BinnedSnapshot[] } | Unread>;
  /** The rules for volumes and for snapshots. */
  listRetentionRules(
    input: Input<typeof recycleBinInputs.listRetentionRules>,
  ): Promise<{ readonly rules: readonly RetentionRule[] } | Unread>;
  /** Waits until the volume can be attached. It keeps its ID. There is no rollback: that would delete the data again. */
  restoreBinnedVolume(
    input: Input<typeof recycleBinInputs.restoreBinnedVolume>,
  ): Promise<{ readonly volumeId: string; readonly zone: string; readonly shape: VolumeShape }>;
  /** Waits until the snapshot is `completed`. It keeps its ID. */
  restoreBinnedSnapshot(input: Input<typeof recycleBinInputs.restoreBinnedSnapshot>): Promise<SnapshotFacts>;
}

const ids = z.array(awsId).max(10_000);

export const recycleBinInputs = {
  listBinnedVolumes: z.strictObject({
    region,
    volumeIds: ids,
    /** Also finds the volumes of this size that were deleted around the creation of a PVC. */
    replacedBy: z.exactOptional(z.strictObject({ createdAt: z.iso.datetime(), sizeGiB: z.number() })),
  }),
  /** Finds the snapshots of `volumeIds`, and also `snapshotIds`. */
  listBinnedSnapshots: z.strictObject({ region, volumeIds: ids, snapshotIds: z.exactOptional(ids) }),
  listRetentionRules: z.strictObject({ region }),
  restoreBinnedVolume: z.strictObject({ region, volumeId: awsId, limitSeconds: seconds }),
  restoreBinnedSnapshot: z.strictObject({ region, snapshotId: awsId, limitSeconds: seconds }),
};
