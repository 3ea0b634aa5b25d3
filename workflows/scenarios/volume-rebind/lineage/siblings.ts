/** The other PVCs of the pod, and the round of snapshots that they have in common with this one. Pure. */

import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { formatTime } from '../../../../lib/text.ts';
import { formatAge } from '../../../shared/velero/coverage.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { chooseSource } from '../ebs/choose-source.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { RebindFacts } from '../model.ts';
import { chooseBinnedVolume } from '../recycle-bin/volume.ts';
import { storageRoute } from '../storage.ts';
import { excludeAbandoned, findLineage, readLiveLineage } from './abandoned.ts';
import type { RestorePoint } from './record.ts';
import { findCurrentVolume, listUsablePoints, timeOf } from './restore-points.ts';

/** Snapshots that are further apart than this are not of one round, unless one Velero backup took them. */
const roundMs = 15 * 60_000;
/** Covers a tool that calls the API for one volume after the other. A larger skew needs approval. */
const toleratedSkewMs = 5_000;

export interface Sibling {
  readonly claim: string;
  readonly volume: string | null;
  /** `restored`: by a recovery that left this PVC pending. */
  readonly state: 'lost' | 'restored' | 'live';
  /** Whether its volume can be restored from the Recycle Bin, with all its data. It then counts as live. */
  readonly isBinned?: true;
  /** Whether it may hold writes that are newer than `points`. */
  readonly mayBeNewer: boolean;
  /** What it can be restored from, newest first; if `restored`, what it was restored from. */
  readonly points: readonly RestorePoint[];
}

export function toSiblingRequest(
  { input, settings }: Admitted<VolumeRebindInput>,
  pvc: string,
): Admitted<VolumeRebindInput> {
  const { cluster, namespace, approval, dryRun, asOf } = input;
  return { input: { cluster, namespace, pvc, approval, dryRun, ...(asOf !== undefined && { asOf }) }, settings };
}

/** `own`: the usable restore points of this PVC. A sibling that was not read counts as live. */
export function listSiblings(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  own: readonly RestorePoint[],
): Sibling[] {
  const { pvc, force = false } = admitted.input;
  return (facts.cluster.siblings ?? []).flatMap((claim): Sibling | [] => {
    const siblingFacts = facts.siblings?.find((one) => one.claim === claim)?.facts;
    if (siblingFacts === undefined) return { claim, volume: null, state: 'live', mayBeNewer: true, points: [] };
    const volume = findCurrentVolume(siblingFacts);
    const { lineage } = readLiveLineage(siblingFacts);
    const pending = lineage?.pending.find((one) => one.claim === pvc && one.volume === findCurrentVolume(facts));
    const isLostAgain = classifyLoss(siblingFacts.ec2Volume, null).kind === 'lost';
    if (lineage?.restoredFrom && pending !== undefined && !isLostAgain) {
      const isCurrent = own.every((point) => timeOf(point) < Date.parse(lineage.recordedAt));
      if (isCurrent && (pending.isLost || force))
        return { claim, volume, state: 'restored', mayBeNewer: !pending.isLost, points: [lineage.restoredFrom] };
    }
    const request = toSiblingRequest(admitted, claim);
    const narrowed = excludeAbandoned(siblingFacts, request.input, findLineage(request, siblingFacts).abandoned);
    const points = listUsablePoints(request, narrowed);
    if (siblingFacts.cluster.claim?.volumeName === null && points.length === 0) return [];
    if (chooseBinnedVolume(request, narrowed) !== null)
      return { claim, volume, state: 'live', isBinned: true, mayBeNewer: true, points: force ? points : [] };
    if (isLost(request, narrowed)) return { claim, volume, state: 'lost', mayBeNewer: false, points };
    // With `force` the operator may roll this one back next.
    return { claim, volume, state: 'live', mayBeNewer: true, points: force ? points : [] };
  });
}

