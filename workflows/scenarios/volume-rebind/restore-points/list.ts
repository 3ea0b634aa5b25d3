/** The restore points of every source as one list. Pure. */

import type { CurrentVolume, KnownLineage } from '../../../../contracts/restore-points/lineage.ts';
import {
  inferLineage,
  isAbandoned,
  isRestoredByRekindle,
  resolveLineage,
  timeOf,
} from '../../../../contracts/restore-points/lineage.ts';
import type { AbandonedData, RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { readLineage, readMemberRemoval } from '../../../../contracts/restore-points/lineage-record.ts';
import { classifyOwner } from '../../../../contracts/restore-points/ownership.ts';
import { fromEbsSnapshot } from '../../../../contracts/restore-points/select.ts';
import { formatList } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listClusterTagNames } from '../ebs/other-volumes.ts';
import type { RebindFacts, RebindPoint, RebindRequest } from '../model.ts';
import { findCurrentVolume, getSavedRecord, knownVolumeId, readLiveLineage, storageRoute } from '../storage.ts';
import { listCsiPoints } from './csi-snapshots.ts';
import { listEbsPoints } from './ebs-snapshots.ts';
import { listCopyPoints } from './tool-copies.ts';

/** Usable or not. Those of a PVC of the same name in another cluster are marked `isForeign`. */
function listPoints(request: RebindRequest, facts: RebindFacts): RebindPoint[] {
  const route = storageRoute(facts.cluster, facts.saved);
  const snapshots =
    route.kind === 'csi'
      ? listCsiPoints(request, facts, route)
      : route.kind === 'ebs'
        ? listEbsPoints(request, facts)
        : [];
  return [...snapshots, ...listCopyPoints(request, facts)];
}

export interface PvcLineage extends KnownLineage {
  /** The PVC's own restore points, and those that may be another cluster's. */
  readonly candidates: readonly RebindPoint[];
  /** Only the PVC's own. */
  readonly points: readonly RebindPoint[];
  /** The part of `abandoned` that no record confirms. */
  readonly presumed: readonly AbandonedData[];
  readonly problems: readonly string[];
}

/** The restore points, and the data that earlier recoveries gave up. */
export function findLineage(request: RebindRequest, facts: RebindFacts): PvcLineage {
  const candidates = listPoints(request, facts);
  const points = candidates.filter(({ isForeign }) => !isForeign);
  const [live, saved] = [readLiveLineage(facts), getSavedRecord(facts)];
  const names = listClusterTagNames(request, facts);
  const volumes = (facts.volumes?.candidates ?? []).filter(
    ({ clusters }) => classifyOwner(clusters, names) !== 'foreign',
  );
  const snapshots = points.flatMap((one) => (one.kind === 'ebs-snapshot' ? one.snapshot : []));
  const tagged = [facts.ec2Volume ?? [], volumes, snapshots].flat();
  const onPv = live.lineage ? [live.lineage] : [];
  const {
    abandoned: known,
    unconfirmed,
    unused = [],
  } = resolveLineage({
    ...(facts.cluster.volume?.phase === 'Available' ? { onObjects: [], onReserved: onPv } : { onObjects: onPv }),
    ...{ saved, tagged, binned: facts.recycleBin?.volumes },
    boundVolume: facts.cluster.claim && facts.cluster.volume && findCurrentVolume(facts),
  });
  const pv = facts.replacedPv ?? (facts.cluster.claim === null ? facts.cluster.volume : null);
  const recorded = [
    ...known,
    ...unused,
    ...listOutdatedSave(facts, known),
    ...(pv === null ? [] : readMemberRemoval(pv.definition, pv.claimUid)),
  ];
  const succeeded = presumeReplacement(pv, points, recorded);
  const current = succeeded.length === 0 ? findBoundVolume(facts) : null;
  const { certain = [], presumed = succeeded } = current ? inferLineage(current, points, recorded) : {};
  return {
    ...{ candidates, points, presumed, abandoned: [...recorded, ...certain, ...presumed] },
    ...{ unconfirmed, unused },
    problems: [live.problem, saved.problem].filter((problem) => problem !== undefined),
  };
}

