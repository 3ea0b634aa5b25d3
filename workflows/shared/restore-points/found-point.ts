import type { SnapshotSurvey } from '../../../activities/aws/ec2/contract.ts';
import type { FoundTools } from '../../../activities/backup-tools/contract.ts';
import type { KastenPoints } from '../../../activities/kasten/contract.ts';
import type { HeldSnapshots } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { StorageLocationSummary } from '../../../activities/velero/api/contract.ts';
import type { BackupStanding, FileCopies, ScopeClaim } from '../../../activities/velero/backup/contract.ts';
import type { Asked } from '../../engine/retries.ts';
import type { CoverageSources } from '../velero/coverage.ts';
import type { RestorePoint, RestoreProof } from './contract.ts';

/** Without its age, which grows while one looks. */
export interface FoundPoint extends Omit<RestorePoint, 'ageSeconds'> {
  /** Whether it protects what it is of: not where it may be another's. */
  readonly certain: boolean;
  /** Whether it is known by the very volume that the claim has now. Default: false. */
  readonly ofVolume?: boolean;
  /** Whether `takenAt` says when it was copied: its data is older. Default: false. */
  readonly isCopy?: boolean;
  /** Under which a recovery records that it has read it (`contracts/restore-point-key.ts`). Default: none. */
  readonly keys?: readonly string[];
}

export const nowhere = { region: null, account: null, bucket: null, driver: null } as const;

/** `shop/data` */
export function pathOf({ namespace, name }: { readonly namespace: string; readonly name: string }): string {
  return `${namespace}/${name}`;
}

/** A name is used again: what was taken before the claim was created is of an earlier one with other data, unless it is of the very volume. Pure. */
export function inLifeOf(claims: readonly ScopeClaim[]): (point: FoundPoint) => FoundPoint {
  const created = new Map(claims.map((claim) => [pathOf(claim), claim.createdAt ?? null]));
  return (point) => {
    const { claim, takenAt, ofVolume = false, because } = point;
    const createdAt = created.get(claim ?? '') ?? null;
    if (ofVolume || createdAt === null || takenAt === null || Date.parse(takenAt) >= Date.parse(createdAt))
      return point;
    const why = `it is older than the claim, and so of an earlier one of this name: the claim was created at ${createdAt}`;
    return { ...point, certain: false, because: because === null ? why : `${because}. ${why}` };
  };
}

/** The CSI driver behind a claim; null for a claim without one. Pure. */
export function driverOf(claim: Pick<ScopeClaim, 'volume'> | undefined): string | null {
  const behind = claim?.volume?.backedBy;
  return behind?.kind === 'csi' ? behind.driver : null;
}

/** When the last of these recoveries ended; null for none. Pure. */
export function lastOf(proofs: readonly RestoreProof[]): string | null {
  const times = proofs.map(({ at }) => at).toSorted();
  return times.at(-1) ?? null;
}

export function newestFirst(one: Pick<FoundPoint, 'takenAt'>, other: Pick<FoundPoint, 'takenAt'>): number {
  return (other.takenAt ?? '').localeCompare(one.takenAt ?? '');
}

/** What Velero says of itself and of its backups. */
export interface VeleroFacts {
  readonly standing: BackupStanding;
  readonly locations: Asked<readonly StorageLocationSummary[]>;
  /** How the newest backups saved their volumes. */
  readonly saved: CoverageSources['saved'];
}

/** Copies of volumes by whoever made them. */
export interface CopyFacts {
  readonly cluster: string;
  readonly region: string;
  /** The names of the cluster in tags; default: `cluster`. */
  readonly ownNames?: readonly string[];
  /** Of the inventory: what their names are on is not of this one. */
  readonly otherClusters: readonly string[];
  readonly files: Asked<FileCopies>;
  readonly held: Asked<HeldSnapshots>;
  readonly ebs: Asked<SnapshotSurvey>;
  /** Copies in other regions that the inventory names. */
  readonly copies: readonly { readonly region: string; readonly survey: Asked<SnapshotSurvey> }[];
  readonly kasten: Asked<KastenPoints>;
  /** What else saves volumes of the cluster. */
  readonly tools: Asked<FoundTools>;
}

export interface PointFacts extends VeleroFacts, CopyFacts {}
