/** Which data belongs to a PVC's current line of history, and which a recovery gave up. Pure. */
import { formatList, formatTime } from '../../lib/text.ts';
import { unrelatedVolume } from '../backup-tools.ts';
import { marks } from '../marks.ts';
import { isAtOrBefore } from './as-of.ts';
import {
  type AbandonedData,
  type Lineage,
  parseLineageTags,
  type RestorePoint,
  type SavedRecord,
} from './lineage-record.ts';

/** Used for an unknown time, so that it sorts as oldest. */
export const epoch = new Date(0).toISOString();

/** Bounds the annotation and the tags. */
export const maxEntries = 50;

export function timeOf({ time }: Pick<RestorePoint, 'time'>): number {
  return Date.parse(time);
}

/** A copy that does not name its volume is judged by its time alone. */
function covers({ volume, after, until }: AbandonedData, point: RestorePoint): boolean {
  if (timeOf(point) <= Date.parse(after)) return false;
  return point.volume === null ? timeOf(point) <= Date.parse(until) : point.volume === volume;
}

export function isAbandoned(point: RestorePoint, abandoned: readonly AbandonedData[]): boolean {
  return abandoned.some((entry) => covers(entry, point)) || isForgotten(point, abandoned);
}

/** A full record has dropped its oldest volumes. Their points are judged by time, like copies that name no volume. */
function isForgotten(point: RestorePoint, abandoned: readonly AbandonedData[]): boolean {
  if (abandoned.length < maxEntries || abandoned.some(({ volume }) => volume === point.volume)) return false;
  return abandoned.some((entry) => entry.after !== epoch && covers(entry, { ...point, volume: null }));
}

/** Data that was abandoned after `asOf` was still the PVC's data at that time. */
export function listAbandonedAt(
  abandoned: readonly AbandonedData[],
  asOf: string | undefined,
): readonly AbandonedData[] {
  return asOf === undefined ? abandoned : abandoned.filter(({ until }) => isAtOrBefore(until, asOf));
}

function getLastChange(record: readonly AbandonedData[]): number {
  return Math.max(0, ...record.map(({ until }) => Date.parse(until)));
}

/** Each recovery carries the earlier record forward, so the newest is the complete one. Of equal ones, the first wins. */
export function findNewestRecord(records: readonly (readonly AbandonedData[])[]): readonly AbandonedData[] {
  return records.reduce(
    (newest, record) => (getLastChange(record) > getLastChange(newest) ? record : newest),
    records[0] ?? [],
  );
}

export interface KnownLineage {
  readonly abandoned: readonly AbandonedData[];
  /** The entries of a recovery that may not have been completed. */
  readonly unconfirmed?: readonly AbandonedData[] | undefined;
}

/** An EBS volume of the PVC, or a snapshot. */
interface Tagged {
  readonly volumeId: string | null;
  readonly createdAt?: string | null;
  readonly startedAt?: string | null;
  readonly tags: Readonly<Record<string, string>>;
}

export interface LineageRecords {
  readonly onObjects: readonly (readonly AbandonedData[])[];
  /** On Available PVs, which an interrupted restore may have reserved and never bound. */
  readonly onReserved?: readonly (readonly AbandonedData[])[];
  readonly tagged?: readonly Tagged[];
  readonly saved?: SavedRecord | undefined;
  /** Volumes that the PVC has, or had when a backup was taken. */
  readonly used?: readonly (string | null | undefined)[];
}

/** A recovery writes tags and saved definitions before it replaces the PV, so a terminated one leaves both behind. */
export function resolveLineage(records: LineageRecords): KnownLineage {
  const { onObjects, onReserved = [], tagged = [], saved = {}, used = [] } = records;
  const inTags = tagged.map(({ tags }) => parseLineageTags(tags));
  const inBucket = saved.lineage?.abandoned ?? [];
  const abandoned = findNewestRecord([...onObjects, ...onReserved, ...inTags, inBucket]);
  const changedAt = getLastChange(abandoned);
  const isSaved = getLastChange(inBucket) === changedAt;
  if (!onObjects.includes(abandoned) && !(isSaved && saved.isConfirmed))
    return { abandoned, unconfirmed: abandoned.filter(({ until }) => Date.parse(until) === changedAt) };

  const taggedAt = inTags.map(getLastChange);
  const isOfNewVolume = isSaved ? Boolean(saved.lineage?.restoredFrom) : taggedAt.includes(changedAt);
  if (!isOfNewVolume) return { abandoned };
  const outdated = tagged.filter((_one, index) => (taggedAt[index] || changedAt) < changedAt);
  return { abandoned: abandonUnused(abandoned, outdated, [...used, saved.lineage?.volume]) };
}

