/** Which data belongs to a PVC's current line of history, and which a recovery gave up. Pure. */
import { formatList, formatTime } from '../../lib/text.ts';
import { marks } from '../marks.ts';
import { isAtOrBefore } from './as-of.ts';
import {
  findEarliest,
  findEndOfService,
  includesData,
  isInEffect,
  listInEffectBefore,
  returnToBranch,
} from './branches.ts';
import type { AbandonedData, Lineage, RestorePoint } from './lineage-record.ts';

/** Used for an unknown time, so that it sorts as oldest. */
export const epoch = new Date(0).toISOString();

/** Bounds the annotation and the tags. */
export const maxEntries = 50;

export function timeOf({ time }: Pick<RestorePoint, 'time'>): number {
  return Date.parse(time);
}

/** A copy that does not name its volume is judged by its time alone. */
function covers({ volume, after, until, writtenUntil = until }: AbandonedData, point: RestorePoint): boolean {
  if (timeOf(point) <= Date.parse(after)) return false;
  return point.volume === null ? timeOf(point) <= Date.parse(writtenUntil) : point.volume === volume;
}

export function isAbandoned(point: RestorePoint, abandoned: readonly AbandonedData[]): boolean {
  return abandoned.some((entry) => covers(entry, point)) || isForgotten(point, abandoned);
}

/** A full record has dropped its oldest volumes. Their points are judged by time, like copies that name no volume. */
function isForgotten(point: RestorePoint, abandoned: readonly AbandonedData[]): boolean {
  if (abandoned.length < maxEntries || abandoned.some(({ volume }) => volume === point.volume)) return false;
  return abandoned.some((entry) => entry.after !== epoch && covers(entry, { ...point, volume: null }));
}

/** Data that was abandoned after `asOf` was still the PVC's data at that time, and data that was revived after it was not. */
export function listAbandonedAt(
  abandoned: readonly AbandonedData[],
  asOf: string | undefined,
): readonly AbandonedData[] {
  if (asOf === undefined) return abandoned.filter(isInEffect);
  return abandoned.flatMap((entry) => {
    const { revivedAt = null, ...asItWas } = entry;
    if (!isAtOrBefore(entry.until, asOf) || isAtOrBefore(revivedAt, asOf)) return [];
    return revivedAt === null ? entry : asItWas;
  });
}

/** Also the entries that are no longer in effect, which `asOf` and the next record need. */
export function listEntries({ abandoned = [], revived = [] }: Partial<KnownLineage> = {}): readonly AbandonedData[] {
  return [...revived, ...abandoned];
}

export interface KnownLineage {
  readonly abandoned: readonly AbandonedData[];
  readonly revived?: readonly AbandonedData[] | undefined;
  /** The entries of a recovery that may not have been completed. */
  readonly unconfirmed?: readonly AbandonedData[] | undefined;
  /** The volumes that a recovery has restored, although the PVC kept its old one. */
  readonly unused?: readonly AbandonedData[];
}

/** The PVC may have used it after all: before an etcd restore, or after a backup that ran during that recovery. */
export function describeUnusedVolume({ volume, until }: AbandonedData): string {
  return `${volume} is not used: a recovery restored it at ${formatTime(until)}, but the PVC still had its old volume afterwards; if it has newer writes, run volume-rebind with force and volumeId ${volume}`;
}

