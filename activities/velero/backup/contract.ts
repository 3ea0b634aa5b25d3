import type { NamespaceChoice } from '../../../contracts/backup-scope.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { BackupSummary, VeleroPlace } from '../api/contract.ts';

/** What an installed Velero can save, beside its storage locations. */
export interface VeleroInstallation {
  readonly volumeLocations: readonly { readonly name: string; readonly provider: string }[];
  /** Null when there is no node agent: then no volume is saved by its files. */
  readonly nodeAgent: { readonly wanted: number; readonly ready: number } | null;
  /** Repositories of file-system backups that are not ready, with Velero's own words. */
  readonly brokenRepositories: readonly { readonly name: string; readonly phase: string; readonly message: string }[];
  /** CSI drivers that have a VolumeSnapshotClass which Velero takes by itself. */
  readonly snapshotDrivers: readonly string[];
  /** Whether the server was started with `--features=EnableCSI`. */
  readonly csiFeature: boolean;
}

/** What is behind a claim. */
export type BackedBy =
  | { readonly kind: 'csi'; readonly driver: string; readonly handle: string }
  | { readonly kind: 'in-tree-ebs'; readonly handle: string }
  | { readonly kind: 'other'; readonly plugin: string };

export interface ScopeClaim {
  readonly namespace: string;
  readonly name: string;
  readonly phase: string;
  /** ISO 8601; absent in what older workers read. */
  readonly createdAt?: string | null;
  /** Value of the label app.kubernetes.io/component. */
  readonly component: string | null;
  /** Null while the claim is bound to nothing. */
  readonly volume: { readonly name: string; readonly backedBy: BackedBy } | null;
  /** Whether a running pod mounts it: file-system backup reads it through such a pod. */
  readonly mounted: boolean;
}

export interface ScheduleFacts {
  readonly name: string;
  /** Cron expression as Velero takes it, or `@every 6h`. */
  readonly cron: string;
  readonly paused: boolean;
  readonly phase: string;
  readonly namespaces: NamespaceChoice;
  /** What its backups lack of every namespace, by kinds or labels; null for nothing. */
  readonly narrowedTo: string | null;
  /** Start of the newest completed backup that the schedule made; null for none. */
  readonly lastCompletedAt: string | null;
  /** Since when another backup should have been there; null when it is in time, paused, or its cron cannot be read. */
  readonly overdueSince: string | null;
}

export interface StandingBackup
  extends Pick<
    BackupSummary,
    'name' | 'phase' | 'storageLocation' | 'startedAt' | 'completedAt' | 'expiresAt' | 'errors' | 'warnings'
  > {
  readonly namespaces: NamespaceChoice;
  /** What it lacks of every namespace, by kinds or labels; null for nothing. Such a backup covers no namespace. */
  readonly narrowedTo: string | null;
}

/** What there is to lose, and what is saved of it. */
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

/** One volume by the backup's own account of volumes. */
export interface SavedVolume {
  readonly namespace: string;
  readonly claim: string;
  readonly volume: string;
  readonly method: SavingMethod;
  /** Whether the data of the snapshot was moved to the storage location of the backup. Default: false. */
  readonly moved?: boolean;
  /** Snapshot id of EC2 or of a CSI driver, or id in the file repository. */
  readonly handle: string | null;
  readonly succeeded: boolean;
  /** Why it was left out or failed. */
  readonly reason: string | null;
}

/** What Velero's node agent copied of a claim, file by file. */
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
  /** Id in the repository of files; null while there is none. */
  readonly handle: string | null;
}

export interface FileCopies {
  /** The newest of each claim, and the newest that is whole; newest first. */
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

/** The last restore test of a claim. */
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
  /** Returns the backups that now last until then at least. */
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
