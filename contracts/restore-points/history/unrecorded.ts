/** Infers the replacements that left no record: those by release 0.2.0 or earlier, by Velero, or by hand. */

import { groupBy } from '../../../lib/objects.ts';
import { epoch, isRestoredByRekindle, timeOf } from '../lineage.ts';
import type { AbandonedData, RestorePoint } from '../lineage-record.ts';
import type { Candidate } from '../select.ts';
import type { CurrentVolume, HistorySources, Tagged } from './sources.ts';

export interface InferredLineage {
  /** The volume that the PVC has, or last had. */
  readonly head?: string;
  /** EC2 shows that the current volume was created from an earlier point of this volume. */
  readonly certain: readonly AbandonedData[];
  /** These volumes were snapshotted while the PVC had the current one. An operator must confirm that they are outdated. */
  readonly presumed: readonly AbandonedData[];
}

export function inferReplacements(
  sources: HistorySources,
  points: readonly Candidate[],
  recorded: readonly AbandonedData[],
): InferredLineage {
  // The fresh snapshot of a replaced volume has the recovery's tag too.
  const restored = (sources.tagged ?? []).filter(
    (one) => isRestoredByRekindle(one) && !recorded.some(({ volume }) => volume === one.volumeId),
  );
  const presumed = presumeReleasedPvReplaced(sources, restored, points, recorded);
  const current = presumed.length === 0 ? (sources.current ?? findLastRestored(sources, restored, points)) : undefined;
  return current ? { head: current.id, ...inferFromCurrent(current, points, recorded) } : { certain: [], presumed };
}

/** A later snapshot of a restored volume suggests that it has replaced the PV. */
function presumeReleasedPvReplaced(
  { released }: HistorySources,
  restored: readonly Tagged[],
  points: readonly Candidate[],
  recorded: readonly AbandonedData[],
): AbandonedData[] {
  if (released === undefined || released.hasRecord) return [];
  const { volume, createdAt } = released;
  if (recorded.some((entry) => entry.volume === volume)) return [];
  const ids = new Set(restored.map(({ snapshotId }) => snapshotId));
  const [time] = points
    .filter(
      (one) => ids.has(one.id) && !one.isUndated && one.volume !== volume && timeOf(one) > Date.parse(createdAt ?? ''),
    )
    .map((one) => one.time)
    .sort();
  return time === undefined ? [] : [{ volume, after: time, until: time }];
}

/** Its source counts only if a PV shows that it was used, because a terminated recovery leaves an unused volume behind. */
function findLastRestored(
  { wasBound }: HistorySources,
  restored: readonly Tagged[],
  points: readonly Candidate[],
): CurrentVolume | undefined {
  if (wasBound === undefined) return undefined;
  const since = (one: Tagged): string => one.startedAt ?? one.createdAt ?? '';
  const oldestFirst = restored.toSorted((one, other) => since(one).localeCompare(since(other)));
  const [last] = [...groupBy(oldestFirst, ({ volumeId }) => volumeId).values()].at(-1) ?? [];
  const { volumeId: id, snapshotId, createdAt = null, sourceSnapshotId } = last ?? {};
  if (!id) return undefined;
  if (snapshotId === undefined && wasBound(id)) return { id, boundAt: createdAt, createdAt, sourceSnapshotId };
  return points.some(({ volume }) => volume === id) ? { id, boundAt: null } : undefined;
}

function inferFromCurrent(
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
