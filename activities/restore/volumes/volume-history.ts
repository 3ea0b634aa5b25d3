/** Reads what EC2 and the cluster know of the saved PVCs since the backup: their lineage, and the snapshots of every tool. */

import { unrelatedVolume } from '../../../contracts/backup-tools.ts';
import { claimTags, clustersOf } from '../../../contracts/cluster-tags.ts';
import type { CurrentVolume } from '../../../contracts/restore-points/lineage.ts';
import {
  epoch,
  inferLineage,
  isAbandoned,
  isRestoredByRekindle,
  type KnownLineage,
  type LineageRecords,
  listAncestors,
  resolveLineage,
} from '../../../contracts/restore-points/lineage.ts';
import {
  type AbandonedData,
  type Lineage,
  readLineage,
  readMemberRemoval,
  type SavedRecord,
} from '../../../contracts/restore-points/lineage-record.ts';
import { classifyOwner, listClones, listPossibleClones } from '../../../contracts/restore-points/ownership.ts';
import {
  type Candidate,
  findEbsObstacle,
  limitCandidates,
  toEbsCandidate,
  toVolumeCandidate,
} from '../../../contracts/restore-points/select.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { Ec2Snapshot, Ec2Volume } from '../../aws/ec2/port.ts';
import { getEbsVolumeId, getHandle } from '../../kubernetes/volumes/volume-state.ts';
import type { SavedClaim } from './lineage.ts';
import { bindAnyway, isNodeOf, type LiveStorage } from './retained.ts';

/** A PVC may have hundreds of snapshots. Only those of one batch are in memory with their tags. */
const pvcsPerSearch = 50;

export const useAnyway = 'to use it, run volume-rebind with `snapshotId` and `force` afterwards';

export interface VolumeHistory extends KnownLineage {
  /** The snapshots of the saved volume, and of the other volumes that the PVC had. */
  readonly candidates: readonly Candidate[];
  /** Volumes with the PVC's tags and without a PV, dated by their creation. */
  readonly unbound?: readonly Candidate[];
  /** The snapshot and the volume that the last recovery recorded. EC2 may list neither. */
  readonly recordedIds?: readonly string[];
  /** The volumes that have snapshots from after `asOf`. */
  readonly laterVolumes?: readonly string[];
  /** EC2 did not answer, so newer snapshots may exist. */
  readonly isUnread?: true;
  /** A record that cannot be read, so abandoned data may not be known as such. */
  readonly problem?: string | undefined;
}

/** The cluster that took the backup. */
export interface BackupOrigin {
  /** The target cluster's names in tags. */
  readonly targetNames: readonly string[];
  readonly isTarget: boolean;
  /** Which snapshots still count when there are too many. */
  readonly asOf: string | undefined;
  /** The backup's own snapshots, which always count. */
  readonly savedIds: ReadonlySet<string>;
  readonly savedRecords: ReadonlyMap<SavedClaim, SavedRecord>;
}

type Tags = Readonly<Record<string, string>>;

/** In the order of `claims`. A PVC that was not on EBS has only the record of its PVs. */
export async function readVolumeHistories(
  claims: readonly SavedClaim[],
  live: LiveStorage,
  origin: BackupOrigin,
): Promise<readonly VolumeHistory[]> {
  const histories: VolumeHistory[] = [];
  for (let from = 0; from < claims.length; from += pvcsPerSearch)
    histories.push(...(await readBatch(claims.slice(from, from + pvcsPerSearch), live, origin)));
  return histories;
}

