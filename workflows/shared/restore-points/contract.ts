/** What a cluster could be restored from, over all tools that save it: what is asked, and what is answered. Nothing here is a recovery. */

import type { InstalledTool } from '../../../activities/backup-tools/contract.ts';
import type { SnapshotMaker } from '../../../contracts/backup-tools.ts';
import { boundedId } from '../../../contracts/recovery/identity.ts';

export interface BackupsInput {
  readonly cluster: string;
  /** Null: all. */
  readonly namespace: string | null;
  /** A claim of that namespace; null: all. */
  readonly claim: string | null;
  /** Recoveries that ended well, as Temporal lists them; null: nobody has asked for them. */
  readonly proofs: readonly RestoreProof[] | null;
}

/** A recovery that ended as `recovered`. */
export interface RestoreProof {
  readonly recoveryId: string;
  /** Name of the backup that it restored; null where it restored none, or was asked for the latest. */
  readonly backup: string | null;
  /** That came back whole. */
  readonly namespaces: readonly string[];
  /** Keys of the restore points that it read, also where it chose them itself; absent for runs of earlier releases. */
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
} as const;

export type PointKind = keyof typeof pointKinds;

/**
 * What is lost together with a copy.
 *
 * - `storage`    the storage that the volume itself lies on, such as a Ceph of the cluster
 * - `region`     the region of the cluster
 * - `elsewhere`  not that: it lies in another region. Whether it survives the loss of the account is not said
 * - `unknown`    nobody says where it lies, which is never taken for `elsewhere`
 */
export type FailureDomain = 'storage' | 'region' | 'elsewhere' | 'unknown';

export interface RestorePoint {
  readonly kind: PointKind;
  /** By which a recovery is asked for it: the name of the backup, `snap-…`, or that of the VolumeSnapshot. */
  readonly name: string;
  /** Of an EBS snapshot; null for the others, whose kind says it. */
  readonly maker: SnapshotMaker | null;
  /** `shop/data`; null for a backup of namespaces. */
  readonly claim: string | null;
  /** Of a backup or restore point, as it was asked for; empty for copies of volumes. `*` is every namespace. */
  readonly namespaces: readonly string[];
  /** ISO 8601 */
  readonly takenAt: string | null;
  readonly ageSeconds: number | null;
  readonly domain: FailureDomain;
  readonly region: string | null;
  readonly account: string | null;
  readonly bucket: string | null;
  /** Driver whose storage holds it, where that is no cloud's. */
  readonly driver: string | null;
  /** Of the volume for snapshots, of the files for copies; null for backups, which keep no account of it. */
  readonly sizeBytes: number | null;
  readonly usable: boolean;
  /** Why it cannot be used, or why a person should look at it before; null for neither. */
  readonly because: string | null;
  /** When it was last restored from and all checks held; null: there is no record of that. */
  readonly provedAt: string | null;
}

/** A claim that would not come back, or not after the loss of what the cluster itself depends on. */
export interface ExposedClaim {
  /** `shop/data` */
  readonly claim: string;
  /** Null: it has no usable copy. */
  readonly domain: Exclude<FailureDomain, 'elsewhere'> | null;
  readonly because: string;
}

export interface ClusterBackups {
  readonly version: 1;
  readonly cluster: string;
  readonly namespace: string | null;
  readonly claim: string | null;
  /** When it was looked at, ISO 8601. */
  readonly madeAt: string;
  readonly velero: { readonly version: string | null; readonly detail: string };
  readonly tools: readonly InstalledTool[];
  /** Newest first. */
  readonly points: readonly RestorePoint[];
  readonly pointsOmitted: number;
  /** Claims that were looked at. */
  readonly claims: number;
  /** Those without any usable copy first. */
  readonly exposed: readonly ExposedClaim[];
  readonly exposedOmitted: number;
  /** What could not be asked: restore points may be missing here, and claims may be safer than they look. */
  readonly unread: readonly string[];
}

export const workflowType = 'clusterBackups';

/** One look at the same thing at a time: whoever asks meanwhile gets the same answer. */
export function workflowId({ cluster, namespace, claim }: Omit<BackupsInput, 'proofs'>): string {
  return boundedId(['backups', cluster, namespace, claim].filter((part) => part !== null).join('/'));
}
