import type { ScopeClaim } from '../../activities/backups/contract.ts';
import type { HeldSnapshot } from '../../activities/snapshots/contract.ts';
import { isEbsSnapshot } from '../../contracts/ebs-handle.ts';
import { snapshotKey } from '../../contracts/restore-point-key.ts';
import type { RestoreProof } from './contract.ts';
import { ebsPoints } from './ebs-points.ts';
import type { PointFacts } from './facts.ts';
import { driverOf, type FoundPoint, inLifeOf, nowhere, pathOf } from './found-point.ts';

/** Snapshots of volumes, each once: one of EBS that the cluster knows as a VolumeSnapshot is judged by what EC2 says of it. Pure. */
export function snapshotPoints(facts: PointFacts, proofs: readonly RestoreProof[]): readonly FoundPoint[] {
  const { held, ebs } = facts;
  const objects = held.kind === 'answer' ? held.answer.snapshots : [];
  const survey = ebs.kind === 'answer' ? ebs.answer : null;
  const missing = new Set(survey?.missing);
  // Whatever EC2 has of them is listed there, or is older than what is listed of its volume.
  const isLeft = ({ handle }: HeldSnapshot) => !isEbsSnapshot(handle) || survey === null || missing.has(handle);
  const points = [...ebsPoints(facts, objects, proofs), ...objects.filter(isLeft).map((one) => heldPoint(one, facts))];
  return points.map(inLifeOf(facts.standing.claims));
}

function heldPoint(held: HeldSnapshot, { standing, region, ebs }: PointFacts): FoundPoint {
  const { name, claim, driver, handle, volumeHandle, createdAt, restoreSizeBytes } = held;
  const behind = standing.claims.find((one) => sameVolume(one, volumeHandle));
  const because = isEbsSnapshot(handle) ? missingInEc2(handle, ebs) : notReady(held);
  return {
    ...{ kind: 'volume-snapshot', name, maker: null, namespaces: [], takenAt: createdAt, sizeBytes: restoreSizeBytes },
    claim: claim !== null ? pathOf(claim) : behind === undefined ? null : pathOf(behind),
    ...nowhere,
    ...(isEbsSnapshot(handle)
      ? { domain: 'region', region }
      : { domain: 'storage', driver: driver ?? driverOf(behind) }),
    ...{ usable: because === null, because, certain: true, ofVolume: behind !== undefined, provedAt: null },
    keys: handle === null ? [] : [snapshotKey(handle)],
  };
}

function missingInEc2(handle: string, ebs: PointFacts['ebs']): string {
  return ebs.kind === 'answer'
    ? `EC2 does not have ${handle} here`
    : `EC2 could not be asked for ${handle} (${ebs.because})`;
}

function notReady({ readyToUse, error }: HeldSnapshot): string | null {
  return readyToUse ? null : (error ?? 'it is not ready to use');
}

function sameVolume({ volume }: ScopeClaim, handle: string | null): boolean {
  return handle !== null && volume !== null && volume.backedBy.kind !== 'other' && volume.backedBy.handle === handle;
}
