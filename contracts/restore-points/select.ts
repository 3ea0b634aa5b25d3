/** Chooses the restore points of a pod's PVCs, and says why it passed over each newer one. Pure. */
import { groupBy } from '../../lib/objects.ts';
import { duration, formatTime } from '../../lib/text.ts';
import { backedUpVolume, dataTime, snapshotMaker, unrelatedVolume } from '../backup-tools.ts';
import { isAtOrBefore, isPrintedAs } from './as-of.ts';
import { epoch, isAbandoned, listAbandonedAt, listEntries, timeOf } from './lineage.ts';
import type { AbandonedData, RestorePoint } from './lineage-record.ts';

export interface Candidate extends RestorePoint {
  /** `time` is not that of the data, as for a copied snapshot. */
  readonly isUndated?: boolean;
  /** It is later than `asOf`, but that is the printed time of its backup or round. */
  readonly isNamedByTime?: boolean;
  /** Why it cannot be restored now. */
  readonly obstacle?: string | null | undefined;
  /** Why it may hold another PVC's data. */
  readonly doubt?: string | null | undefined;
  /** Of the usable points, only those of the lowest grade count. Default: 1 with a doubt, else 0. */
  readonly grade?: number;
  /** The time until a pod can read its data. */
  readonly delaySeconds?: number;
}

export interface SelectionPolicy {
  readonly asOf?: string | undefined;
  /** How long newer data is worth waiting for. Default: without limit. */
  readonly patienceSeconds?: number;
}

export interface PvcHistory<Point extends Candidate> {
  readonly candidates: readonly Point[];
  readonly abandoned?: readonly AbandonedData[];
  readonly revived?: readonly AbandonedData[] | undefined;
}

interface EbsSnapshot {
  readonly snapshotId: string;
  readonly volumeId: string | null;
  readonly startedAt: string | null;
  readonly tags: Readonly<Record<string, string>>;
  readonly veleroBackup?: string | null;
}

export function fromEbsSnapshot(snapshot: EbsSnapshot): RestorePoint {
  const { snapshotId, volumeId, startedAt, tags, veleroBackup = tags['velero.io/backup'] ?? null } = snapshot;
  const volume = volumeId === unrelatedVolume ? backedUpVolume(tags) : volumeId;
  // A policy copies the backup's name from the tags of a volume that Velero has restored.
  const isInherited = ['aws-backup', 'data-lifecycle-manager'].includes(snapshotMaker(tags));
  return { id: snapshotId, volume, time: startedAt ?? epoch, backup: isInherited ? null : veleroBackup };
}

export function toEbsCandidate(snapshot: EbsSnapshot): Candidate {
  return { ...fromEbsSnapshot(snapshot), isUndated: dataTime(snapshot) === null };
}

/** Why no volume can be created from the snapshot now, or null. */
export function findEbsObstacle({
  state,
  storageTier,
}: {
  readonly state: string;
  readonly storageTier: string | null;
}): string | null {
  return state !== 'completed' ? `it is ${state}` : storageTier === 'archive' ? 'it is in the archive tier' : null;
}

/** Newest first. Undated points come last, because their data may be of any age. */
export function sortNewestFirst<Point extends Candidate>(points: readonly Point[]): Point[] {
  return points.toSorted(
    (one, other) => Number(one.isUndated ?? false) - Number(other.isUndated ?? false) || timeOf(other) - timeOf(one),
  );
}

function isInTime({ time, isUndated, isNamedByTime = false }: Candidate, asOf: string | undefined): boolean {
  return asOf === undefined || isNamedByTime || (!isUndated && isAtOrBefore(time, asOf));
}

/** The points that are neither after `asOf` nor abandoned, usable or not. */
export function listEligible<Point extends Candidate>(
  history: PvcHistory<Point>,
  { asOf }: SelectionPolicy = {},
): Point[] {
  const givenUp = listAbandonedAt(listEntries(history), asOf);
  return history.candidates.filter((one) => isInTime(one, asOf) && !isAbandoned(one, givenUp));
}

/** Enough to pair hourly snapshots with the daily ones of another PVC, and to name those that are passed over. */
const keptPerVolume = { usable: 50, other: 3 } as const;

/** Bounds a long history. Abandoned, unusable or doubtful points never displace better ones. Newest first. */
export function limitCandidates<Point extends Candidate>(
  history: PvcHistory<Point>,
  policy: SelectionPolicy = {},
  keptIds?: ReadonlySet<string>,
): Point[] {
  const eligible = new Set(listEligible(history, policy));
  const counts = new Map<string, number>();
  return sortNewestFirst(history.candidates).filter((point) => {
    const key = [point.volume, eligible.has(point), point.obstacle, gradeOf(point)].join();
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    return keptIds?.has(point.id) || count < keptPerVolume[eligible.has(point) && !point.obstacle ? 'usable' : 'other'];
  });
}

/** The points after `asOf`, oldest first. */
export function listLater<Point extends Candidate>(points: readonly Point[], asOf: string | undefined): Point[] {
  return sortNewestFirst(points.filter((one) => !one.isUndated && !isInTime(one, asOf))).reverse();
}

