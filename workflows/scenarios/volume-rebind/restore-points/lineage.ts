/** Data that a rollback gave up: how it is recognised, and how a recovery adds to the record. Pure. */

import type { Admitted } from '../../../../contracts/recovery/input.ts';
import {
  type CurrentVolume,
  epoch,
  findNewestRecord,
  inferLineage,
  isAbandoned,
  listAbandonedAt,
  recordRestore,
  timeOf,
} from '../../../../contracts/restore-points/lineage.ts';
import {
  type AbandonedData,
  type ParsedLineage,
  parseLineageTags,
  type RestorePoint,
  readLineage,
  readSavedLineage,
} from '../../../../contracts/restore-points/lineage-record.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listClusterTagNames } from '../ebs/other-volumes.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';
import {
  excludeLaterPoints,
  excludePoints,
  findCurrentVolume,
  listOwnEbsSnapshots,
  listPoints,
} from './restore-points.ts';

export interface KnownLineage {
  readonly abandoned: readonly AbandonedData[];
  /** False if only saved definitions record it. They are written before the rollback, which may have been cancelled. */
  readonly isConfirmed: boolean;
  /** The part of `abandoned` that no record confirms. */
  readonly presumed: readonly AbandonedData[];
  readonly problems: readonly string[];
}

export function readLiveLineage({ cluster }: RebindFacts): ParsedLineage {
  return readLineage([cluster.volume?.definition, cluster.claim?.definition]);
}

export function findLineage(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): KnownLineage {
  const [live, saved] = [readLiveLineage(facts), readSavedLineage(facts.saved as readonly never[])];
  const names = listClusterTagNames(admitted, facts);
  const volumes = (facts.volumes?.candidates ?? []).filter(
    ({ clusters }) => clusters.length === 0 || clusters.some((name) => names.includes(name)),
  );
  const tagged = [...(facts.ec2Volume ? [facts.ec2Volume] : []), ...volumes, ...listOwnEbsSnapshots(admitted, facts)];
  const confirmed = [live.lineage?.abandoned ?? [], ...tagged.map(({ tags }) => parseLineageTags(tags))];
  const recorded = findNewestRecord([...confirmed, saved.lineage?.abandoned ?? []]);
  const current = findBoundVolume(facts);
  const { certain = [], presumed = [] } = current ? inferLineage(current, listPoints(admitted, facts), recorded) : {};
  return {
    abandoned: [...recorded, ...certain, ...presumed],
    isConfirmed: confirmed.includes(recorded),
    presumed,
    problems: [live.problem, saved.problem].filter((problem) => problem !== undefined),
  };
}

/** Only a PV shows which volume the PVC has. A saved definition or a snapshot may name one that was replaced since. */
function findBoundVolume(facts: RebindFacts): CurrentVolume | null {
  const id = findCurrentVolume(facts);
  const boundAt = facts.cluster.volume?.createdAt;
  if (id === null || boundAt === undefined) return null;
  const described = facts.recycleBin?.volumes.find(({ volumeId }) => volumeId === id) ?? facts.ec2Volume;
  return { id, boundAt, createdAt: described?.createdAt, sourceSnapshotId: described?.sourceSnapshotId };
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
  if (work.source.kind === 'ebs-volume') {
    const { volumeId } = work.source;
    const isReplaced = current !== null && current !== volumeId && admitted.input.volumeId !== undefined;
    const kept = earlier.filter(({ volume }) => volume !== volumeId);
    return isReplaced ? [...kept, { volume: current, after: epoch, until }] : kept;
  }
  if (chosen === null) return earlier;
  const newer = listPoints(admitted, facts).filter((one) => timeOf(one) > timeOf(chosen) && !isAbandoned(one, earlier));
  const isLost = classifyLoss(facts.ec2Volume, facts.cluster.volume?.zone ?? null).kind === 'lost';
  const volumes = [
    ...newer.map(({ volume }) => volume ?? current ?? 'unknown'),
    // A volume that still exists may be snapshotted again.
    ...(current === null || isLost ? [] : [current]),
    // A later recovery must not undelete a volume that this one has replaced.
    ...(facts.recycleBin?.volumes ?? []).map(({ volumeId }) => volumeId),
  ];
  return recordRestore(earlier, chosen, volumes, until).abandoned;
}