/** The record of a new volume lists all that the PVC has used. Any other with an earlier record is that of an interrupted recovery. */
function abandonUnused(
  record: readonly AbandonedData[],
  outdated: readonly Tagged[],
  used: readonly unknown[],
): readonly AbandonedData[] {
  const changedAt = getLastChange(record);
  const known = new Set([...used, unrelatedVolume, ...record.map(({ volume }) => volume)]);
  const unused = outdated
    .filter(isRestoredByRekindle)
    // A later volume has only copied these tags.
    .filter(({ createdAt, startedAt }) => Date.parse(createdAt ?? startedAt ?? '') < changedAt)
    .flatMap(({ volumeId }) => (volumeId === null || known.has(volumeId) ? [] : volumeId));
  const until = new Date(changedAt).toISOString();
  const added = [...new Set(unused)].map((volume) => ({ volume, after: epoch, until }));
  return record.length + added.length < maxEntries ? [...record, ...added] : record;
}

/** Names the data that is current if that recovery was not completed. Empty unless the record needs approval. */
export function describeUnconfirmed(
  { abandoned, unconfirmed = [] }: KnownLineage,
  points: readonly RestorePoint[],
): string[] {
  if (unconfirmed.length === 0) return [];
  const earlier = abandoned.filter((entry) => !unconfirmed.includes(entry));
  const ids = points
    .filter((one) => isAbandoned(one, unconfirmed) && !isAbandoned(one, earlier))
    .sort((one, other) => timeOf(other) - timeOf(one))
    .map(({ id }) => id);
  // A volume that was replaced before is the least likely to hold the current data.
  const wasReplaced = (volume: string): number => Number(earlier.some((entry) => entry.volume === volume));
  const volumes = unconfirmed.map(({ volume }) => volume).sort((one, other) => wasReplaced(one) - wasReplaced(other));
  const names = formatList([...ids.slice(0, 3), ...volumes], 10);
  return [`only saved definitions or tags record the recovery that abandoned ${names}, so check that it was completed`];
}

/**
 * The record after a restore from `chosen`, which replaces `volumes`. Lost ones count too: the record is the only link to their
 * snapshots, and some of those may not be known yet. A first copy replaces nothing. `until` is ISO 8601.
 */
export function recordRestore(
  earlier: readonly AbandonedData[],
  chosen: RestorePoint,
  volumes: readonly string[],
  until: string,
): Lineage {
  // Abandoned data that the operator names is current again.
  const kept = earlier.filter((entry) => !covers(entry, chosen));
  const revived = new Map(earlier.flatMap((entry) => (covers(entry, chosen) ? [[entry.volume, entry.until]] : [])));
  const source = volumes.length === 0 || chosen.volume === null ? [] : [chosen.volume];
  // The later data of the PVC's earlier volumes is given up too, whether or not the plan has seen a snapshot of it.
  const ancestors = source.length === 0 || chosen.time === epoch ? [] : kept.map(({ volume }) => volume);
  const open = [...new Set([...revived.keys(), ...ancestors, ...volumes, ...source])].filter(
    (volume) => !kept.some((entry) => entry.volume === volume && Date.parse(entry.after) <= timeOf(chosen)),
  );
  // The rest of that data has been abandoned since the earlier recovery. One entry must date this record, though.
  const isDated = open.some((volume) => !revived.has(volume));
  // A re-run of an interrupted recovery gives up nothing new.
  const added = (open.length > 0 ? open : source).map((volume) => ({
    volume,
    after: chosen.time,
    until: (isDated && revived.get(volume)) || until,
  }));
  const { id, volume, time, backup } = chosen;
  const abandoned = [...kept, ...added].slice(-maxEntries);
  return { recordedAt: until, restoredFrom: { id, volume, time, backup }, abandoned, pending: [] };
}

/** The record after the existing volume `used` is bound instead of `others`. Their snapshots up to `after` remain the PVC's past. */
export function recordRebind(
  earlier: readonly AbandonedData[],
  used: string,
  others: readonly (string | null)[],
  times: Omit<AbandonedData, 'volume'>,
): Lineage {
  const added = [...new Set(others)].flatMap((volume) => (volume === null ? [] : { volume, ...times }));
  const abandoned = [...earlier, ...added].filter(({ volume }) => volume !== used).slice(-maxEntries);
  return { recordedAt: times.until, restoredFrom: null, abandoned, pending: [] };
}

