/** Data that a rollback gave up: how it is recognised, and how a recovery adds to the record. Pure. */
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { isAtOrBefore } from '../../../shared/restore-points/as-of.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listClusterTagNames } from '../ebs/other-volumes.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';
import { type AbandonedData, type ParsedLineage, parseLineageTags, type RestorePoint, readLineage } from './record.ts';
import {
  epoch,
  excludeLaterPoints,
  excludePoints,
  findCurrentVolume,
  listOwnEbsSnapshots,
  listPoints,
  timeOf,
} from './restore-points.ts';

/** Bounds the annotation. */
const maxEntries = 50;

export interface KnownLineage {
  readonly abandoned: readonly AbandonedData[];
  /** False if only saved definitions record it. They are written before the rollback, which may have been cancelled. */
  readonly isConfirmed: boolean;
  readonly problems: readonly string[];
}

export function readLiveLineage({ cluster }: RebindFacts): ParsedLineage {
  return readLineage([cluster.volume?.definition, cluster.claim?.definition]);
}

/** Each recovery carries the earlier record forward, so the newest record is the complete one. */
export function findLineage(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): KnownLineage {
  const [live, saved] = [readLiveLineage(facts), readLineage(facts.saved as readonly never[])];
  const names = listClusterTagNames(admitted, facts);
  const volumes = (facts.volumes?.candidates ?? []).filter(
    ({ clusters }) => clusters.length === 0 || clusters.some((name) => names.includes(name)),
  );
  const tagged = [...(facts.ec2Volume ? [facts.ec2Volume] : []), ...volumes, ...listOwnEbsSnapshots(admitted, facts)];
  const confirmed = [live.lineage?.abandoned ?? [], ...tagged.map(({ tags }) => parseLineageTags(tags))];
  const lastChange = (record: readonly AbandonedData[]) => Math.max(0, ...record.map(({ until }) => Date.parse(until)));
  const abandoned = [...confirmed, saved.lineage?.abandoned ?? []].reduce((newest, record) =>
    lastChange(record) > lastChange(newest) ? record : newest,
  );
  const problems = [live.problem, saved.problem].filter((problem) => problem !== undefined);
  return { abandoned, isConfirmed: confirmed.includes(abandoned), problems };
}

/** A copy that does not name its volume is judged by its time alone. */
function covers({ volume, after, until }: AbandonedData, point: RestorePoint): boolean {
  if (timeOf(point) <= Date.parse(after)) return false;
  return point.volume === null ? timeOf(point) <= Date.parse(until) : point.volume === volume;
}

export function isAbandoned(point: RestorePoint, abandoned: readonly AbandonedData[]): boolean {
  return abandoned.some((entry) => covers(entry, point));
}

/** Data that was abandoned after `asOf` was still the PVC's data at that time. */
export function listAbandonedAt(
  abandoned: readonly AbandonedData[],
  asOf: string | undefined,
): readonly AbandonedData[] {
  return asOf === undefined ? abandoned : abandoned.filter(({ until }) => isAtOrBefore(until, asOf));
}

/**
 * The facts without abandoned restore points and volumes, except those that the operator named, and without restore
 * points after `asOf`.
 */
export function excludeAbandoned(
  facts: RebindFacts,
  input: VolumeRebindInput,
  abandoned: readonly AbandonedData[],
): RebindFacts {
  const applicable = listAbandonedAt(abandoned, input.asOf);
  const narrowed = excludePoints(excludeLaterPoints(facts, input), input, (point) => isAbandoned(point, applicable));
  if (facts.volumes === undefined) return narrowed;
  const isKept = ({ volumeId }: { readonly volumeId: string }) =>
    volumeId === input.volumeId || !abandoned.some(({ volume }) => volume === volumeId);
  const { volumes, recycleBin } = facts;
  return {
    ...narrowed,
    volumes: { ...volumes, candidates: volumes.candidates.filter(isKept) },
    ...(recycleBin && { recycleBin: { ...recycleBin, volumes: recycleBin.volumes.filter(isKept) } }),
  };
}

/** The record once the plan has run. `chosen` is null if the plan binds an existing volume. */
export function extendAbandoned(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  earlier: readonly AbandonedData[],
  plan: { readonly work: RebindPlanData; readonly chosen: RestorePoint | null; readonly now: number },
): readonly AbandonedData[] {
  const { work, chosen, now } = plan;
  const until = new Date(now).toISOString();
  const current = findCurrentVolume(facts);
  const entries = new Map(earlier.map((entry) => [entry.volume, entry]));
  const abandon = (volume: string, after: string) => {
    entries.delete(volume);
    entries.set(volume, { volume, after, until });
  };
  if (work.source.kind === 'ebs-volume') {
    const { volumeId } = work.source;
    entries.delete(volumeId);
    if (current !== null && current !== volumeId && admitted.input.volumeId !== undefined) abandon(current, epoch);
  } else if (chosen !== null) {
    for (const entry of earlier) if (covers(entry, chosen)) abandon(entry.volume, chosen.time);
    for (const point of listPoints(admitted, facts)) {
      if (timeOf(point) > timeOf(chosen) && !isAbandoned(point, earlier))
        abandon(point.volume ?? current ?? 'unknown', chosen.time);
    }
    // A volume that still exists may be snapshotted again.
    const isLost = classifyLoss(facts.ec2Volume, facts.cluster.volume?.zone ?? null).kind === 'lost';
    if (current !== null && !isLost && !entries.has(current)) abandon(current, chosen.time);
    // A later recovery must not undelete a volume that this one has replaced.
    for (const { volumeId } of facts.recycleBin?.volumes ?? [])
      if (!entries.has(volumeId)) abandon(volumeId, chosen.time);
  }
  return [...entries.values()].slice(-maxEntries);
}