function gradeOf({ grade, doubt }: Candidate): number {
  return grade ?? (doubt ? 1 : 0);
}

function overrunOf({ delaySeconds = 0 }: Candidate, { patienceSeconds = Infinity }: SelectionPolicy): number {
  return Math.max(0, delaySeconds - patienceSeconds);
}

/** The points that can be restored, best first: the newest that is ready in time, or else the fastest. */
export function rankRestorePoints<Point extends Candidate>(
  history: PvcHistory<Point>,
  policy: SelectionPolicy = {},
): Point[] {
  const usable = listEligible(history, policy).filter(({ obstacle }) => !obstacle);
  const best = usable.reduce((grade, one) => Math.min(grade, gradeOf(one)), Infinity);
  const fastestFirst = usable
    .filter((one) => gradeOf(one) === best)
    .sort((one, other) => (one.delaySeconds ?? 0) - (other.delaySeconds ?? 0));
  return sortNewestFirst(fastestFirst).sort((one, other) => overrunOf(one, policy) - overrunOf(other, policy));
}

/** Snapshots that are further apart than this are not of one round, unless one Velero backup took them. */
const roundMs = 15 * 60_000;
/** Covers a tool that calls the API for one volume after the other. A larger skew needs approval. */
export const toleratedSkewMs = 5_000;
/** Bounds the search for rounds, which is quadratic. */
const maxRounds = 200;

/** The snapshots of one Velero backup belong together, however far apart they were taken. */
function getDistance(left: RestorePoint, right: RestorePoint): number {
  return left.backup !== null && left.backup === right.backup ? 0 : Math.abs(timeOf(left) - timeOf(right));
}

export function measureSkewMs(points: readonly RestorePoint[]): number {
  const times = points.map(timeOf);
  return times.length === 0 ? 0 : Math.max(...times) - Math.min(...times);
}

function findNearest<Point extends RestorePoint>(to: RestorePoint, points: readonly Point[]): Point | undefined {
  let nearest: { point: Point; distance: number } | undefined;
  for (const point of points) {
    const distance = getDistance(to, point);
    if (distance <= (nearest?.distance ?? roundMs)) nearest = { point, distance };
  }
  return nearest?.point;
}

export interface Round<Point> {
  /** One for each list. */
  readonly points: readonly Point[];
  readonly skewMs: number;
}

/**
 * `lists`: the ranked points of each PVC. In a round each point is the nearest in time to each other one. That relation
 * is symmetric, so separate recoveries of the PVCs arrive at the same rounds. Best first.
 */
export function* listRounds<Point extends RestorePoint>(lists: readonly (readonly Point[])[]): Generator<Round<Point>> {
  const [first = [], ...others] = lists;
  for (const point of first.slice(0, maxRounds)) {
    const points = [point, ...others.flatMap((list) => findNearest(point, list) ?? [])];
    const isMutual = (one: Point) =>
      lists.every((list, at) => one === points[at] || findNearest(one, list) === points[at]);
    if (points.length < lists.length || !points.every(isMutual)) continue;
    yield { points, skewMs: measureSkewMs(points) };
  }
}

/**
 * The snapshots of a round start one after the other. If `asOf` is the printed time of one, it also selects these later ones.
 * `lists`: the usable points of each PVC of a pod.
 */
export function listRestOfRound<Point extends RestorePoint>(
  lists: readonly (readonly Point[])[],
  asOf: string,
): Point[] {
  for (const own of lists) {
    const named = own.find(({ time }) => isPrintedAs(time, asOf));
    if (named === undefined) continue;
    const [round] = listRounds([[named, ...own], ...lists.filter((list) => list !== own && list.length > 0)]);
    if (round?.points[0] === named) return round.points.filter(({ time }) => !isAtOrBefore(time, asOf));
  }
  return [];
}

/** The usable points after `asOf` that their own time would select, oldest first. */
export function listNextPoints<Point extends Candidate>(history: PvcHistory<Point>, asOf: string | undefined): Point[] {
  const entries = listEntries(history);
  return listLater(history.candidates, asOf).filter(
    (one) => !one.obstacle && !isAbandoned(one, listAbandonedAt(entries, one.time)),
  );
}

export interface PassedOver<Point> {
  readonly point: Point;
  /** `unpaired`: the pod's other PVCs have no point of the same time. */
  readonly cause: 'abandoned' | 'unusable' | 'unconfirmed' | 'slower' | 'unpaired';
}

export interface Choice<Point> {
  readonly chosen: Point | null;
  /** The points that are newer than the chosen one and not after `asOf`, newest first. */
  readonly passedOver: readonly PassedOver<Point>[];
}

export interface Selection<Point> {
  /** In the order of the PVCs. */
  readonly choices: readonly Choice<Point>[];
  /** How far apart the chosen points were taken; null if they are not of one round. */
  readonly skewMs: number | null;
}

