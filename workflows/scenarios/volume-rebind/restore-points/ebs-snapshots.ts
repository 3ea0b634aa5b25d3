/** A PVC's EBS snapshots as restore points, and how certain it is that they are the PVC's. Pure. */

import type { SnapshotCandidate, SnapshotMatch } from '../../../../activities/aws/ec2/contract.ts';
import { snapshotMaker, snapshotMakers } from '../../../../contracts/backup-tools.ts';
import { completionStepMinutes, estimateCopySeconds } from '../../../../contracts/ebs-timing.ts';
import { isGeneratedName } from '../../../../contracts/pv-rules.ts';
import type { RunSettings } from '../../../../contracts/recovery/input.ts';
import type { PvcIdentity } from '../../../../contracts/restore-points/lineage.ts';
import { explainEarlierPvc } from '../../../../contracts/restore-points/lineage.ts';
import { classifyOwner, listPossibleClones } from '../../../../contracts/restore-points/ownership.ts';
import { fromEbsSnapshot, toEbsCandidate } from '../../../../contracts/restore-points/select.ts';
import { plural } from '../../../../lib/text.ts';
import { refuse } from '../../../engine/scenario.ts';
import { snapshotObstacle } from '../../../shared/volumes/snapshot-volume.ts';
import { isForeign, isOfVolume, listClusterTagNames } from '../ebs/other-volumes.ts';
import type { PointOf, RebindFacts, RebindPoint, RebindRequest, Refusal } from '../model.ts';
import { findCurrentVolume, getPvcIdentity, readLiveLineage, readRecords } from '../storage.ts';

/** A restored volume is usable before its blocks are fetched. */
export const volumeSeconds = 30;
/** AWS guarantees no less even for a paid copy, so a shorter RTO cannot rely on one. */
const leastCopySeconds = completionStepMinutes * 60;
/** The maximum that AWS documents. */
const unarchiveSeconds = 72 * 3_600;

export function fetchSeconds(
  fetch: PointOf<'ebs-snapshot'>['fetch'],
  sizeGiB: number,
  { snapshotCopies }: RunSettings,
): number {
  if (fetch === 'copy')
    return Math.max(leastCopySeconds, estimateCopySeconds(sizeGiB, snapshotCopies?.completionMinutes));
  return fetch === 'unarchive' ? unarchiveSeconds : 0;
}

/** Those in other regions and accounts too. */
export function listEbsPoints(request: RebindRequest, facts: RebindFacts): PointOf<'ebs-snapshot'>[] {
  const { ec2Snapshots, copies = [] } = facts;
  if (ec2Snapshots === null) return [];
  const { vantage, missing } = ec2Snapshots;
  const names = listClusterTagNames(request, facts);
  const identity = getPvcIdentity(facts);
  // Any account can share a snapshot with this one.
  const trusted = [vantage.accountId, ...(request.settings.snapshotCopies?.accounts ?? [])];
  const local = ec2Snapshots.candidates.filter((one) => one.state !== 'missing' && !missing.includes(one.snapshotId));
  const elsewhere = copies
    .flatMap(({ candidates }) => candidates)
    .filter((one) => one.snapshotId === request.input.snapshotId || !isForeign(one, names) || rankMatch(one) >= 2);
  const isLocal = new Set(local);
  // A PV that was recreated for a volume from the Recycle Bin has no record, but EC2 knows the source.
  const sourceId =
    readLiveLineage(facts).lineage?.restoredFrom?.id ?? (identity.volumeId && facts.ec2Volume?.sourceSnapshotId);
  const possibleClones = listPossibleClones(local, identity.pvName);
  const { restoredFrom } = readRecords(facts).record ?? {};
  const current = facts.volumeIdBasis === 'snapshot' ? null : findCurrentVolume(facts);
  for (const id of [current, restoredFrom?.volume ?? null]) possibleClones.delete(id);
  return [...local, ...elsewhere].map((snapshot) => {
    const { snapshotId, ownerAccountId, storageTier, state, sizeGiB } = snapshot;
    const isDistant = ownerAccountId !== vantage.accountId || !isLocal.has(snapshot);
    const fetch = isDistant ? 'copy' : storageTier === 'archive' ? 'unarchive' : undefined;
    const obstacle = snapshotObstacle(fetch === 'unarchive' ? { ...snapshot, storageTier: 'standard' } : snapshot, {
      ...vantage,
      accountId: trusted.includes(ownerAccountId) ? ownerAccountId : vantage.accountId,
    });
    const isLinked = snapshotId === sourceId || identity.ancestors?.includes(snapshot.volumeId ?? '');
    const owner = classifyOwner(snapshot.clusters, names, isLinked);
    const isCertain = owner === 'own' || (owner === 'untagged' && rankMatch(snapshot) >= 2);
    const doubt = possibleClones.has(snapshot.volumeId)
      ? `Velero restored ${snapshot.volumeId}, the volume of ${snapshotId}, perhaps into another namespace; to use it, pass it as snapshotId`
      : explainEarlierClaim(snapshot, identity);
    return {
      ...{ ...toEbsCandidate(snapshot), kind: 'ebs-snapshot', snapshot, fetch, doubt },
      ...{ obstacle: obstacle?.message, code: obstacle?.code, isFailed: state === 'error' },
      grade: isCertain ? Number(doubt !== null) : unconfirmedGrade + 3 - rankMatch(snapshot),
      delaySeconds: volumeSeconds + fetchSeconds(fetch, sizeGiB, request.settings),
      isNamed: snapshotId === request.input.snapshotId,
      isForeign: owner === 'foreign' && !isOfVolume(snapshot),
    };
  });
}