/** Whether a volume, or that of a snapshot, was restored for the PVC in its tags. Velero leaves the tags of the original on a copy. */
export function isRestoredByRekindle({ tags }: { readonly tags: Readonly<Record<string, string>> }): boolean {
  return tags[marks.recovery] !== undefined && tags['velero.io/pv'] === undefined;
}

/** The volume that a PVC's PV names. */
export interface CurrentVolume {
  readonly id: string;
  /** A time at which the PVC certainly had this volume, such as the creation of its PV. */
  readonly boundAt: string | null;
  /** What EC2 reports of an existing volume, or of one in the Recycle Bin. */
  readonly createdAt?: string | null | undefined;
  readonly sourceSnapshotId?: string | null | undefined;
}

export interface InferredLineage {
  /** EC2 shows that the current volume was created from an earlier point of this volume. */
  readonly certain: readonly AbandonedData[];
  /** These volumes were snapshotted while the PVC had the current one. An operator must confirm that they are outdated. */
  readonly presumed: readonly AbandonedData[];
}

/** Completes the record for volumes that an earlier release, Velero or an operator has replaced. */
export function inferLineage(
  current: CurrentVolume,
  points: readonly RestorePoint[],
  recorded: readonly AbandonedData[],
): InferredLineage {
  const known = new Set(recorded.map(({ volume }) => volume));
  // A PV that an etcd restore has brought back may name a volume that was replaced since.
  if (known.has(current.id)) return { certain: [], presumed: [] };
  known.add(current.id);
  const source = points.find(({ id }) => id === current.sourceSnapshotId);
  const certain =
    source?.volume && current.createdAt && !known.has(source.volume)
      ? [{ volume: source.volume, after: source.time, until: current.createdAt }]
      : [];
  for (const { volume } of certain) known.add(volume);
  const own = points.filter(({ volume, time }) => volume === current.id && time !== epoch);
  // Kubernetes truncates its times to seconds.
  const since = Math.min(...own.map(timeOf), current.boundAt === null ? Infinity : Date.parse(current.boundAt) + 1000);
  const later = points.flatMap((point) => (point.volume && timeOf(point) > since ? point.volume : []));
  const presumed = [...new Set(later)]
    .filter((volume) => !known.has(volume))
    .map((volume) => ({ volume, after: new Date(since).toISOString(), until: new Date(since).toISOString() }));
  return { certain, presumed };
}

/** The current or last PVC of a name, which may have been used before for other data. */
export interface PvcIdentity {
  /** Null if the PVC was deleted. */
  readonly claimCreatedAt: string | null;
  readonly pvName: string | null;
  readonly volumeId: string | null;
  /** The volumes that it had before, according to its lineage. */
  readonly ancestors?: readonly string[];
}

export function listAncestors(lineage: Pick<Lineage, 'restoredFrom' | 'abandoned'> | undefined): readonly string[] {
  return [lineage?.restoredFrom?.volume ?? [], (lineage?.abandoned ?? []).map(({ volume }) => volume)].flat();
}

/**
 * Why a restore point may belong to an earlier PVC of the same name, or null. PVC names are unique at any time, so a
 * point from this PVC's lifetime belongs to it. `volume` and `pvName` are null if the point does not record them.
 */
export function explainEarlierPvc(
  point: {
    readonly id: string;
    readonly time: string | null;
    readonly volume: string | null;
    readonly pvName?: string | undefined;
  },
  { claimCreatedAt, pvName, volumeId, ancestors = [] }: PvcIdentity,
): string | null {
  const { id, time, volume } = point;
  if (volume !== null && ancestors.includes(volume)) return null;
  if (claimCreatedAt !== null) {
    return time !== null && Date.parse(time) < Date.parse(claimCreatedAt)
      ? `${id} was taken at ${formatTime(time)}, before the PVC was created (${formatTime(claimCreatedAt)}), so it belongs to an earlier PVC of this name`
      : null;
  }
  if (point.pvName !== undefined && pvName !== null)
    return point.pvName === pvName ? null : `${id} is a snapshot of PV ${point.pvName}, but the PVC had ${pvName}`;
  return volume !== null && volumeId !== null && volume !== volumeId
    ? `${id} is a snapshot of volume ${volume}, but the PVC had ${volumeId}`
    : null;
}
