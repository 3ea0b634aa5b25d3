import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { ActionState, KastenPoints } from '../../../activities/kasten/contract.ts';
import type { VeleroHealth } from '../../../activities/velero/api/contract.ts';
import type {
  BackupOutcome,
  BackupStanding,
  RestoreTest,
  SavedVolume,
  VeleroInstallation,
} from '../../../activities/velero/backup/contract.ts';
import type { Asked } from '../../engine/retries.ts';
import type { CopyFacts } from '../../shared/restore-points/found-point.ts';

/** Everything that `decide` looks at. */
export interface BackupFacts {
  readonly policy: BackupPolicyFacts;
  readonly health: VeleroHealth;
  /** Null when Velero cannot be trusted now: nothing more was asked. */
  readonly installation: VeleroInstallation | null;
  readonly standing: BackupStanding | null;
  /** How the newest backups saved their volumes, by backup; null where its account could not be read. */
  readonly saved: Readonly<Record<string, readonly SavedVolume[] | null>>;
  /** Snapshots of EC2 that are there and completed. */
  readonly completedSnapshots: readonly string[];
  /** Copies of volumes by all tools; absent where nothing more was asked. */
  readonly copies?: CopyFacts;
}

/** For a policy that K10 carries out: the cluster itself first, then the one that imports. */
export interface KastenFacts {
  readonly policy: BackupPolicyFacts;
  readonly runs: readonly { readonly cluster: string; readonly policy: string; readonly seen: Asked<KastenPoints> }[];
}

/** All that the steps need; JSON. */
export interface BackupWork {
  readonly cluster: string;
  readonly region: string;
  readonly veleroNamespace: string;
  readonly policy: string;
  /** The names of the Backups of this run begin so; the attempt follows. */
  readonly backupPrefix: string;
  readonly spec: Readonly<Record<string, unknown>>;
  readonly volumePolicy: { readonly name: string; readonly text: string };
  /** The policy's Schedule; `spec` null: there must be none. */
  readonly schedule: { readonly name: string; readonly spec: Readonly<Record<string, unknown>> | null };
  /** Namespaces that the policy names: the backup must hold something of each. */
  readonly namespaces: readonly string[];
  /** Claims that must be in the backup. */
  readonly claims: readonly ClaimRoute[];
  /** For so long a last good copy is kept; absent: it expires like any other. */
  readonly keepHours?: number;
  /** `claim` null: the one whose turn it is. Absent: none is tested. */
  readonly restoreTest?: { readonly claim: string | null };
  /** Each claim must have a copy in another region that is no older. */
  readonly offsiteHours?: number;
  /** The bucket that must have object lock. */
  readonly locked?: { readonly region: string; readonly bucket: string };
}

export interface KastenRun {
  readonly cluster: string;
  /** `namespace/name` */
  readonly policy: string;
  readonly digest: string;
  readonly actions: readonly string[];
}

export interface KastenWork extends Pick<BackupWork, 'policy' | 'namespaces'> {
  readonly ttlHours: number;
  /** The backup, then the import. */
  readonly runs: readonly KastenRun[];
}

/** How a claim is going to be saved, decided before the backup. */
export interface ClaimRoute {
  readonly namespace: string;
  readonly name: string;
  readonly route: 'native-snapshot' | 'csi-snapshot' | 'file-system' | 'none';
  /** Why there is none. */
  readonly why: string | null;
}

/** What the steps learn. */
export interface BackupMemory {
  /** Counts the Backups of this run, from 1: one that a restart of Velero gave up is followed by another. */
  attempt: number;
  outcome: BackupOutcome | null;
  /** Snapshots of EC2 that are there and completed, of those that the backup names. */
  completedSnapshots: readonly string[];
  /** Claims that the backup has nothing of because they were deleted since the plan, as `namespace/name`. */
  gone: readonly string[];
  /** Absent where no test was due. */
  tested?: RestoreTest;
  /** Whether the test may have created its scratch namespace. */
  staged?: true;
  /** Of K10: when the backup began, and how each run ended. */
  startedAt?: string;
  runs?: Record<number, ActionState>;
}
