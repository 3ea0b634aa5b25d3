/**
 * Manages Velero Schedules and volume policies, and reports what the backups cover. It also extends the expiry of a
 * PVC's last good backup and records restore tests.
 */
import type { NamespaceChoice } from '../../../contracts/backup-scope.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { BackupSummary, VeleroPlace } from '../api/contract.ts';

/** The backup capabilities of a Velero installation. */
export interface VeleroInstallation {
  readonly volumeLocations: readonly { readonly name: string; readonly provider: string }[];
  /** Null without a node agent, which file-system backups need. */
  readonly nodeAgent: { readonly wanted: number; readonly ready: number } | null;
  /** Backup repositories that are not ready, with Velero's message. */
  readonly brokenRepositories: readonly { readonly name: string; readonly phase: string; readonly message: string }[];
  /** CSI drivers for which Velero selects a VolumeSnapshotClass automatically. */
  readonly snapshotDrivers: readonly string[];
  /** Whether the server was started with `--features=EnableCSI`. */
  readonly csiFeature: boolean;
}

/** The storage behind a PVC. */
export type BackedBy =
  | { readonly kind: 'csi'; readonly driver: string; readonly handle: string }
  | { readonly kind: 'in-tree-ebs'; readonly handle: string }
  | { readonly kind: 'other'; readonly plugin: string };

export interface ScopeClaim {
  readonly namespace: string;
  readonly name: string;
  readonly phase: string;
  /** ISO 8601. Absent in results of older workers. */
  readonly createdAt?: string | null;
  /** Value of the label app.kubernetes.io/component. */
  readonly component: string | null;
  /** Null while the PVC is unbound. */
  readonly volume: { readonly name: string; readonly backedBy: BackedBy } | null;
  /** Whether a running pod mounts it, which file-system backup requires. */
  readonly mounted: boolean;
}

export interface ScheduleFacts {
  readonly name: string;
  /** A cron expression in Velero's syntax, or `@every 6h`. */
  readonly cron: string;
  readonly paused: boolean;
  readonly phase: string;
  readonly namespaces: NamespaceChoice;
  /** The kind or label filter of its backups, or null. */
  readonly narrowedTo: string | null;
  /** The start time of its newest completed backup, or null. */
  readonly lastCompletedAt: string | null;
  /** When the missing backup was due. Null if the schedule is on time, paused or invalid. */
  readonly overdueSince: string | null;
}

export interface StandingBackup
  extends Pick<
    BackupSummary,
    'name' | 'phase' | 'storageLocation' | 'startedAt' | 'completedAt' | 'expiresAt' | 'errors' | 'warnings'
  > {
  readonly namespaces: NamespaceChoice;
  /** Its kind or label filter, or null. A filtered backup covers no namespace. */
  readonly narrowedTo: string | null;
}

/** A cluster's namespaces and PVCs, and the schedules and backups that cover them. */
export interface BackupStanding {
  readonly namespaces: readonly string[];
  readonly claims: readonly ScopeClaim[];
  readonly schedules: readonly ScheduleFacts[];
  /** Newest first; at most 100. */
  readonly backups: readonly StandingBackup[];
}

export interface StandingInput extends VeleroPlace {
  /** Where it is known that there is none: claims and namespaces alone are read. Default: false. */
  readonly withoutVelero?: boolean;
}

export type SavingMethod = 'native-snapshot' | 'csi-snapshot' | 'file-system' | 'none';

/** A volume as the backup's volume-info file records it. */
export interface SavedVolume {
  readonly namespace: string;
  readonly claim: string;
  readonly volume: string;
  readonly method: SavingMethod;
  /** Whether the data mover copied the snapshot to the storage location. Default: false. */
  readonly moved?: boolean;
  /** The EBS or CSI snapshot id, or the id in the file repository. */
  readonly handle: string | null;
  readonly succeeded: boolean;
  /** Why it was left out or failed. */
  readonly reason: string | null;
}

/** A file-system backup of one PVC. */
export interface FileCopy {
  readonly namespace: string;
  readonly claim: string;
  /** Name of the Backup that it belongs to. */
  readonly backup: string;
  readonly phase: string;
  readonly message: string | null;
  readonly storageLocation: string;
  readonly startedAt: string | null;
  readonly sizeBytes: number | null;
  /** The snapshot id in the file repository, or null. */
  readonly handle: string | null;
}

export interface FileCopies {
  /** Each PVC's newest copies and its newest complete one, newest first. */
  readonly copies: readonly FileCopy[];
  readonly omitted: number;
}

export interface BackupOutcome {
  readonly backup: BackupSummary;
  readonly items: number;
  readonly namespaces: readonly string[];
  /** At most 50 of each; the counts are in `backup`. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  readonly volumes: readonly SavedVolume[];
}

export interface VolumePolicyInput extends VeleroPlace, RecoveryIdentity {
  readonly name: string;
  readonly policy: string;
  /** The resource policy of Velero, YAML or JSON text. */
  readonly text: string;
}

export interface ScheduleInput extends VeleroPlace, RecoveryIdentity {
  readonly name: string;
  readonly policy: string;
  /** Spec of the Schedule; null takes the object away. */
  readonly spec: Readonly<Record<string, unknown>> | null;
}

export type Ensured = 'created' | 'changed' | 'as it was' | 'removed';

/** What the newest backup of a policy lacks. */
export interface KeepCopiesInput extends VeleroPlace, RecoveryIdentity {
  readonly policy: string;
  /** Whether it failed as a whole. */
  readonly whole: boolean;
  /** `shop/data` */
  readonly claims: readonly string[];
  /** Its own name. */
  readonly newest: string;
  readonly until: string;
}

/** The last restore test of a PVC. */
export interface RestoreTest {
  /** `shop/data` */
  readonly claim: string;
  readonly backup: string;
  readonly at: string;
  readonly outcome: 'proved' | 'disproved' | 'unknown';
  readonly detail: string;
}

/** A stored test result, or the reason why a line of the ConfigMap cannot be read. */
export type StoredRestoreTest = RestoreTest | { readonly unreadable: string };

export interface BackupActivities {
  /** Returns the backups that are now kept at least until `until`. */
  keepLastCopies(input: KeepCopiesInput): Promise<readonly string[]>;
  readRestoreTests(input: VeleroPlace): Promise<readonly StoredRestoreTest[]>;
  recordRestoreTest(input: VeleroPlace & RecoveryIdentity & { readonly test: RestoreTest }): Promise<void>;
  readVeleroInstallation(input: VeleroPlace): Promise<VeleroInstallation>;
  readBackupStanding(input: StandingInput): Promise<BackupStanding>;
  listFileCopies(input: VeleroPlace): Promise<FileCopies>;
  readSavedVolumes(
    input: VeleroPlace & RecoveryIdentity & { readonly backup: string },
  ): Promise<readonly SavedVolume[]>;
  ensureVolumePolicy(input: VolumePolicyInput): Promise<{ readonly outcome: Ensured }>;
  ensureBackupSchedule(input: ScheduleInput): Promise<{ readonly outcome: Ensured }>;
  readBackupOutcome(input: VeleroPlace & RecoveryIdentity & { readonly name: string }): Promise<BackupOutcome>;
}