/** The most complete saved definitions may be older than the last restore, which need not have known their volume. */
function listOutdatedSave(
  { cluster, saved, savedAt, savedRecord }: RebindFacts,
  known: readonly AbandonedData[],
): AbandonedData[] {
  const { restoredFrom, recordedAt: until = '' } = savedRecord?.lineage ?? {};
  const volume = cluster.volume === null && savedRecord?.isConfirmed ? knownVolumeId(null, saved)?.volumeId : undefined;
  if (!volume || !restoredFrom || known.some((entry) => entry.volume === volume)) return [];
  return Date.parse(savedAt ?? '') < Date.parse(until) ? [{ volume, after: restoredFrom.time, until }] : [];
}

/** Release 0.2.0 left no record of replacing a PV, but the snapshots of the volume that it restored show that. */
function presumeReplacement(
  pv: RebindFacts['cluster']['volume'],
  points: readonly RebindPoint[],
  recorded: readonly AbandonedData[],
): AbandonedData[] {
  const volume = knownVolumeId(pv, [])?.volumeId;
  const known = recorded.map((entry) => entry.volume);
  if (volume === undefined || known.includes(volume) || readLineage([pv?.definition]).lineage) return [];
  const [time] = points
    .filter((one) => one.kind === 'ebs-snapshot' && !one.isUndated && isRestoredByRekindle(one.snapshot))
    .filter(
      (one) =>
        one.volume !== volume && !known.includes(one.volume ?? '') && timeOf(one) > Date.parse(pv?.createdAt ?? ''),
    )
    .map((one) => one.time)
    .sort();
  return time === undefined ? [] : [{ volume, after: time, until: time }];
}

/** Only a PV shows which volume the PVC has. A saved definition or a snapshot may name one that was replaced since. */
function findBoundVolume(facts: RebindFacts): CurrentVolume | null {
  const id = findCurrentVolume(facts);
  const boundAt = facts.cluster.volume?.createdAt;
  if (id === null || boundAt === undefined) return null;
  const described = facts.recycleBin?.volumes.find(({ volumeId }) => volumeId === id) ?? facts.ec2Volume;
  return { id, boundAt, createdAt: described?.createdAt, sourceSnapshotId: described?.sourceSnapshotId };
}

/** A recovery keeps the PV that it replaces, and that may be the only one left once the PVC is deleted. Null for any other PV. */
export function findReplacedPv(request: RebindRequest, facts: RebindFacts): RebindFacts['cluster']['volume'] {
  const { claim, volume: pv } = facts.cluster;
  const id = findCurrentVolume(facts);
  if (claim !== null || !pv?.createdAt || id === request.input.volumeId) return null;
  // An operator who applies the saved PV again reverts that recovery.
  const isLater = ({ until }: AbandonedData): boolean => Date.parse(until) > Date.parse(pv.createdAt ?? '');
  const { abandoned, unconfirmed = [] } = findLineage(request, facts);
  // It was released after the PV that should have replaced it, so that recovery was not completed.
  const isOutlasted = facts.cluster.otherPvs?.some(({ volume }) => volume === facts.savedRecord?.lineage?.volume);
  const entries = abandoned.filter((entry) => !isOutlasted || !unconfirmed.includes(entry));
  return entries.some((entry) => entry.volume === id && isLater(entry)) ? pv : null;
}

/** The facts without the abandoned volumes, except a named one, and without their snapshots. */
export function excludeAbandoned(
  facts: RebindFacts,
  input: VolumeRebindInput,
  abandoned: readonly AbandonedData[],
): RebindFacts {
  const { volumes, recycleBin, ec2Snapshots } = facts;
  const isKept = ({ volumeId }: { readonly volumeId: string }): boolean =>
    volumeId === input.volumeId || !abandoned.some(({ volume }) => volume === volumeId);
  const candidates = ec2Snapshots?.candidates.filter((one) => !isAbandoned(fromEbsSnapshot(one), abandoned)) ?? [];
  return {
    ...facts,
    ec2Snapshots: ec2Snapshots && { ...ec2Snapshots, candidates },
    ...(volumes && { volumes: { ...volumes, candidates: volumes.candidates.filter(isKept) } }),
    ...(recycleBin && { recycleBin: { ...recycleBin, volumes: recycleBin.volumes.filter(isKept) } }),
  };
}

export function listIds(points: readonly Pick<RestorePoint, 'id'>[]): string {
  return formatList(
    points.map(({ id }) => id),
    3,
  );
}