/** The newest round that covers all PVCs which have a restore point, or else the newest point of each. */
export function selectRestorePoints<Point extends Candidate>(
  pvcs: readonly PvcHistory<Point>[],
  policy: SelectionPolicy = {},
): Selection<Point> {
  const ranked = pvcs.map((pvc) => rankRestorePoints(pvc, policy));
  const restorable = ranked.filter((points) => points.length > 0);
  const [round] = listRounds(restorable);
  const choices = pvcs.map((pvc, index) => {
    const points = ranked[index] ?? [];
    const chosen = round?.points[restorable.indexOf(points)] ?? points[0] ?? null;
    return { chosen, passedOver: listPassedOver(pvc, chosen, policy) };
  });
  return { choices, skewMs: round?.skewMs ?? (restorable.length === 0 ? 0 : null) };
}

export function listPassedOver<Point extends Candidate>(
  history: PvcHistory<Point>,
  chosen: RestorePoint | null,
  policy: SelectionPolicy = {},
): PassedOver<Point>[] {
  const { asOf } = policy;
  const givenUp = listAbandonedAt(listEntries(history), asOf);
  const since = chosen === null ? -1 : timeOf(chosen);
  const newer = history.candidates.filter((one) => !one.isUndated && isInTime(one, asOf) && timeOf(one) > since);
  return sortNewestFirst(newer).map((point) => {
    if (isAbandoned(point, givenUp)) return { point, cause: 'abandoned' };
    if (point.obstacle) return { point, cause: 'unusable' };
    if (gradeOf(point) > 0) return { point, cause: 'unconfirmed' };
    return { point, cause: overrunOf(point, policy) > 0 ? 'slower' : 'unpaired' };
  });
}

const abandonedReason = 'an earlier recovery abandoned its data';

/** For the plan: one sentence for the newest point of each cause. Only abandoned data is passed over without approval. */
export function describePassedOver(passedOver: readonly PassedOver<Candidate>[]): {
  readonly warnings: readonly string[];
  readonly doubts: readonly string[];
} {
  // Any of several unconfirmed volumes may be the right one.
  const groups = groupBy(passedOver, ({ cause, point }) => (cause === 'unconfirmed' ? point.volume : cause));
  const newest = [...groups.values()].flatMap((group) => group.slice(0, 1));
  const describe = ({ point, cause }: PassedOver<Candidate>) => {
    const reasons = {
      abandoned: abandonedReason,
      unusable: point.obstacle,
      unconfirmed: point.doubt ?? 'nothing confirms that it belongs to this PVC',
      slower: `it takes about ${duration(point.delaySeconds ?? 0)} to restore; \`prefer: newest\` waits for it`,
      unpaired: 'another PVC of the same pod has no snapshot of that time',
    };
    return `${point.id} (${formatTime(point.time)}) is newer, but is not used: ${reasons[cause]}`;
  };
  return { warnings: newest.map(describe), doubts: newest.filter(({ cause }) => cause !== 'abandoned').map(describe) };
}

export interface VolumeSelection<Volume> {
  readonly chosen: Volume | null;
  /** Passed over only because the PVC had another volume later. That needs approval: it may be the empty one of a reinstall. */
  readonly rivals: readonly Volume[];
  readonly rejected: readonly { readonly point: Volume; readonly reason: string }[];
}

/**
 * Ranks volumes that outlived their PVC: retained, unbound or in the Recycle Bin. A usable one loses no write, so it comes before any
 * snapshot. Its `time` is the last at which the PVC is known to have had it. `snapshots`: those of the PVC's current lineage.
 */
export function selectVolumes<Volume extends Candidate>(
  { candidates, abandoned = [] }: PvcHistory<Volume>,
  snapshots: readonly RestorePoint[] = [],
): VolumeSelection<Volume> {
  const judged = sortNewestFirst(candidates).map((point) => ({
    point,
    reason: abandoned.some(({ volume }) => volume === point.volume) ? abandonedReason : point.obstacle,
  }));
  const usable = judged.flatMap(({ point, reason }) => (reason ? [] : [point]));
  const isLast = (point: Volume): boolean =>
    !snapshots.some((one) => one.volume && one.volume !== point.volume && timeOf(one) > timeOf(point));
  const chosen = usable.find(isLast) ?? null;
  return {
    chosen,
    rivals: usable.filter(({ volume }) => volume !== chosen?.volume),
    rejected: judged.flatMap(({ point, reason }) => (reason ? { point, reason } : [])),
  };
}

export function toVolumeCandidate(volume: string, time: string | null | undefined, id: string = volume): Candidate {
  return { id, volume, time: time ?? '', isUndated: !time, backup: null };
}

export function describeRival({ id }: Candidate): string {
  return `${/^(vol|snap)-/.test(id) ? id : `PV ${id}`} also holds its data, but is not used, because the PVC had another volume later, which may be the empty one of a reinstall`;
}

/** Data from after `since` that nothing confirms as the PVC's: the newest point of each volume other than the `used` ones. */
export function listUnconfirmed(history: PvcHistory<Candidate>, since: string, used: readonly unknown[]): Candidate[] {
  const later = listEligible(history).filter(
    (one) => one.doubt && !one.isUndated && !used.includes(one.volume) && timeOf(one) > Date.parse(since),
  );
  return [...groupBy(sortNewestFirst(later), ({ volume }) => volume).values()].flatMap((all) => all.slice(0, 1));
}
