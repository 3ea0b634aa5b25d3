/** The restore points of every source as one list. Pure. */

import { type History, readPvcHistory } from '../../../../contracts/restore-points/history/read-history.ts';
import type { CurrentVolume } from '../../../../contracts/restore-points/history/sources.ts';
import { isAbandoned, timeOf } from '../../../../contracts/restore-points/lineage.ts';
import type { AbandonedData, RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { readLineage, readMemberRemoval } from '../../../../contracts/restore-points/lineage-record.ts';
import { classifyOwner } from '../../../../contracts/restore-points/ownership.ts';
import { fromEbsSnapshot, listEligible, sortNewestFirst } from '../../../../contracts/restore-points/select.ts';
import { formatList } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listClusterTagNames } from '../ebs/other-volumes.ts';
import type { RebindFacts, RebindPlanData, RebindPoint, RebindRequest } from '../model.ts';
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
  return [...snapshots, ...listCopyPoints(request, facts)].map((one) =>
    facts.namedByTime?.includes(one.id) ? { ...one, isNamedByTime: true } : one,
  );
}

/** `points` are only the PVC's own, and `abandoned` includes `presumed`. */
export interface PvcLineage extends History<RebindPoint> {
  /** Also the restore points that may be another cluster's. */
  readonly candidates: readonly RebindPoint[];
}

/** The restore points, and the data that earlier recoveries gave up. */
export function findLineage(request: RebindRequest, facts: RebindFacts): PvcLineage {
  const candidates = listPoints(request, facts);
  const points = candidates.filter(({ isForeign }) => !isForeign);
  const names = listClusterTagNames(request, facts);
  const volumes = (facts.volumes?.candidates ?? []).filter(
    ({ clusters }) => classifyOwner(clusters, names) !== 'foreign',
  );
  const snapshots = points.flatMap((one) => (one.kind === 'ebs-snapshot' ? one.snapshot : []));
  const { claim, volume: pv } = facts.cluster;
  const released = facts.replacedPv ?? (claim === null ? pv : null);
  const releasedId = knownVolumeId(released, [])?.volumeId;
  const savedId = pv === null ? knownVolumeId(null, facts.saved)?.volumeId : undefined;
  const history = readPvcHistory({
    onObjects: [{ ...readLiveLineage(facts), isReserved: pv?.phase === 'Available' }],
    saved: getSavedRecord(facts),
    ...(savedId && { savedPv: { volume: savedId, savedAt: facts.savedAt ?? '' } }),
    tagged: [facts.ec2Volume ?? [], volumes, snapshots].flat(),
    binned: facts.recycleBin?.volumes,
    boundVolume: claim && pv && findCurrentVolume(facts),
    removals: released === null ? [] : readMemberRemoval(released.definition, released.claimUid),
    current: findBoundVolume(facts) ?? undefined,
    ...(releasedId && {
      released: {
        volume: releasedId,
        createdAt: released?.createdAt,
        hasRecord: 'lineage' in readLineage([released?.definition]),
      },
    }),
    listPoints: () => points,
  });
  return { ...history, candidates, abandoned: [...history.abandoned, ...history.presumed] };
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

/** The newest usable restore point before `chosen`, as a field of the plan. */
export function findEarlierPoint(
  request: RebindRequest,
  facts: RebindFacts,
  chosen: RebindPoint | null,
): Pick<RebindPlanData, 'earlierPointAt'> {
  if (!chosen?.time) return {};
  const lineage = findLineage(request, facts);
  const eligible = listEligible({ ...lineage, candidates: lineage.points }, { asOf: chosen.time });
  const [earlier] = sortNewestFirst(eligible.filter((one) => !one.obstacle && timeOf(one) < timeOf(chosen)));
  return earlier?.time ? { earlierPointAt: earlier.time } : {};
}
