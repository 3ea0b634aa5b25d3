/**
 * Decides which of a PVC's records count. Each record includes the earlier ones, and the time of its last entries identifies its recovery.
 * Tags, saved definitions and reserved PVs are written before the PVC changes its volume, so an interrupted recovery leaves them behind.
 */

import { unrelatedVolume } from '../../backup-tools.ts';
import type { KnownLineage } from '../lineage.ts';
import { epoch, isRestoredByRekindle, maxEntries, timeOf } from '../lineage.ts';
import type { AbandonedData, Lineage } from '../lineage-record.ts';
import { parseLineageTags } from '../lineage-record.ts';
import type { HistorySources, Tagged } from './sources.ts';

type Entries = readonly AbandonedData[];
type TaggedRecord = Tagged & Pick<Lineage, 'abandoned'>;

export function reconcileRecords(sources: HistorySources): KnownLineage {
  const { onObjects, tagged = [], saved = {}, boundVolume, backedUp } = sources;
  const reserved = onObjects.flatMap(({ lineage, isReserved }) => (isReserved && lineage) || []);
  const inTags = tagged.map((one): TaggedRecord => ({ ...one, abandoned: parseLineageTags(one.tags) }));

  // 1. A PV that was bound, or a report, confirms a recovery and all before it. Later ones are open.
  const confirmed = [
    ...onObjects.flatMap(({ lineage, isReserved }) => (!isReserved && lineage) || []),
    ...(saved.isConfirmed && saved.lineage ? [saved.lineage] : []),
  ];
  const confirmedAt = getLastChange(confirmed.flatMap((one) => one.abandoned));

  // 2. An open recovery did not happen if the PVC still had the old volume afterwards.
  const lastUses = findLastUses(sources, confirmed);
  const isDisproved = (record: Entries): boolean =>
    listOpenEntries(record, confirmedAt).some(({ volume, until }) => (lastUses.get(volume) ?? 0) > Date.parse(until));

  // 3. The newest of the other records counts. If it is open, an operator must confirm it.
  const all = [confirmed, reserved, inTags, saved.lineage ?? []].flat().map((one) => one.abandoned);
  const possible = all.filter((record) => !isDisproved(record));
  const abandoned = findNewestRecord(possible);
  const unconfirmed = listUnconfirmedEntries(abandoned, possible, confirmedAt);

  // 4. A restored volume that the PVC never used holds none of its data.
  const used = new Set([boundVolume, backedUp?.volume, ...[...confirmed, ...abandoned].map(({ volume }) => volume)]);
  const spare = inTags.filter(
    (one) => one.abandoned.length > 0 && isRestoredByRekindle(one) && !used.has(one.volumeId),
  );
  const unused = abandonWhole(spare.filter((one) => isDisproved(one.abandoned)));
  if (unconfirmed.length > 0) return { abandoned, unused, unconfirmed };

  // The record of a new volume lists all that the PVC has used. A later volume has only copied its tags.
  const isLast = (one: Pick<Lineage, 'abandoned'>): boolean => getLastChange(one.abandoned) === confirmedAt;
  const last = confirmed.findLast((one) => isLast(one) && (one.restoredFrom || one === saved.lineage));
  const isOfNewVolume = last ? last.restoredFrom !== null : inTags.some(isLast);
  const earlier = spare.filter((one) => !isLast(one) && Date.parse(one.createdAt ?? one.startedAt ?? '') < confirmedAt);
  const completed = [...abandoned, ...abandonWhole(isOfNewVolume ? earlier : [])];
  return { abandoned: completed.length < maxEntries ? completed : abandoned, unused };
}

/** What the record's own recovery added, unless that is confirmed. */
function listOpenEntries(record: Entries, confirmedAt: number): AbandonedData[] {
  const time = getLastChange(record);
  return time > confirmedAt ? record.filter(({ until }) => Date.parse(until) === time) : [];
}

/** Of two interrupted recoveries, the second need not have known the first. */
function listUnconfirmedEntries(newest: Entries, records: readonly Entries[], confirmedAt: number): AbandonedData[] {
  const others = records
    .flatMap((record) => listOpenEntries(record, confirmedAt))
    .filter((one) => !newest.some(({ until }) => until === one.until));
  return [
    ...listOpenEntries(newest, confirmedAt),
    ...new Map(others.map((one) => [JSON.stringify(one), one])).values(),
  ];
}

function getLastChange(record: readonly AbandonedData[]): number {
  return Math.max(0, ...record.map(({ until }) => Date.parse(until)));
}

/** Each recovery carries the earlier record forward, so the newest is the complete one. Of equal ones, the first wins. */
function findNewestRecord(records: readonly (readonly AbandonedData[])[]): readonly AbandonedData[] {
  return records.reduce(
    (newest, record) => (getLastChange(record) > getLastChange(newest) ? record : newest),
    records[0] ?? [],
  );
}

/** These volumes never held the PVC's data, so each entry is as old as its volume. */
function abandonWhole(restored: readonly TaggedRecord[]): AbandonedData[] {
  const times = new Map(restored.map(({ volumeId, abandoned }) => [volumeId, getLastChange(abandoned)]));
  return [...times].flatMap(([volume, time]) =>
    volume === null || volume === unrelatedVolume ? [] : { volume, after: epoch, until: new Date(time).toISOString() },
  );
}

/**
 * The last time at which the PVC certainly had each volume. A PV counts only for as long as its volume existed, because an etcd
 * restore brings back the PV of a lost one.
 */
function findLastUses(
  { tagged = [], binned = [], boundVolume, backedUp }: HistorySources,
  confirmed: readonly Lineage[],
): ReadonlyMap<unknown, number> {
  const uses = new Map<unknown, number>(backedUp ? [[backedUp.volume, timeOf(backedUp)]] : []);
  const add = (volume: unknown, time: number): unknown => uses.set(volume, Math.max(time, uses.get(volume) ?? 0));
  for (const { volume, abandoned, recordedAt } of confirmed)
    if (!abandoned.some((one) => one.volume === volume)) add(volume, Date.parse(recordedAt));
  for (const { state, startedAt } of tagged.filter(({ volumeId }) => volumeId === boundVolume))
    add(boundVolume, /^(available|in-use)$/.test(state) ? Infinity : Date.parse(startedAt ?? epoch));
  for (const { volumeId, deletedAt } of binned) if (volumeId === boundVolume) add(volumeId, Date.parse(deletedAt));
  return uses;
}
