import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import type { ClaimFinding } from '../../../activities/restore/core/contract.ts';
import type { BackupStanding, SavedVolume, StoredRestoreTest } from '../../../activities/velero/backup/contract.ts';
import type { Foreseen } from '../../engine/preview-plan.ts';
import type { Asked } from '../../engine/retries.ts';
import type { Proof } from './contract.ts';

/** The preview of an etcd restore, and the newest snapshot. */
export interface SeenEtcd {
  readonly plan: Asked<Foreseen>;
  /** Null if there is none or the listing failed. `tried` says when a host last test-restored it. */
  readonly snapshot: {
    readonly key: string;
    readonly takenAt: string;
    readonly tried: 'now' | 'when it was taken' | 'never';
  } | null;
}

/** A backup, and the preview of restoring the critical namespaces that it covers. */
export interface SeenBackup {
  readonly name: string;
  readonly namespaces: readonly string[];
  readonly plan: Asked<Foreseen>;
  /** Namespaces that it should contain but does not. */
  readonly empty: readonly string[];
  readonly findings: readonly ClaimFinding[];
  /** The errors that the backup itself reports. */
  readonly errors: readonly string[];
  readonly volumes: Asked<readonly SavedVolume[]>;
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

/** The K10 restore point of a critical namespace, if Velero has nothing as recent. */
export interface SeenKasten {
  readonly namespace: string;
  readonly point: string;
  readonly takenAt: string | null;
  /** Whether the namespace has any usable export. */
  readonly exported: boolean;
  /** The number of PVCs in the restore point. */
  readonly claims: number;
  /** The interval of the policy that created it; null if there is none. */
  readonly intervalSeconds: number | null;
  readonly plan: Asked<Foreseen>;
}

export interface SeenBackups {
  /** `kasten` and `tests` are absent in runs of earlier releases. */
  readonly kasten?: readonly SeenKasten[];
  readonly tests?: Asked<readonly StoredRestoreTest[]>;
  readonly standing: BackupStanding;
  readonly backups: readonly SeenBackup[];
  /**
   * The newest usable snapshot of each PVC from any tool, preferring the cluster's region. Sources that could not be
   * read are omitted.
   */
  readonly snapshots: readonly ClaimSnapshot[];
  /** The backups' EBS snapshots that are completed. */
  readonly completedSnapshots: Asked<readonly string[]>;
}

/** The recovery preview of one PVC, representative of its storage type. */
export interface SeenStorage {
  /** `ebs.csi.aws.com` */
  readonly storage: string;
  /** `shop/data` */
  readonly claim: string;
  readonly plan: Asked<Foreseen>;
}

/** The input of the scoring. */
export interface ReadinessFacts {
  readonly controlPlane: ControlPlane;
  readonly recoveryPointTargetSeconds: number | null;
  /** Null on EKS, where etcd is not accessible. */
  readonly etcd: SeenEtcd | null;
  readonly backups: Asked<SeenBackups>;
  readonly storage: readonly SeenStorage[];
  readonly proofs: readonly Proof[] | null;
}
