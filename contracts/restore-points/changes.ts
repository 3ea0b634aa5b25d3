/** What changed between Velero backups. It holds names, field paths and images, and never another value of an object. */

/** How far a comparison of backups goes back. */
export const searchBounds = { backups: 30, seconds: 120 } as const;

export interface DatedBackup {
  readonly name: string;
  /** ISO 8601. As `asOf`, it selects this backup. */
  readonly startedAt: string;
}

export interface ChangedObject {
  readonly kind: string;
  readonly name: string;
}

/** Null if the container or volume did not exist. */
interface Replacement {
  readonly from: string | null;
  readonly to: string | null;
}

export interface ObjectChanges {
  readonly added: readonly ChangedObject[];
  readonly removed: readonly ChangedObject[];
  /** `fields`: paths such as `data.password`. */
  readonly modified: readonly (ChangedObject & { readonly fields: readonly string[] })[];
  readonly images: readonly (ChangedObject & Replacement & { readonly container: string })[];
  /** `isBlank`: the new volume was provisioned empty. */
  readonly volumes: readonly (Replacement & { readonly pvc: string; readonly isBlank: boolean })[];
  /** The number of changes that the lists leave out. */
  readonly omitted: number;
}

export interface BackupInterval extends ObjectChanges {
  readonly from: DatedBackup;
  readonly to: DatedBackup;
}

export interface BackupChanges {
  /** Between each backup and the one before it, newest first. */
  readonly intervals: readonly BackupInterval[];
  /** The backups that were left out or may be incomplete, each with the reason. */
  readonly warnings: readonly string[];
  /** Older backups exist beyond `searchBounds`. */
  readonly hasOlder: boolean;
}
