import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import type { ClaimFinding } from '../../../activities/restore/core/contract.ts';
import type { BackupStanding, SavedVolume, StoredRestoreTest } from '../../../activities/velero/backup/contract.ts';
import type { Foreseen } from '../../engine/preview-plan.ts';
import type { Asked } from '../../engine/retries.ts';
import type { Proof } from './contract.ts';

/** What a restore of etcd would do now, and the snapshot that it would take. */
export interface SeenEtcd {
  readonly plan: Asked<Foreseen>;
  /** Null: there is none, or nobody could look. `tried`: when a host last restored it beside its data. */
  readonly snapshot: {
    readonly key: string;
    readonly takenAt: string;
    readonly tried: 'now' | 'when it was taken' | 'never';
  } | null;
}

/** A backup, and what a restore of the critical namespaces that it covers would do if they were gone. */
export interface SeenBackup {
  readonly name: string;
  readonly namespaces: readonly string[];
  readonly plan: Asked<Foreseen>;
  /** Namespaces that it should hold, and of which it has nothing. */
  readonly empty: readonly string[];
  readonly findings: readonly ClaimFinding[];
  /** What is damaged in it, or was not saved, by its own account. */
  readonly errors: readonly string[];
  readonly volumes: Asked<readonly SavedVolume[]>;
}

export interface ClaimSnapshot {
  /** `shop/data` */
  readonly claim: string;
  readonly name: string;
  /** When its data was saved, ISO 8601; null where nobody says so. */
  readonly takenAt: string | null;
  /** Whether a volume can be made of it in the region of the cluster, without a copy. */
  readonly inRegion: boolean;
}

/** What K10 would restore of a critical namespace, where Velero has nothing as new. */
export interface SeenKasten {
  readonly namespace: string;
  readonly point: string;
  readonly takenAt: string | null;
  /** Whether the namespace has any usable export. */
  readonly exported: boolean;
  /** Claims that the point holds. */
  readonly claims: number;
  /** Of the policy that made it; null where none repeats it. */
  readonly intervalSeconds: number | null;
  readonly plan: Asked<Foreseen>;
}

export interface SeenBackups {
  /** Both are absent in looks that began before they were read. */
  readonly kasten?: readonly SeenKasten[];
  readonly tests?: Asked<readonly StoredRestoreTest[]>;
  readonly standing: BackupStanding;
  readonly backups: readonly SeenBackup[];
  /** The newest usable snapshot of each claim, whichever tool made it, first in the region of the cluster; one that could not be asked for is none. */
  readonly snapshots: readonly ClaimSnapshot[];
  /** Snapshots of EC2 that the backups name and that are completed. */
  readonly completedSnapshots: Asked<readonly string[]>;
}

/** A claim that stands for all on the same kind of storage: what its recovery would do if its volume were gone. */
export interface SeenStorage {
  /** `ebs.csi.aws.com` */
  readonly storage: string;
  /** `shop/data` */
  readonly claim: string;
  readonly plan: Asked<Foreseen>;
}

/** Everything that the judgement looks at. */
export interface ReadinessFacts {
  readonly controlPlane: ControlPlane;
  readonly recoveryPointTargetSeconds: number | null;
  /** Null on EKS, where etcd is out of reach. */
  readonly etcd: SeenEtcd | null;
  readonly backups: Asked<SeenBackups>;
  readonly storage: readonly SeenStorage[];
  readonly proofs: readonly Proof[] | null;
}
