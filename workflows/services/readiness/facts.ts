import type { RetentionRule } from '../../../activities/aws/recycle-bin/contract.ts';
import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import type { UnplacedWorkload } from '../../../activities/kubernetes/scheduler/contract.ts';
import type {
  BackupDetails,
  BackupSetup,
  CheckedKeys,
  ClaimDetails,
  ScheduleDetails,
} from '../../../activities/protection/contract.ts';
import type { ClaimFinding } from '../../../activities/restore/core/contract.ts';
import type { VeleroHealth } from '../../../activities/velero/api/contract.ts';
import type {
  BackupInventory,
  ListedBackup,
  SavedVolume,
  ScheduleFacts,
  ScopeClaim,
  StoredRestoreTest,
} from '../../../activities/velero/backup/contract.ts';
import type { WalArchive } from '../../../contracts/operators/wal-archive.ts';
import type { PlanPreview } from '../../engine/preview-plan.ts';
import type { ReadResult } from '../../engine/retries.ts';
import type { ZoneLoss } from '../../scenarios/zone-evacuation/preview.ts';
import type { Proof, StandbyOutlook } from './contract.ts';

/** The details are absent in results of earlier releases. */
export type CheckedSchedule = ScheduleFacts & Partial<ScheduleDetails>;
export type CheckedBackup = ListedBackup & Partial<BackupDetails>;
export type CheckedClaim = ScopeClaim & Partial<ClaimDetails>;

export interface CheckedInventory extends BackupInventory {
  /** Those in the critical namespaces. */
  readonly claims: readonly CheckedClaim[];
  readonly schedules: readonly CheckedSchedule[];
  /** Those that the evaluation needs, newest first. */
  readonly backups: readonly CheckedBackup[];
}

/** The preview of an etcd restore, and the newest snapshot. */
export interface EtcdPreview {
  readonly plan: ReadResult<PlanPreview>;
  /** Null if there is none or the listing failed. `tried` says when a host last test-restored it. */
  readonly snapshot: {
    readonly key: string;
    readonly takenAt: string;
    readonly tried: 'now' | 'when it was taken' | 'never';
  } | null;
}

/** A backup, and the preview of restoring the critical namespaces that a restore would take from it. */
export interface BackupPreview {
  readonly name: string;
  readonly namespaces: readonly string[];
  /** Absent if only its files and snapshots were checked. */
  readonly plan?: ReadResult<PlanPreview>;
  /** Namespaces that it should contain but does not. */
  readonly empty: readonly string[];
  readonly findings: readonly ClaimFinding[];
  /** Objects whose kind or API version the cluster no longer serves, as samples. */
  readonly unserved?: readonly string[];
  /** The workloads whose running pods would find no node again. */
  readonly unplaced?: readonly UnplacedWorkload[];
  /** The errors that the backup itself reports. */
  readonly errors: readonly string[];
  readonly volumes: ReadResult<readonly SavedVolume[]>;
}

/** A backup that a restore of a namespace passes over. */
export interface PassedOver {
  readonly backup: string;
  readonly defect: 'missing' | 'damaged' | 'empty' | 'errors';
  readonly messages: readonly string[];
}

export interface NamespaceHistory {
  readonly namespace: string;
  /** The newest backup with each defect, among those newer than the one that a restore would use. */
  readonly passedOver: readonly PassedOver[];
  /** The PVCs that its newest readable backup has no data of, if that backup is passed over. */
  readonly unsaved: readonly SavedVolume[];
}

/** An EBS snapshot that exists, but cannot be restored now. */
export interface UnusableSnapshot {
  /** For a pending snapshot, this may be an earlier one of its volume that failed. */
  readonly snapshotId: string;
  /** EC2's state, or `archived`. */
  readonly state: string;
  readonly startedAt: string | null;
  readonly message?: string;
}

export interface VeleroState extends Pick<BackupSetup, 'namespaces' | 'policies' | 'runs' | 'serverReplicas'> {
  readonly health: ReadResult<VeleroHealth>;
}

export interface ClaimSnapshot {
  /** `shop/data` */
  readonly claim: string;
  readonly name: string;
  /** When its data was captured, ISO 8601; null if unknown. */
  readonly takenAt: string | null;
  /** Whether it is in the cluster's region. */
  readonly inRegion: boolean;
  /** The Velero backup that it expires with. */
  readonly backup?: string;
}

/** The K10 restore point of a critical namespace, if a restore would prefer it to Velero's backup. */
export interface KastenPreview {
  readonly namespace: string;
  readonly point: string;
  readonly takenAt: string | null;
  /** Whether the namespace has any usable export. */
  readonly exported: boolean;
  /** The number of PVCs in the restore point. */
  readonly claims: number;
  /** The interval of the policy that created it; null if there is none. */
  readonly intervalSeconds: number | null;
  readonly plan: ReadResult<PlanPreview>;
}

