import type { RetentionRule } from '../../../activities/aws/recycle-bin/contract.ts';
import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import type { UnplacedWorkload } from '../../../activities/kubernetes/scheduler/contract.ts';
import type { ClaimFinding } from '../../../activities/restore/core/contract.ts';
import type { BackupInventory, SavedVolume, StoredRestoreTest } from '../../../activities/velero/backup/contract.ts';
import type { WalArchive } from '../../../contracts/operators/wal-archive.ts';
import type { PlanPreview } from '../../engine/preview-plan.ts';
import type { ReadResult } from '../../engine/retries.ts';
import type { ZoneLoss } from '../../scenarios/zone-evacuation/part.ts';
import type { Proof, StandbyOutlook } from './contract.ts';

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

/** A backup, and the preview of restoring the critical namespaces that it covers. */
export interface BackupPreview {
  readonly name: string;
  readonly namespaces: readonly string[];
  readonly plan: ReadResult<PlanPreview>;
  /** The newer backups that the restore passes over, each with the reason. Absent unless one of them has finished. */
  readonly skipped?: readonly string[];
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

export interface ClaimSnapshot {
  /** `shop/data` */
  readonly claim: string;
  readonly name: string;
  /** When its data was captured, ISO 8601; null if unknown. */
  readonly takenAt: string | null;
  /** Whether it is in the cluster's region. */
  readonly inRegion: boolean;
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
  readonly others?: { readonly count: number; readonly unprotected: ReadResult<readonly string[]> };
  readonly standbys?: readonly StandbyOutlook[];
  readonly kasten?: readonly KastenPreview[];
  /** Those in the critical namespaces. */
  readonly archives?: readonly WalArchive[];
  readonly tests?: ReadResult<readonly StoredRestoreTest[]>;
  readonly standing: BackupInventory;
  readonly backups: readonly BackupPreview[];
  /**
   * The newest usable snapshot of each PVC from any tool, preferring the cluster's region. Sources that could not be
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

export interface OffsiteFacts {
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