/** The time up to which a point has every write. If the last recovery was not completed, its volume has only those of its source. */
export function getCertainTime(
  point: Pick<RestorePoint, 'volume' | 'time'>,
  unconfirmed: readonly AbandonedData[],
): string {
  if (point.volume === null || unconfirmed.some(({ volume }) => volume === point.volume)) return point.time;
  return unconfirmed.reduce((time, { after }) => (Date.parse(after) < Date.parse(time) ? after : time), point.time);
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
  const names = formatList([...ids.slice(0, 3), ...new Set(volumes)], 10);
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
  const covering = earlier.filter((entry) => isInEffect(entry) && covers(entry, chosen));
  const revived = new Map(covering.map((entry) => [entry.volume, entry.until]));
  const entries = covering.length === 0 ? earlier : reviveRestorePoint(earlier, chosen, until);
  const kept = entries.filter(isInEffect);
  const source = volumes.length === 0 || chosen.volume === null ? [] : [chosen.volume];
  // The later data of the PVC's earlier volumes is given up too, whether or not the plan has seen a snapshot of it.
  const ancestors = source.length === 0 || chosen.time === epoch ? [] : kept.map(({ volume }) => volume);
  const open = [...new Set([...revived.keys(), ...ancestors, ...volumes, ...source])].filter(
    (volume) => !includesData(kept, { volume, after: chosen.time }),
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
  return toRecord([...entries, ...added], { id, volume, time, backup }, until);
}

function reviveRestorePoint(earlier: readonly AbandonedData[], point: RestorePoint, now: string): AbandonedData[] {
  return returnToBranch(earlier, point.volume, findLastWrite(point, earlier), now).map((entry) =>
    isInEffect(entry) && covers(entry, point) ? { ...entry, revivedAt: now } : entry,
  );
}

/** A policy also snapshots a volume that is out of service. Such a point has the data of the time when it left. */
export function findLastWrite(point: RestorePoint, entries: readonly AbandonedData[]): string {
  const covering = listInEffectBefore(entries, point.time).filter((entry) => covers(entry, point));
  return findEarliest(covering.map(({ until }) => until)) ?? point.time;
}

function toRecord(entries: readonly AbandonedData[], restoredFrom: RestorePoint | null, recordedAt: string): Lineage {
  const abandoned = entries.filter(isInEffect).slice(-maxEntries);
  const revived = entries.filter((entry) => !isInEffect(entry)).slice(-maxEntries);
  return { recordedAt, restoredFrom, abandoned, ...(revived.length > 0 && { revived }), pending: [] };
}

/**
 * The record after the existing volume `used` is bound instead of `others`. Their snapshots up to `after` remain the PVC's past.
 * `createdAt`: that of `used`.
 */
export function recordRebind(
  earlier: readonly AbandonedData[],
  used: string,
  others: readonly (string | null)[],
  {
    after,
    until,
    createdAt,
  }: Pick<AbandonedData, 'after' | 'until'> & { readonly createdAt?: string | null | undefined },
): Lineage {
  const leftAt = findEndOfService(earlier, used);
  const entries = (leftAt === undefined ? earlier : returnToBranch(earlier, used, leftAt, until)).map(
    (entry): AbandonedData =>
      entry.volume === used && isInEffect(entry) ? { ...entry, revivedAt: until, isRebound: true } : entry,
  );
  const added = [...new Set(others)].flatMap((volume) =>
    volume === null || volume === used ? [] : { volume, after, until },
  );
  const between = leftAt === undefined ? [] : abandonSince(entries, createdAt ?? leftAt, until);
  return toRecord([...entries, ...between, ...added], null, until);
}

/**
 * No write to another volume reaches a volume after its creation at `after`. These entries cover no copy without a volume,
 * because those of that time are mostly its own.
 */
function abandonSince(entries: readonly AbandonedData[], after: string, until: string): AbandonedData[] {
  const kept = entries.filter(isInEffect);
  return [...new Set(kept.map(({ volume }) => volume))]
    .filter((volume) => !includesData(kept, { volume, after }))
    .map((volume) => ({ volume, after, until, writtenUntil: after }));
}

/** Whether a volume, or that of a snapshot, was restored for the PVC in its tags. Velero leaves the tags of the original on a copy. */
export function isRestoredByRekindle({ tags }: { readonly tags: Readonly<Record<string, string>> }): boolean {
  return tags[marks.recovery] !== undefined && tags['velero.io/pv'] === undefined;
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