/** Whether the data of a PVC is known to be unavailable without `force`. */
function isLost(request: Admitted<VolumeRebindInput>, facts: RebindFacts): boolean {
  const { cluster, saved, ec2Volume } = facts;
  if (storageRoute(cluster, saved).kind !== 'ebs') return cluster.volume === null;
  if (cluster.volume !== null) return classifyLoss(ec2Volume, cluster.volume.zone).kind === 'lost';
  return chooseSource(request, facts).kind !== 'volume';
}

function distance(left: RestorePoint, right: RestorePoint): number {
  return left.backup !== null && left.backup === right.backup ? 0 : Math.abs(timeOf(left) - timeOf(right));
}

function findNearest(to: RestorePoint, points: readonly RestorePoint[]): RestorePoint | undefined {
  let nearest: { point: RestorePoint; distance: number } | undefined;
  for (const point of points) {
    const apart = distance(to, point);
    if (apart <= (nearest?.distance ?? roundMs)) nearest = { point, distance: apart };
  }
  return nearest?.point;
}

export interface Round {
  readonly own: RestorePoint;
  /** By PVC name. */
  readonly others: ReadonlyMap<string, RestorePoint>;
  readonly skewMs: number;
}

/**
 * Newest first. In a round each snapshot is the nearest in time to each other one. That relation is symmetric, so the recoveries of all
 * PVCs arrive at the same rounds without communicating.
 */
export function listRounds(own: readonly RestorePoint[], siblings: readonly Sibling[]): Round[] {
  const lists = [own, ...siblings.map(({ points }) => points)];
  return own.slice(0, 200).flatMap((point) => {
    const round = lists.flatMap((points) => findNearest(point, points) ?? []);
    if (round.length < lists.length || round[0] !== point) return [];
    if (!round.every((one) => lists.every((points, index) => findNearest(one, points) === round[index]))) return [];
    const others = new Map(siblings.map(({ claim }, index) => [claim, round[index + 1] as RestorePoint]));
    return {
      own: point,
      others,
      skewMs: Math.max(...round.flatMap((one) => round.map((other) => distance(one, other)))),
    };
  });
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
  const describe = ({ id, time }: RestorePoint) => `${id} (${formatTime(time)})`;
  const gaps = siblings
    .filter(({ mayBeNewer }) => mayBeNewer)
    .map(({ claim, state }) => {
      const match = state === 'live' ? round?.others.get(claim) : undefined;
      const fix =
        asOf !== undefined && state === 'live'
          ? `; to roll it back too${match === undefined ? '' : ` (to ${match.id})`}, start volume-rebind for it with the same asOf, and approve both plans together`
          : match === undefined
            ? ''
            : `; to roll it back too, run volume-rebind for it with force and snapshotId ${match.id}`;
      const message = `PVC ${claim} of the same pod may hold newer data than ${describe(chosen)}, so the two may be inconsistent${fix}`;
      return { key: `newer/${claim}`, message };
    });
  const restored = siblings.filter(({ state }) => state !== 'live');
  if (restored.length === 0) return gaps;
  if (round === undefined) {
    const nearest = restored.map(({ claim, state, points: [newest] }) => {
      if (newest === undefined) return `${claim} has no usable snapshot`;
      const apart = formatAge(Math.round(Math.abs(timeOf(newest) - timeOf(chosen)) / 1000));
      return `${claim} ${state === 'lost' ? 'has' : 'was restored from'} ${describe(newest)}, ${apart} apart`;
    });
    const message = `${describe(chosen)} is not part of a round of snapshots that covers all PVCs of the pod, so their data may be inconsistent: ${nearest.join('; ')}`;
    return [...gaps, { key: 'no-round', message }];
  }
  const members = [...round.others].map(([claim, point]) => `${describe(point)} of ${claim}`).join(', ');
  if (round.skewMs > toleratedSkewMs) {
    const message = `${describe(chosen)} and ${members} were taken ${formatAge(Math.round(round.skewMs / 1000))} apart, so the PVCs of the pod may be inconsistent`;
    gaps.push({ key: 'skew', message });
  }
  if (round !== rounds[0]) {
    const message = `${chosen.id} is not part of the newest round of snapshots: restore the other PVCs of the pod after this one, or pass ${members} as their snapshotId`;
    gaps.push({ key: 'older-round', message });
  }
  return gaps;
}