export type RebindPreview = Pick<StoragePreview, 'claim' | 'plan'>;

export interface EvacuationPreview extends ZoneLoss {
  readonly zone: string;
}

export interface BackupPreviews {
  /** These three are absent in results of earlier releases. */
  readonly veleroNamespace?: string;
  readonly rebinds?: readonly RebindPreview[];
  readonly evacuations?: ReadResult<readonly EvacuationPreview[]>;
  /** The PVCs outside the critical namespaces that were not opted out. Absent if there are none. */
  readonly others?: {
    readonly count: number;
    readonly unprotected: ReadResult<readonly string[]>;
    /** Those without a copy whose first backup is still within its deadline. */
    readonly awaited?: readonly string[];
    /** Those without a copy that have Velero's exclusion label. */
    readonly excluded?: readonly string[];
  };
  /** These five are absent in results of earlier releases. */
  readonly velero?: VeleroState;
  readonly histories?: readonly NamespaceHistory[];
  /** By snapshot ID. */
  readonly unusableSnapshots?: Readonly<Record<string, UnusableSnapshot>>;
  /** Only the keys that have a problem. */
  readonly keys?: ReadResult<CheckedKeys>;
  readonly offsite?: ReadResult<OffsiteFacts>;
  readonly standbys?: readonly StandbyOutlook[];
  readonly kasten?: readonly KastenPreview[];
  /** Those in the critical namespaces. */
  readonly archives?: readonly WalArchive[];
  readonly tests?: ReadResult<readonly StoredRestoreTest[]>;
  readonly standing: CheckedInventory;
  readonly backups: readonly BackupPreview[];
  /**
   * The newest usable snapshot or file-system backup of each PVC from any tool, preferring the cluster's region. Sources that could not be
   * read are omitted.
   */
  readonly snapshots: readonly ClaimSnapshot[];
  /** The backups' EBS snapshots that are completed. */
  readonly completedSnapshots: ReadResult<readonly string[]>;
}

/** The recovery preview of one PVC, representative of its storage type. */
export interface StoragePreview {
  /** `ebs.csi.aws.com` */
  readonly storage: string;
  /** `shop/data` */
  readonly claim: string;
  readonly plan: ReadResult<PlanPreview>;
}

/** The input of the scoring. */
export interface ReadinessFacts {
  readonly controlPlane: ControlPlane;
  readonly recoveryPointTargetSeconds: number | null;
  /** Null on EKS, where etcd is not accessible. */
  readonly etcd: EtcdPreview | null;
  readonly backups: ReadResult<BackupPreviews>;
  readonly storage: readonly StoragePreview[];
  readonly proofs: readonly Proof[] | null;
}

/** The EBS volume of a critical PVC. Its zone and tags are null if EC2 did not return it. */
export interface CriticalVolume {
  /** `shop/data` */
  readonly claim: string;
  readonly zone: string | null;
  readonly tags: Readonly<Record<string, string>> | null;
}

/** The copies of one policy in one destination. */
export interface CopySeries {
  readonly policy: string;
  readonly destination: string;
  /** Why the destination cannot be read. */
  readonly error?: string;
  /** What is wrong with the newest copy. */
  readonly damage?: readonly string[];
  /** What someone else has hidden, overwritten or forged in the destination. */
  readonly tampering?: readonly string[];
  /** The oldest finished backup that is newer than the newest copy. */
  readonly uncopied?: { readonly backup: string; readonly finishedAt: string };
  /** The PVCs whose data is in the backup but not in its copy. */
  readonly omitted: readonly { readonly claim: string; readonly reason: string }[];
}

export interface OffsiteFacts {
  /** Absent if the cluster's backups could not be read. */
  readonly series?: readonly CopySeries[];
  readonly destinations: number;
  /** The newest intact copy of each policy and destination, with the PVCs whose data it has. */
  readonly copies: readonly {
    readonly region: string;
    readonly takenAt: string;
    readonly namespaces: readonly string[];
    readonly claims: readonly string[];
  }[];
  readonly unread: readonly string[];
}

export interface DisasterFacts {
  readonly volumes: ReadResult<readonly CriticalVolume[]>;
  readonly rules: ReadResult<readonly RetentionRule[]>;
  /** The zone of each Ready node. */
  readonly nodeZones: ReadResult<readonly string[]>;
  readonly offsite: ReadResult<OffsiteFacts>;
}
