/**
 * Lists a cluster's restore points across Velero, Kasten K10, VolumeSnapshots and EBS, and finds unprotected PVCs.
 * `rekindle backups`, readiness and cluster-backup share this code.
 */

import type { InstalledTool } from '../../../activities/backup-tools/contract.ts';
import type { OffsiteListing } from '../../../activities/offsite/contract.ts';
import type { SnapshotMaker } from '../../../contracts/backup-tools.ts';
import type { WalArchive } from '../../../contracts/operators/wal-archive.ts';
import type { ApplicationProtection, Finding } from '../../../contracts/protection/contract.ts';
import { boundedId } from '../../../contracts/recovery/identity.ts';
import type { BackupChanges } from '../../../contracts/restore-points/changes.ts';

export interface BackupsInput {
  readonly cluster: string;
  /** Null means all. */
  readonly namespace: string | null;
  /** A PVC in that namespace; null means all. */
  readonly claim: string | null;
  /** Lists up to `completeDepth` points per volume instead of the newest five. */
  readonly complete?: true;
  /** Also compares the Velero backups of `namespace`. */
  readonly changes?: true;
  /** Successful recoveries as listed by Temporal; null if they were not looked up. */
  readonly proofs: readonly RestoreProof[] | null;
}

/** Three weeks of hourly backups. */
export const completeDepth = 500;

/** A recovery that ended as `recovered`. */
export interface RestoreProof {
  readonly recoveryId: string;
  /** The backup that it restored; null if it restored none or used `latest`. */
  readonly backup: string | null;
  /** The namespaces that it fully restored. */
  readonly namespaces: readonly string[];
  /** Keys of the restore points that it used, including those it chose itself. Absent for runs of earlier releases. */
  readonly points?: readonly string[];
  /** ISO 8601 */
  readonly at: string;
}

export const pointKinds = {
  'velero-backup': 'Velero backup',
  'file-copy': 'Velero file-system copy',
  'volume-snapshot': 'VolumeSnapshot',
  'ebs-snapshot': 'EBS snapshot',
  'k10-restore-point': 'K10 restore point',
  'offsite-copy': 'Off-site copy',
} as const;

export type PointKind = keyof typeof pointKinds;

/**
 * The failure that would also destroy a copy.
 * - `storage`: that of the volume's own storage, such as an in-cluster Ceph.
 * - `region`: that of the cluster's region.
 * - `elsewhere`: neither, because the copy is in another region. It may still be in the same account.
 * - `unknown`: the location is unknown. This never counts as `elsewhere`.
 */
export type FailureDomain = 'storage' | 'region' | 'elsewhere' | 'unknown';

export interface RestorePoint {
  readonly kind: PointKind;
  /** The name to pass to a recovery: that of the backup or VolumeSnapshot, or `snap-…`. */
  readonly name: string;
  /** The tool that created an EBS snapshot; null for other kinds. */
  readonly maker: SnapshotMaker | null;
  /** The Velero backup that took an EBS snapshot, if that is known. */
  readonly backup?: string | undefined;
  /** `shop/data`; null for a backup of namespaces. */
  readonly claim: string | null;
  /** The namespaces that a backup or K10 restore point selects; empty for volume copies. `*` means all. */
  readonly namespaces: readonly string[];
  /** ISO 8601 */
  readonly takenAt: string | null;
  readonly ageSeconds: number | null;
  readonly domain: FailureDomain;
  readonly region: string | null;
  readonly account: string | null;
  readonly bucket: string | null;
  /** The CSI driver whose storage holds the copy, unless that is cloud storage. */
  readonly driver: string | null;
  /** The volume size for snapshots and the file size for file copies. Null for backups, which do not record it. */
  readonly sizeBytes: number | null;
  readonly usable: boolean;
  /** Why it is unusable or needs attention; null otherwise. */
  readonly because: string | null;
  /** The last successful restore from it; null if none is recorded. */
  readonly provedAt: string | null;
  /** Only for an off-site copy, which cross-cluster-restore restores. `backup` is the Velero backup that it belongs to. */
  readonly offsite?: {
    readonly region: string;
    readonly accountId: string;
    readonly backup: string;
    readonly lockedUntil: string | null;
  };
}

/** The newest off-site copies of the whole cluster, and the newest complete one. */
export interface OffsiteStanding extends OffsiteListing {
  /** The age of the data in the newest complete copy of any policy; null if there is none. */
  readonly rpoSeconds: number | null;
}

/** A PVC with no usable copy, or whose copies share a failure domain with the cluster. */
export interface ExposedClaim {
  /** `shop/data` */
  readonly claim: string;
  /** Null if it has no usable copy. */
  readonly domain: Exclude<FailureDomain, 'elsewhere'> | null;
  readonly because: string;
}

export interface ClusterBackups {
  readonly version: 1;
  readonly cluster: string;
  readonly namespace: string | null;
  readonly claim: string | null;
  /** The time of the listing, ISO 8601. */
  readonly madeAt: string;
  readonly velero: { readonly version: string | null; readonly detail: string };
  readonly tools: readonly InstalledTool[];
  /** Newest first. */
  readonly points: readonly RestorePoint[];
  readonly pointsOmitted: number;
  /** The number of PVCs checked. */
  readonly claims: number;
  /** Those without any usable copy first. */
  readonly exposed: readonly ExposedClaim[];
  readonly exposedOmitted: number;
  /** Sources that could not be read. Restore points may be missing, and exposed PVCs may in fact be protected. */
  readonly unread: readonly string[];
  /** Absent if no backup policy has `copies`, or if the listing failed, which `unread` then reports. */
  readonly offsite?: OffsiteStanding;
  /** The WAL archives of CloudNativePG, with their recovery windows; absent if there are none. */
  readonly archives?: readonly WalArchive[];
  /** The findings of the readiness check that need no restore plan, for the critical namespaces in scope. */
  readonly findings?: readonly Finding[];
  /** From the same check. */
  readonly applications?: readonly ApplicationProtection[];
  /** Only if they were requested. */
  readonly changes?: BackupChanges;
}

export const workflowType = 'clusterBackups';

/** One listing per scope at a time. Concurrent callers share its result. */
export function workflowId({ cluster, namespace, claim, complete, changes }: Omit<BackupsInput, 'proofs'>): string {
  const listing = complete === true ? 'all-backups' : 'backups';
  return boundedId(
    [changes === true ? `${listing}-changes` : listing, cluster, namespace, claim]
      .filter((part) => part !== null)
      .join('/'),
  );
}
