/** The other PVCs of the pod, and the round of snapshots that they have in common with this one. Pure. */

import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { epoch, timeOf } from '../../../../contracts/restore-points/lineage.ts';
import type { Lineage, RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { listRounds, rankRestorePoints, toleratedSkewMs } from '../../../../contracts/restore-points/select.ts';
import { formatTime } from '../../../../lib/text.ts';
import { flags } from '../../../engine/flags.ts';
import { formatAge } from '../../../shared/velero/coverage.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { chooseExistingVolume } from '../ebs/choose-source.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { RebindFacts, RebindRequest } from '../model.ts';
import { chooseBinnedVolume } from '../recycle-bin/volume.ts';
import { findCurrentVolume, readLiveLineage, storageRoute } from '../storage.ts';
import { listFormerPoints } from './former-volumes.ts';
import type { PvcLineage } from './list.ts';
import { excludeAbandoned, findLineage } from './list.ts';

export interface Sibling {
  readonly claim: string;
  readonly volume: string | null;
  /** `restored`: by a recovery that left this PVC pending. */
  readonly state: 'lost' | 'restored' | 'live';
  /** Whether its volume can be restored from the Recycle Bin, with all its data. It then counts as live. */
  readonly isBinned?: true;
  /** This recovery restores it too. It then counts as lost. */
  readonly isInBatch?: true;
  /** Whether it may hold writes that are newer than `points`. */
  readonly mayBeNewer: boolean;
  /** What it can be restored from, newest first; if `restored`, what it was restored from. */
  readonly points: readonly RestorePoint[];
}

export function toSiblingRequest({ input, ...request }: RebindRequest, pvc: string): RebindRequest {
  const { cluster, namespace, approval, dryRun, asOf } = input;
  return { ...request, input: { cluster, namespace, pvc, approval, dryRun, ...(asOf !== undefined && { asOf }) } };
}

/** The snapshots that can form a round, best first. */
export function listReadySnapshots(
  { points, abandoned, revived }: PvcLineage,
  asOf: string | undefined,
): RestorePoint[] {
  const candidates = points.filter(
    (one) => one.kind === 'csi-snapshot' || (one.kind === 'ebs-snapshot' && one.fetch === undefined && !one.isUndated),
  );
  return rankRestorePoints({ candidates, abandoned, revived }, { asOf });
}

/** `own`: the usable restore points of this PVC. A sibling that was not read counts as live. */
export function listSiblings(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  own: readonly RestorePoint[],
): Sibling[] {
  const { pvc, force = false, volumeId } = admitted.input;
  return (facts.cluster.siblings ?? []).flatMap((claim): Sibling | [] => {
    const siblingFacts = facts.siblings?.find((one) => one.claim === claim)?.facts;
    if (siblingFacts === undefined) return { claim, volume: null, state: 'live', mayBeNewer: true, points: [] };
    const volume = findCurrentVolume(siblingFacts);
    const { lineage } = readLiveLineage(siblingFacts);
    const pending = lineage?.pending.find((one) => one.claim === pvc && one.volume === findCurrentVolume(facts));
    const isLostAgain = classifyLoss(siblingFacts.ec2Volume, null).kind === 'lost';
    const isInBatch = facts.batch?.includes(claim) ?? false;
    const origin = findOrigin(lineage);
    if (lineage && origin && pending !== undefined && !isLostAgain && !isInBatch) {
      const isCurrent = own.every((point) => timeOf(point) < Date.parse(lineage.recordedAt));
      if (isCurrent && (pending.isLost || force))
        return { claim, volume, state: 'restored', mayBeNewer: !pending.isLost, points: [origin] };
    }
    const request = toSiblingRequest(admitted, claim);
    const known = findLineage(request, siblingFacts);
    const narrowed = excludeAbandoned(siblingFacts, request.input, known.abandoned);
    const points = listReadySnapshots(known, request.input.asOf);
    if (isInBatch) return { claim, volume, state: 'lost', isInBatch, mayBeNewer: false, points };
    if (siblingFacts.cluster.claim?.volumeName === null && points.length === 0) return [];
    if (chooseBinnedVolume(request, narrowed) !== null)
      return { claim, volume, state: 'live', isBinned: true, mayBeNewer: true, points: force ? points : [] };
    if (isLost(request, narrowed)) return { claim, volume, state: 'lost', mayBeNewer: false, points };
    // With `force` the operator may roll this one back next.
    const former = volumeId === undefined ? [] : listFormerPoints(request, siblingFacts, known);
    return { claim, volume, state: 'live', mayBeNewer: true, points: [...(force ? points : []), ...former] };
  });
}

/** The snapshot or former volume that the last recovery has used. */
function findOrigin(lineage: Lineage | undefined): RestorePoint | null {
  const { restoredFrom = null, returnedTo: time, volume } = lineage ?? {};
  return time === undefined || volume === undefined ? restoredFrom : { id: volume, volume, time, backup: null };
}

/** Whether the data of a PVC is known to be unavailable without `force`. */
function isLost(request: Admitted<VolumeRebindInput>, facts: RebindFacts): boolean {
  const { cluster, saved, ec2Volume } = facts;
  if (storageRoute(cluster, saved).kind !== 'ebs') return cluster.volume === null;
  if (cluster.volume !== null) return classifyLoss(ec2Volume, cluster.volume.zone).kind === 'lost';
  return chooseExistingVolume(request, facts).kind !== 'volume';
}

export interface Round {
  readonly own: RestorePoint;
  /** By PVC name. */
  readonly others: ReadonlyMap<string, RestorePoint>;
  readonly skewMs: number;
}

/** Rounds that also cover the live siblings are preferred, because those may be rolled back next. */
export function findRounds(own: readonly RestorePoint[], siblings: readonly Sibling[]): readonly Round[] {
  const required = siblings.filter(({ state }) => state !== 'live');
  const optional = siblings.filter(({ state, points }) => state === 'live' && points.length > 0);
  const complete = optional.length === 0 ? [] : listSiblingRounds(own, [...required, ...optional]);
  return complete.length > 0 || required.length === 0 ? complete : listSiblingRounds(own, required);
}

/** Newest first. */
function listSiblingRounds(own: readonly RestorePoint[], siblings: readonly Sibling[]): Round[] {
  return [...listRounds([own, ...siblings.map(({ points }) => points)])].map(
    ({ points: [first, ...rest], skewMs }) => ({
      own: first as RestorePoint,
      others: new Map(siblings.map(({ claim }, index) => [claim, rest[index] as RestorePoint])),
      skewMs,
    }),
  );
}

/** A reason why the pod's PVCs may not fit together. */
export interface Gap {
  /** Identifies it in the plan hash. It stays the same when a sibling is restored as planned. */
  readonly key: string;
  readonly message: string;
}

export function findGaps(
  chosen: RestorePoint,
  siblings: readonly Sibling[],
  rounds: readonly Round[],
  asOf?: string,
): Gap[] {
  const round = rounds.find(({ own }) => own.id === chosen.id);
  const describe = ({ id, time }: RestorePoint) => `${id} (${time === epoch ? 'time unknown' : formatTime(time)})`;
  const gaps = siblings
    .filter(({ mayBeNewer }) => mayBeNewer)
    .map(({ claim, state }) => {
      const match = state === 'live' ? round?.others.get(claim) : undefined;
      const fix =
        asOf !== undefined && state === 'live'
          ? `; to roll it back too${match === undefined ? '' : ` (to ${match.id})`}, start volume-rebind for it with the same asOf, and approve both plans together`
          : match === undefined
            ? ''
            : `; to roll it back too, run volume-rebind for it with force and ${match.id === match.volume ? 'volumeId' : 'snapshotId'} ${match.id}`;
      const message = `PVC ${claim} of the same pod may hold newer data than ${describe(chosen)}, so the two may be inconsistent${fix}`;
      return { key: `newer/${claim}`, message };
    });
  const restored = siblings.filter(({ state }) => state !== 'live');
  if (restored.length === 0) return gaps;
  if (round === undefined) {
    const nearest = restored.map(({ claim, state, points: [newest] }) => {
      if (newest === undefined) return `${claim} has no usable snapshot`;
      const apart = formatAge(Math.round(Math.abs(timeOf(newest) - timeOf(chosen)) / 1000));
      return `${claim} ${state === 'lost' ? 'has' : 'was restored from'} ${describe(newest)}${chosen.time === epoch ? '' : `, ${apart} apart`}`;
    });
    const message = `${describe(chosen)} is not part of a round of snapshots that covers all PVCs of the pod, so their data may be inconsistent: ${nearest.join('; ')}`;
    return [...gaps, { key: 'no-round', message }];
  }
  const members = [...round.others].map(([claim, point]) => `${describe(point)} of ${claim}`).join(', ');
  const isOfOneBackup =
    chosen.backup !== null && [...round.others.values()].every((one) => one.backup === chosen.backup);
  if (round.skewMs > toleratedSkewMs && (!isOfOneBackup || flags.measuresSkewWithinBackup.isOn())) {
    const message = `${describe(chosen)} and ${members} were taken ${formatAge(Math.round(round.skewMs / 1000))} apart, so the PVCs of the pod may be inconsistent`;
    gaps.push({ key: 'skew', message });
  }
  if (round !== rounds[0]) {
    const message = `${chosen.id} is not part of the newest round of snapshots: restore the other PVCs of the pod after this one, or pass ${members} as their snapshotId`;
    gaps.push({ key: 'older-round', message });
  }
  return gaps;
}