async function readBatch(
  claims: readonly SavedClaim[],
  live: LiveStorage,
  origin: BackupOrigin,
): Promise<VolumeHistory[]> {
  const known = claims.map((saved) => readObjects(saved, live, origin));
  const onEbs = claims.filter(({ volume }) => volume !== undefined && getEbsVolumeId(volume) !== null);
  const list = (pick: (saved: SavedClaim) => string): string[] => [...new Set(onEbs.map(pick))];
  const byPvc = {
    [`tag:${claimTags.namespace}`]: list(({ claim }) => claim.metadata.namespace ?? ''),
    [`tag:${claimTags.name}`]: list(({ claim }) => claim.metadata.name),
  };
  const volumes = onEbs.length === 0 ? [] : await live.ebs.findVolumes(byPvc);
  const taggedVolumes = groupBy(volumes ?? [], ({ tags }) => getTaggedPvc(tags));
  const volumeIds = [
    ...known.flatMap(({ volumeIds }) => volumeIds),
    ...(volumes ?? []).map(({ volumeId }) => volumeId),
  ];
  const snapshots = onEbs.length === 0 ? [] : await live.ebs.findSnapshots(volumeIds, byPvc);
  const ofVolume = groupBy(snapshots ?? [], ({ volumeId }) => volumeId);
  const ofPvc = groupBy(snapshots ?? [], ({ tags }) => getTaggedPvc(tags));

  return claims.map((saved, index): VolumeHistory => {
    const {
      volumeIds: own = [],
      usedIds = [],
      records = { onObjects: [] },
      removals = [],
      record,
      problem,
      boundVolume,
    } = known[index] ?? {};
    if (!onEbs.includes(saved)) return { candidates: [], ...resolveLineage({ ...records, saved: record }), problem };
    const path = `${saved.claim.metadata.namespace}/${saved.claim.metadata.name}`;
    const ofOwn = own.flatMap((id) => ofVolume.get(id) ?? []);
    // An earlier volume of the PVC may be in another cluster, whose other volumes have a history of their own.
    const ofSaved = ofVolume.get(saved.volume ? getEbsVolumeId(saved.volume) : null) ?? ofOwn;
    const names = new Set(ofSaved.flatMap(({ tags }) => clustersOf(tags)));
    const isOfOtherPvc = (id: string): boolean =>
      (live.volumesByHandle.get(id) ?? []).some(
        ({ spec: { claimRef } }) => claimRef && `${claimRef.namespace}/${claimRef.name}` !== path,
      );
    const clones = listClones(taggedVolumes.get(path) ?? [], isOfOtherPvc);
    const isOurs = ({ volumeId, tags }: Ec2Volume | Ec2Snapshot): boolean =>
      !clones.has(volumeId ?? '') && isOfOrigin(clustersOf(tags), names, origin);
    const others = (taggedVolumes.get(path) ?? []).filter(isOurs);
    const ours = (ofPvc.get(path) ?? []).filter(isOurs);
    const all = new Set([
      ...ofOwn,
      ...others.flatMap(({ volumeId }) => ofVolume.get(volumeId) ?? []),
      ...ours,
      ...[...new Set(ours.map(({ volumeId }) => volumeId))].flatMap((id) =>
        id === unrelatedVolume ? [] : (ofVolume.get(id) ?? []),
      ),
    ]);
    const {
      abandoned: resolved,
      unconfirmed,
      unused = [],
    } = resolveLineage({
      ...records,
      tagged: [...others, ...all],
      saved: record,
      boundVolume,
      backedUp: { volume: saved.volume ? getHandle(saved.volume) : null, time: live.savedAt ?? epoch },
    });
    const recorded = [...resolved, ...unused];
    // After a move, the record names a volume that has another cluster's tags.
    for (const snapshot of recorded.flatMap(({ volume }) => ofVolume.get(volume) ?? [])) all.add(snapshot);
    const restored = [...others, ...all].filter(isRestoredByRekindle);
    const certain = new Set([
      ...own,
      ...recorded.map(({ volume }) => volume),
      ...restored.map(({ volumeId }) => volumeId),
    ]);
    for (const id of listPossibleClones([...all], saved.claim.spec.volumeName))
      if (!usedIds.includes(id)) certain.delete(id);
    const found = [...all]
      .filter(({ volumeId, state }) => volumeId !== unrelatedVolume && state !== 'error')
      .map((snapshot) => toCandidate(snapshot, certain.has(snapshot.volumeId)));
    // The fresh snapshot of a replaced volume has the recovery's tag too.
    const unreplaced = restored.filter(({ volumeId }) => !recorded.some(({ volume }) => volume === volumeId));
    const current = findUnrecordedVolume(unreplaced, found, live.volumesByHandle);
    const { certain: inferred = [], presumed = [] } = current ? inferLineage(current, found, recorded) : {};
    const abandoned = [...recorded, ...inferred, ...removals];
    const doubt = `it was taken of another volume while the PVC had ${current?.id}; ${useAnyway}`;
    const candidates = found.map((one) => (isAbandoned(one, presumed) ? { ...one, doubt } : one));
    const isLater = ({ time }: Candidate): boolean => origin.asOf !== undefined && time > origin.asOf;
    const later = candidates.flatMap((one) => (isLater(one) && one.volume) || []);
    return {
      candidates: limitCandidates(
        { candidates: candidates.filter((one) => !isLater(one)), abandoned },
        origin,
        origin.savedIds,
      ),
      unbound: others.filter((one) => isUnbound(one, live)).map(toUnboundCandidate),
      recordedIds: [record?.lineage?.restoredFrom?.id ?? [], record?.lineage?.volume ?? []].flat(),
      laterVolumes: [...new Set(later)],
      ...{ abandoned, unconfirmed, unused, problem },
      ...((volumes === undefined || snapshots === undefined) && { isUnread: true }),
    };
  });
}

/**
 * The last volume that a recovery restored for the PVC. Release 0.2.0 left no record of that. Its source counts only if a
 * PV shows that it was used, because a recovery that was terminated leaves an unused volume behind.
 */
