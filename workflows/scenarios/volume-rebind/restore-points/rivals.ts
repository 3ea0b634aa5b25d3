/** The last volume of a PVC may be the empty one of a reinstall. These are the earlier ones that could be restored instead. Pure. */

import type { VolumeCandidate } from '../../../../activities/aws/ec2/contract.ts';
import { isGeneratedName } from '../../../../contracts/pv-rules.ts';
import { timeOf } from '../../../../contracts/restore-points/lineage.ts';
import { classifyOwner, isRestoredByVelero } from '../../../../contracts/restore-points/ownership.ts';
import {
  type Candidate,
  describeRival,
  selectVolumes,
  sortNewestFirst,
  toVolumeCandidate,
} from '../../../../contracts/restore-points/select.ts';
import { listTaggedPvNames } from '../ebs/choose-volume.ts';
import { isLinkedToPvc, listClusterTagNames, listOtherVolumes } from '../ebs/other-volumes.ts';
import type { RebindFacts, RebindPlanData, RebindPoint, RebindRequest } from '../model.ts';
import { toBinnedCandidate } from '../recycle-bin/volume.ts';
import { findCurrentVolume, knownVolumeId } from '../storage.ts';
import type { PvcLineage } from './list.ts';

/** An application that has run on a new volume for this long has not lost its data unnoticed. */
const unnoticedMs = 30 * 86_400_000;

export function listRivals(
  request: RebindRequest,
  facts: RebindFacts,
  { points, abandoned }: Pick<PvcLineage, 'points' | 'abandoned'>,
  {
    work: { source },
    chosen,
    now,
  }: { readonly work: RebindPlanData; readonly chosen: RebindPoint | null; readonly now: number },
): readonly Candidate[] {
  const { claim, otherPvs = [] } = facts.cluster;
  const used = source.kind === 'ebs-volume' ? source.volumeId : (chosen?.volume ?? findCurrentVolume(facts));
  const planned = toVolumeCandidate(used ?? 'unknown', new Date(now).toISOString());
  const select = (candidates: readonly Candidate[]): Candidate[] =>
    selectVolumes({ candidates, abandoned }, [planned]).rivals.slice(0, 5);
  if (claim !== null)
    return chosen === null || chosen.isNamed ? [] : select(findSnapshotOfEarlierPv(facts, points, used, now));
  const names = listClusterTagNames(request, facts);
  // An earlier recovery has kept this volume in preference to the older ones.
  const isSettled = facts.cluster.volume === null && knownVolumeId(null, facts.saved)?.volumeId === used;
  // Velero leaves the original's tags on the volume of a namespace copy.
  const isCopy = (one: VolumeCandidate): boolean =>
    isRestoredByVelero(one) && Date.parse(one.createdAt ?? '') > Date.parse(facts.cluster.volume?.createdAt ?? '');
  // A plan that restores a snapshot already names the volumes that exist, and those that were deleted after it.
  const unbound = (chosen === null && !isSettled ? listOtherVolumes(facts, null) : []).filter(
    (one) =>
      classifyOwner(one.clusters, names) !== 'foreign' &&
      !isCopy(one) &&
      !otherPvs.some((pv) => pv.volume === one.volumeId),
  );
  const binned = (facts.recycleBin?.volumes ?? []).filter(
    (one) => isLinkedToPvc(one, facts) && (chosen === null || Date.parse(one.deletedAt) <= timeOf(chosen)),
  );
  const volumes = [
    ...(chosen === null ? otherPvs : []),
    ...unbound.map((one) => toVolumeCandidate(one.volumeId, one.createdAt)),
    ...binned.map(toBinnedCandidate),
  ].filter(({ volume }) => volume !== used);
  const snapshots = (
    isSettled || request.input.volumeId ? [] : findSnapshotOfEarlierPv(facts, points, used, now)
  ).filter((one) => !volumes.some(({ volume }) => volume === one.volume));
  return select([...volumes, ...snapshots]);
}

/** Another generated PV name shows that the `used` volume was provisioned again. */
function findSnapshotOfEarlierPv(
  facts: RebindFacts,
  points: readonly RebindPoint[],
  used: string | null,
  now: number,
): Candidate[] {
  const snapshots = points.flatMap((one) =>
    one.kind === 'ebs-snapshot' && !one.obstacle && !one.isUndated ? one : [],
  );
  const own = snapshots.filter(({ volume }) => volume === used);
  const existing = facts.volumes?.candidates.find(({ volumeId }) => volumeId === used);
  const names = [existing ?? [], own.map(({ snapshot }) => snapshot)].flat().flatMap(listTaggedPvNames);
  if (existing?.sourceSnapshotId || !names.some(isGeneratedName)) return [];
  const earlier = snapshots.filter((point) => {
    const theirs = listTaggedPvNames(point.snapshot);
    return (
      theirs.length > 0 &&
      !theirs.some((name) => names.includes(name)) &&
      own.every((one) => timeOf(one) > timeOf(point))
    );
  });
  const { claim } = facts.cluster;
  const usedSince = claim?.createdAt
    ? [claim.createdAt]
    : own.flatMap(({ backup, time }) => (backup === null ? [] : time));
  const isAccepted = usedSince.some((time) => now - Date.parse(time) > unnoticedMs);
  return isAccepted ? [] : sortNewestFirst(earlier).slice(0, 1);
}

export function adviseOnRival(rival: Candidate): string {
  const { id, volume } = rival;
  const advice = id.startsWith('snap-')
    ? `re-run with force and snapshotId ${id}`
    : volume?.startsWith('vol-')
      ? `re-run with volumeId ${volume}`
      : 'delete the later PV while its reclaim policy is Retain, and re-run';
  return `${describeRival(rival)}; to use it instead, ${advice}`;
}