/** From this grade on, only tags match, and none of them names this cluster. */
const unconfirmedGrade = 2;

/** The usable snapshots that belong to the PVC as certainly as this one, and are as easy to restore. */
function listPeers(point: PointOf<'ebs-snapshot'>, points: readonly RebindPoint[]): SnapshotCandidate[] {
  const classOf = ({ grade = 0 }: RebindPoint): number => Math.max(grade, unconfirmedGrade - 1);
  return points.flatMap((one) =>
    one.kind === point.kind && !one.obstacle && one.fetch === point.fetch && classOf(one) === classOf(point)
      ? one.snapshot
      : [],
  );
}

/** A match by tags alone may be a PVC of the same name in another cluster. Null if the best of `points` can be used. */
export function refuseUnclearOwner(best: PointOf<'ebs-snapshot'>, points: readonly RebindPoint[]): Refusal | null {
  const { snapshot, grade = 0, isNamed } = best;
  if (isNamed || grade < unconfirmedGrade) return null;
  const peers = listPeers(best, points);
  if (new Set(peers.map(({ clusters }) => clusters.join('+'))).size > 1) {
    const listed = peers.map(
      ({ snapshotId, clusters }) => `${snapshotId} (${clusters.join(', ') || 'no cluster tag'})`,
    );
    const message = `snapshots from different clusters match equally well: ${listed.join(', ')}`;
    return { ...refuse('snapshot-ambiguous', message), alternatives: peers.map(({ snapshotId }) => ({ snapshotId })) };
  }
  if (snapshot.clusters.length === 0 || rankMatch(snapshot) >= 2) return null;
  const message = `${best.id} belongs to a PVC of the same name in cluster ${snapshot.clusters.join(', ')}`;
  return { ...refuse('snapshot-foreign-cluster', message), alternatives: [{ snapshotId: best.id }] };
}

/** Why the chosen one of `points` is taken to be the PVC's. `doubt` requires approval. */
export function describeOwnership(
  chosen: PointOf<'ebs-snapshot'>,
  points: readonly RebindPoint[],
): { readonly reason: string; readonly warning: string | null; readonly doubt: string | null } {
  const { id, snapshot, grade = 0, doubt = null } = chosen;
  const { matches, clusters, tags } = snapshot;
  const tagged = `${id} is tagged for cluster ${clusters.join(' or ')}`;
  if (chosen.isNamed) {
    const isUnrelated = matches.every((match) => match === 'named');
    const warning = isUnrelated ? `no tag or record confirms that ${id} belongs to this PVC` : doubt;
    return { reason: matchLabels.named, warning, doubt: chosen.isForeign ? tagged : null };
  }
  const count = plural(Math.max(1, listPeers(chosen, points).length), 'completed snapshot');
  const maker = snapshotMaker(tags);
  const how = matches.map((match) => matchLabels[match]).join(', ');
  const untagged = `${id} has no cluster tag and matches only by name; check that it belongs to this cluster`;
  return {
    reason: `newest of ${count}; ${how}${maker === 'unknown' ? '' : `; created by ${snapshotMakers[maker]}`}`,
    warning: grade < unconfirmedGrade ? null : clusters.length === 0 ? untagged : tagged,
    doubt,
  };
}

/** 3: the same volume. 2: a PV with a unique name. 1: a PVC of the same name, in any cluster. */
function rankMatch(candidate: SnapshotCandidate): number {
  const { matches, tags } = candidate;
  const has = (match: SnapshotMatch) => matches.includes(match);
  if (isOfVolume(candidate)) return 3;
  if ((has('created-for-pv') || has('velero-pv')) && Object.values(tags).some(isGeneratedName)) return 2;
  return 1;
}

const matchLabels: Readonly<Record<SnapshotMatch, string>> = {
  named: 'named by the operator',
  'volume-id': 'taken of the lost volume',
  'backed-up-volume': 'taken of the lost volume by AWS Backup',
  'csi-snapshot-handle': 'referenced by a VolumeSnapshot of the PVC',
  'created-for-claim': 'tagged with the PVC',
  'created-for-pv': 'tagged with the PV',
  'velero-pv': 'tagged by Velero with the PV',
};

/** Why a snapshot may belong to an earlier PVC of the same name, or null. Pure. */
export function explainEarlierClaim(snapshot: SnapshotCandidate, life: PvcIdentity): string | null {
  const { matches, startedAt, tags } = snapshot;
  const isSamePv =
    (matches.includes('created-for-pv') || matches.includes('velero-pv')) && isGeneratedName(life.pvName ?? '');
  if (matches.includes('volume-id') || matches.includes('backed-up-volume') || isSamePv) return null;
  const pvName = tags['kubernetes.io/created-for/pv/name'] ?? tags['velero.io/pv'];
  return explainEarlierPvc({ ...fromEbsSnapshot(snapshot), time: startedAt, pvName }, life);
}
