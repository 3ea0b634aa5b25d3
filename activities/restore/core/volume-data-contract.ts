import type { Initialization } from '../../../contracts/ebs-timing.ts';
import type { AttributesCheck, VolumeAttributes } from '../../../contracts/ebs-volume-types.ts';
import type { Lineage } from '../../../contracts/restore-points/lineage-record.ts';
import type { BinnedVolume } from '../../aws/recycle-bin/contract.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import type { HoldWorkloadInput } from '../../kubernetes/workloads/contract.ts';

/**
 * The data that a PVC has after the restore.
 *
 * - `existing`     the PVC keeps its volume, which is the saved one or was restored from it
 * - `retained`     a PV that outlived the PVC, or a volume from the Recycle Bin; both are newer than the backup
 * - `snapshot`     a volume created from the backup's EBS snapshot
 * - `copy`         a new volume that Velero fills from a CSI snapshot or a file-system backup
 * - `saved-volume` the saved PV is created again for the same volume, because the backup has no data
 * - `empty`        a new, empty volume
 * - `other`        the PVC keeps a volume that does not hold the saved data
 */
export type ClaimSource = 'existing' | 'retained' | 'snapshot' | 'copy' | 'saved-volume' | 'empty' | 'other';

/** What the plan promises for one PVC. Verification compares the live volume with it. */
export interface ClaimData {
  readonly source: ClaimSource;
  /** The volume, if it exists when the plan is made: an EBS volume id, a CSI handle, or else the PV's name. */
  readonly handle?: string;
  readonly snapshotId?: string;
  /** The type and performance that the PVC requests for a volume from a snapshot, beyond what the backup records. */
  readonly attributes?: VolumeAttributes;
  /** The PV that this recovery reserves for the PVC before either engine starts. */
  readonly volumeName?: string;
  /** The live PVC that is deleted and recreated for that PV. */
  readonly replacesUid?: string;
}

/** A PVC that exists under the saved name without the saved data. */
export interface MismatchedClaim {
  /** `namespace/name` in the cluster. */
  readonly claim: string;
  readonly detail: string;
  /** What can bring the data back: `replaceVolumes`, volume-rebind from this backup, or only another source. */
  readonly remedy: 'replace' | 'rebind' | 'none';
}

export interface ClaimReplacement {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The PV that the PVC gets, with its class, and its capacity unless it is created large enough. */
  readonly volumeName: string;
  readonly storageClassName: string;
  readonly capacity: string | null;
}

/** A saved volume that is restored from the Recycle Bin. */
export interface BinnedClaimVolume extends Pick<BinnedVolume, 'volumeId' | 'zone' | 'sizeGiB'> {
  readonly lineage?: Lineage;
  /** The reclaim policy that a cleanup restores, if it is not that of the saved PV. */
  readonly formerPolicy?: string;
  readonly namespace: string;
  readonly claim: string;
  readonly attributesClassName?: string;
  /** The saved PV, under its name in the cluster. */
  readonly volume: PersistentVolume;
  /** The cluster has that PV already. */
  readonly hasPv: boolean;
}

/** A surviving volume's PV, with the record of the volumes that its PVC gives up. */
export interface RecordedPv {
  readonly claim: { readonly namespace: string; readonly name: string };
  readonly pv: PersistentVolume;
}

/** The data of all selected PVCs. Every list is bounded; the stored plan has each PVC. */
export interface ClaimDataSurvey<NewVolume> {
  /** A PVC gives up data that later restores must not bring back. */
  readonly abandonsData?: true;
  /** One sentence for each PVC. */
  readonly sources: readonly string[];
  readonly mismatched: readonly MismatchedClaim[];
  readonly mismatchedCount: number;
  /** Naming the backup would pass over a better snapshot of a mismatched PVC. */
  readonly needsLatest?: true;
  /** PVCs with a reserved PV, and a SHA-256 of which PV and volume each gets. */
  readonly reserved: { readonly count: number; readonly sha256: string };
  readonly retainedCount: number;
  /** Of the volumes from EBS snapshots, without any rate. */
  readonly initialization?: Initialization;
  readonly replacements: readonly ClaimReplacement[];
  /** Volumes and PVs that this recovery creates for reserved PVCs, under their names in the cluster. */
  readonly newVolumes: readonly NewVolume[];
  /** The reserved PVCs of each pod that has several, as `namespace/name`. */
  readonly podSets?: readonly (readonly string[])[];
  readonly recordedPvs?: readonly RecordedPv[];
  /** The PVCs whose data is a snapshot from outside the backup, and the time of the oldest; absent if there are none. */
  readonly otherSnapshots?: { readonly count: number; readonly oldestAt: string };
  /** Each of the next three lists is absent if it would be empty. */
  readonly binnedVolumes?: readonly BinnedClaimVolume[];
  /** The backup's snapshots that must be restored from the Recycle Bin first. */
  readonly binnedSnapshots?: readonly string[];
  /** Existing objects may be overwritten, which must happen before any pod starts on a replaced volume. */
  readonly revertsObjects?: true;
  readonly laterRelease?: LaterRelease;
  /** PVCs whose volume is being deleted and may then be in the Recycle Bin. */
  readonly leaving?: readonly string[];
  /** Why the restore cannot start. */
  readonly obstacles: readonly string[];
  /** Why an operator must approve. */
  readonly doubts: readonly string[];
  readonly warnings: readonly string[];
}

/** The workloads that have changed since the backup, in the namespaces of replaced PVCs. */
export interface LaterRelease {
  /** Those that can stay stopped until they are reverted. */
  readonly workloads: readonly Pick<HoldWorkloadInput, 'workload' | 'reconcilers'>[];
  /** One line for each of the others. */
  readonly doubts: readonly string[];
}

/** The live volumes compared with the plan. Lists name at most 20. */
export interface ClaimDataCheck {
  readonly verified: number;
  readonly wrong: readonly string[];
  readonly inconclusive: readonly string[];
  /** Volumes that are not verified to have the type and performance that their PVCs request; absent: none. */
  readonly performance?: readonly AttributesCheck[];
}
