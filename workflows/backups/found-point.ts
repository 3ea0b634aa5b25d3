import type { ScopeClaim } from '../../activities/backups/contract.ts';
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