function findUnrecordedVolume(
  restored: readonly (Ec2Volume | Ec2Snapshot)[],
  points: readonly Candidate[],
  pvs: LiveStorage['volumesByHandle'],
): CurrentVolume | undefined {
  const since = (one: Ec2Volume | Ec2Snapshot): string => ('snapshotId' in one ? one.startedAt : one.createdAt) ?? '';
  const firstSeen = [...groupBy(restored, ({ volumeId }) => volumeId ?? '').values()].flatMap((seen) =>
    seen.toSorted((one, other) => since(one).localeCompare(since(other))).slice(0, 1),
  );
  const last = firstSeen.sort((one, other) => since(one).localeCompare(since(other))).at(-1);
  const id = last?.volumeId;
  if (last === undefined || !id) return undefined;
  if ('snapshotId' in last || !pvs.get(id)?.some(({ spec }) => spec.claimRef?.uid))
    return points.some(({ volume }) => volume === id) ? { id, boundAt: null } : undefined;
  return { id, boundAt: last.createdAt, createdAt: last.createdAt, sourceSnapshotId: last.sourceSnapshotId };
}

/** The records on the saved objects, and on the PVs that the PVC has had in its own cluster. */
function readObjects(
  saved: SavedClaim,
  { volumesByClaim, savedAt }: LiveStorage,
  { isTarget, savedRecords }: BackupOrigin,
): {
  readonly volumeIds: readonly string[];
  /** The volumes that the PVC certainly had. A record also names those whose snapshots were only passed over. */
  readonly usedIds: readonly (string | null | undefined)[];
  readonly records: Pick<LineageRecords, 'onObjects' | 'onReserved'>;
  readonly removals: readonly AbandonedData[];
  readonly record: SavedRecord;
  readonly boundVolume: string | undefined;
  readonly problem: string | undefined;
} {
  const { claim, volume } = saved;
  const { namespace, name } = claim.metadata;
  const pvs = isTarget ? (volumesByClaim.get(`${namespace}/${name}`) ?? []) : [];
  const parsed = [...pvs.map((pv) => readLineage([pv])), readLineage([volume, claim])];
  const lineages = parsed.map(({ lineage }) => lineage);
  const restoredPvs = pvs.filter(
    (pv, index) => lineages[index]?.restoredFrom || pv.metadata.name === claim.spec.volumeName,
  );
  const found = savedRecords.get(saved) ?? {};
  const isBeforeBackup = Date.parse(found.endedAt ?? found.lineage?.recordedAt ?? '') < Date.parse(savedAt ?? '');
  const [boundVolume] = pvs.filter(({ status }) => status?.phase === 'Bound').map(getHandle);
  // A later backup of a volume shows that it was not replaced after all. So does its PV, if that recovery left no report.
  const used = [isBeforeBackup && volume && getHandle(volume), !found.isConfirmed && boundVolume];
  const record = found.lineage?.abandoned.some((one) => used.includes(one.volume)) ? {} : found;
  const listRecords = (isReserved: boolean): Lineage[] =>
    lineages
      .filter((_one, index) => (pvs[index]?.status?.phase === 'Available') === isReserved)
      .flatMap((one) => one ?? []);
  const ids = [
    ...[volume ?? [], restoredPvs].flat().map(getEbsVolumeId),
    ...lineages.flatMap(listAncestors),
    ...(isBeforeBackup ? [] : listAncestors(record.lineage)),
  ];
  return {
    volumeIds: [...new Set(ids.filter((id): id is string => /^vol-[0-9a-f]+$/.test(id ?? '')))],
    usedIds: [
      ...[volume ?? [], pvs].flat().map(getHandle),
      ...[...lineages, record.lineage].map((one) => one?.restoredFrom?.volume),
    ],
    records: { onObjects: listRecords(false), onReserved: listRecords(true) },
    removals: pvs.flatMap((pv) => readMemberRemoval(pv, pv.spec.claimRef?.uid)),
    record,
    boundVolume,
    problem: [...parsed, found].find(({ problem }) => problem)?.problem,
  };
}

function isUnbound({ volumeId, state, attachments }: Ec2Volume, live: LiveStorage): boolean {
  const isHere = attachments.every(({ instanceId }) => isNodeOf(live, instanceId));
  return /^(available|in-use)$/.test(state) && isHere && !live.volumesByHandle.has(volumeId);
}

function toUnboundCandidate({ volumeId, createdAt }: Ec2Volume): Candidate {
  return { ...toVolumeCandidate(volumeId, createdAt), doubt: `it has the PVC's tags, but no PV; ${bindAnyway}` };
}

function getTaggedPvc(tags: Tags): string {
  return `${tags[claimTags.namespace]}/${tags[claimTags.name]}`;
}

/** `ownNames`: the cluster names on the snapshots of the saved volume. */
function isOfOrigin(
  clusters: readonly string[],
  ownNames: ReadonlySet<string>,
  { targetNames, isTarget }: BackupOrigin,
): boolean {
  if (classifyOwner(clusters, targetNames) === 'own') return isTarget;
  return classifyOwner(clusters, ownNames) !== 'foreign' || (!isTarget && ownNames.size === 0);
}

function toCandidate(snapshot: Ec2Snapshot, isCertain: boolean): Candidate {
  return {
    ...toEbsCandidate(snapshot),
    obstacle: findEbsObstacle(snapshot),
    doubt: isCertain ? null : `only tags link its volume ${snapshot.volumeId} to the PVC; ${useAnyway}`,
  };
}
