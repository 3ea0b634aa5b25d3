/** A rollback starts a branch of a PVC's history, and a later recovery may return to an earlier branch. Pure. */
import type { AbandonedData } from './lineage-record.ts';

type Entries = readonly AbandonedData[];

export function isInEffect({ revivedAt }: AbandonedData): boolean {
  return revivedAt === undefined;
}

/** The entries that were in effect just before `time`. */
export function listInEffectBefore(entries: Entries, time: string): AbandonedData[] {
  const isBefore = (other: string | undefined): boolean => Date.parse(other ?? '') < Date.parse(time);
  return entries.filter(({ until, revivedAt }) => isBefore(until) && !isBefore(revivedAt));
}

/** Whether the entries give up at least what was written to that volume after that time. */
export function includesData(entries: Entries, { volume, after }: Pick<AbandonedData, 'volume' | 'after'>): boolean {
  return entries.some((entry) => entry.volume === volume && Date.parse(entry.after) <= Date.parse(after));
}

export function findEarliest(times: readonly string[]): string | undefined {
  return times.toSorted((one, other) => Date.parse(one) - Date.parse(other))[0];
}

/** When the volume last left service. Undefined unless it is abandoned. */
export function findEndOfService(entries: Entries, volume: string): string | undefined {
  const own = entries.filter((entry) => entry.volume === volume);
  if (!own.some(isInEffect)) return undefined;
  const boundAt = Math.max(
    0,
    ...own.flatMap(({ isRebound, revivedAt = '' }) => (isRebound ? Date.parse(revivedAt) : [])),
  );
  return findEarliest(
    own.filter((one) => isInEffect(one) || Date.parse(one.until) > boundAt).map(({ until }) => until),
  );
}

/**
 * Gives the volumes that the PVC had left before `time` the entries that they had then. The caller records `own`, the volume
 * whose data it returns to, and the volumes that were used since.
 */
export function returnToBranch(entries: Entries, own: string | null, time: string, now: string): AbandonedData[] {
  const previous = listInEffectBefore(entries, time).filter(({ volume }) => volume !== own);
  const isPastOfBranch = (entry: AbandonedData): boolean =>
    isInEffect(entry) && previous.some(({ volume }) => volume === entry.volume) && !includesData(previous, entry);
  const updated = entries.map((entry) => (isPastOfBranch(entry) ? { ...entry, revivedAt: now } : entry));
  const remaining = updated.filter(isInEffect);
  const abandonedAgain = previous
    .filter((entry) => !includesData(remaining, entry))
    .map(({ volume, after, until, writtenUntil = until }) => ({ volume, after, until: now, writtenUntil }));
  return [...updated, ...abandonedAgain];
}
