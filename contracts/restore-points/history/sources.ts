/** What the cluster, EC2 and the buckets hold about one PVC. A source that a caller did not search is absent. */

import type { AbandonedData, ParsedLineage, RestorePoint, SavedRecord } from '../lineage-record.ts';
import type { Candidate } from '../select.ts';

/** An EBS volume of the PVC, or a snapshot of one. */
export interface Tagged {
  readonly volumeId: string | null;
  readonly snapshotId?: string;
  readonly state: string;
  readonly createdAt?: string | null;
  readonly startedAt?: string | null;
  readonly sourceSnapshotId?: string | null;
  readonly tags: Readonly<Record<string, string>>;
}

/** The volume that a PVC's PV names. */
export interface CurrentVolume {
  readonly id: string;
  /** A time at which the PVC certainly had this volume, such as the creation of its PV. */
  readonly boundAt: string | null;
  /** What EC2 reports of an existing volume, or of one in the Recycle Bin. */
  readonly createdAt?: string | null | undefined;
  readonly sourceSnapshotId?: string | null | undefined;
}

/** A PV that outlived the PVC. */
export interface ReleasedPv {
  readonly volume: string;
  readonly createdAt: string | null | undefined;
  readonly hasRecord: boolean;
}

export interface HistorySources<Point extends Candidate = Candidate> {
  /** The annotations of its PVs, live or in a backup. `isReserved`: an interrupted restore may never have bound that PV. */
  readonly onObjects: readonly (ParsedLineage & { readonly isReserved?: boolean })[];
  /** From the artefact bucket, or from an off-site destination. */
  readonly saved?: SavedRecord | undefined;
  /** The volume in the saved definitions, if the PVC has no PV. */
  readonly savedPv?: { readonly volume: string; readonly savedAt: string } | undefined;
  readonly tagged?: readonly Tagged[];
  /** Its volumes in the Recycle Bin. */
  readonly binned?: readonly { readonly volumeId: string; readonly deletedAt: string }[] | undefined;
  /** The volume that it is bound to. */
  readonly boundVolume?: string | null | undefined;
  /** The volume that it had when a backup was taken. */
  readonly backedUp?: Pick<RestorePoint, 'volume' | 'time'>;
  /** The volumes of database members that were removed. */
  readonly removals?: readonly AbandonedData[];
  /** The volume of its PV. */
  readonly current?: CurrentVolume | undefined;
  readonly released?: ReleasedPv | undefined;
  /** Without `current`: whether any PV shows that a volume was used. */
  readonly wasBound?: (volume: string) => boolean;
  /** Its restore points. The argument has the volumes that the records link to it. */
  readonly listPoints?: (recorded: readonly string[]) => readonly Point[];
}
