/** The one reading of a PVC's history, for rebinds, restores, evacuations, readiness and `backups` (docs/restore-points.md). Pure. */

import type { KnownLineage } from '../lineage.ts';
import { listAncestors } from '../lineage.ts';
import type { AbandonedData, Lineage, ParsedLineage, RestorePoint, SavedRecord } from '../lineage-record.ts';
import type { Candidate } from '../select.ts';
import { reconcileRecords } from './records.ts';
import type { HistorySources } from './sources.ts';
import { inferReplacements } from './unrecorded.ts';

export interface History<Point extends Candidate> extends KnownLineage {
  readonly points: readonly Point[];
  /** The volume that the PVC has or last had, if the sources show that. */
  readonly head: string | undefined;
  /** The volumes that its records name. Their snapshots may be its restore points. */
  readonly volumes: readonly string[];
  /** What its volumes were restored from, beginning with that of the first PV. */
  readonly origins: readonly RestorePoint[];
  /** Data that seems to have been given up without a record. Passing over it needs approval. */
  readonly presumed: readonly AbandonedData[];
  /** The record of its last recovery: that of the first PV, or else the saved one. */
  readonly record: Lineage | undefined;
  /** The saved record, if it counts. */
  readonly saved: SavedRecord;
  /** Records that cannot be read, so abandoned data may not be known as such. */
  readonly problems: readonly string[];
}

export function readPvcHistory<Point extends Candidate>(sources: HistorySources<Point>): History<Point> {
  const { onObjects, removals = [], listPoints } = sources;
  const saved = isContradicted(sources) ? {} : (sources.saved ?? {});
  const { abandoned: known, unconfirmed, unused = [] } = reconcileRecords({ ...sources, saved });
  const recorded = [...known, ...unused, ...listOutdatedSave(sources, known), ...removals];
  const points = listPoints?.(recorded.map(({ volume }) => volume)) ?? [];
  const { head, certain, presumed } = inferReplacements(sources, points, recorded);
  const records = isSavedBeforeBackup(sources) ? onObjects : [...onObjects, saved];
  return {
    points,
    head,
    volumes: [...new Set(records.flatMap(({ lineage }) => listAncestors(lineage)))],
    origins: [...onObjects, saved].flatMap(({ lineage }) => lineage?.restoredFrom ?? []),
    abandoned: [...recorded, ...certain],
    revived: listRevived([...onObjects.filter(({ isReserved }) => !isReserved), ...(saved.isConfirmed ? [saved] : [])]),
    presumed,
    unconfirmed,
    unused,
    record: [...onObjects, saved].find(({ lineage }) => lineage)?.lineage,
    saved,
    problems: [...onObjects, sources.saved].flatMap((one) => one?.problem ?? []),
  };
}

/** These entries never change, so every confirmed record adds its own. Oldest first. */
function listRevived(records: readonly ParsedLineage[]): AbandonedData[] {
  const entries = records.flatMap(({ lineage }) => lineage?.revived ?? []);
  const distinct = new Map(entries.map((one) => [[one.revivedAt, one.volume, one.after, one.until].join(), one]));
  return [...distinct.keys()].sort().flatMap((key) => distinct.get(key) ?? []);
}

function isSavedBeforeBackup({ saved, backedUp }: HistorySources): boolean {
  return Date.parse(saved?.endedAt ?? saved?.lineage?.recordedAt ?? '') < Date.parse(backedUp?.time ?? '');
}

/** A later backup of a volume shows that it was not replaced after all. So does its PV, if that recovery left no report. */
function isContradicted(sources: HistorySources): boolean {
  const { saved, backedUp, boundVolume } = sources;
  if (saved?.lineage === undefined || backedUp === undefined) return false;
  const used = [isSavedBeforeBackup(sources) && backedUp.volume, !saved.isConfirmed && boundVolume];
  return saved.lineage.abandoned.some(({ volume }) => used.includes(volume));
}

/** The most complete saved definitions may be older than the last restore, which need not have known their volume. */
function listOutdatedSave({ saved, savedPv }: HistorySources, known: readonly AbandonedData[]): AbandonedData[] {
  const { restoredFrom, recordedAt: until = '' } = saved?.lineage ?? {};
  if (!savedPv || !saved?.isConfirmed || !restoredFrom) return [];
  const { volume, savedAt } = savedPv;
  const isOutdated = Date.parse(savedAt) < Date.parse(until) && !known.some((entry) => entry.volume === volume);
  return isOutdated ? [{ volume, after: restoredFrom.time, until }] : [];
}
