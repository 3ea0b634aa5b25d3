/** Reads what EC2 and the cluster know of the saved PVCs since the backup: their lineage, and the snapshots of every tool. */

import { unrelatedVolume } from '../../../contracts/backup-tools.ts';
import { claimTags, clustersOf } from '../../../contracts/cluster-tags.ts';
import { type History, readPvcHistory } from '../../../contracts/restore-points/history/read-history.ts';
import type { HistorySources } from '../../../contracts/restore-points/history/sources.ts';
import {
  epoch,
  isAbandoned,
  isRestoredByRekindle,
  type KnownLineage,
} from '../../../contracts/restore-points/lineage.ts';
import { readLineage, readMemberRemoval, type SavedRecord } from '../../../contracts/restore-points/lineage-record.ts';
import { classifyOwner, listClones, listPossibleClones } from '../../../contracts/restore-points/ownership.ts';
import {
  type Candidate,
  findEbsObstacle,
  limitCandidates,
  listNextPoints,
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
  /** The first usable snapshot after `asOf`. */
  readonly next?: Candidate | undefined;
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
  /** Set if the snapshots of its account or region are out of reach: the copies of them that are not. */
  readonly copies?: ReadonlyMap<SavedClaim, readonly Candidate[]> | undefined;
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

/** What EC2 lists for a batch, by `namespace/name` in the tags or by volume ID. */
interface Listing {
  readonly volumesOfPvc: ReadonlyMap<string, readonly Ec2Volume[]>;
  readonly snapshotsOfPvc: ReadonlyMap<string, readonly Ec2Snapshot[]>;
  readonly snapshotsOfVolume: ReadonlyMap<string | null, readonly Ec2Snapshot[]>;
}

async function readBatch(
  claims: readonly SavedClaim[],
  live: LiveStorage,
  origin: BackupOrigin,
): Promise<VolumeHistory[]> {
  const known = claims.map((saved) => readObjects(saved, live, origin));
  const onEbs = origin.copies
    ? []
    : claims.filter(({ volume }) => volume !== undefined && getEbsVolumeId(volume) !== null);
  const list = (pick: (saved: SavedClaim) => string): string[] => [...new Set(onEbs.map(pick))];
  const byPvc = {
    [`tag:${claimTags.namespace}`]: list(({ claim }) => claim.metadata.namespace ?? ''),
    [`tag:${claimTags.name}`]: list(({ claim }) => claim.metadata.name),
  };
  const volumes = onEbs.length === 0 ? [] : await live.ebs.findVolumes(byPvc);
  const volumeIds = [...known.flatMap((one) => one.volumeIds), ...(volumes ?? []).map(({ volumeId }) => volumeId)];
  const snapshots = onEbs.length === 0 ? [] : await live.ebs.findSnapshots(volumeIds, byPvc);
  const listing: Listing = {
    volumesOfPvc: groupBy(volumes ?? [], ({ tags }) => getTaggedPvc(tags)),
    snapshotsOfPvc: groupBy(snapshots ?? [], ({ tags }) => getTaggedPvc(tags)),
    snapshotsOfVolume: groupBy(snapshots ?? [], ({ volumeId }) => volumeId),
  };
  return known.map((objects): VolumeHistory => {
    const { saved, sources } = objects;
    if (!onEbs.includes(saved))
      return summarize(readPvcHistory({ ...sources, listPoints: () => origin.copies?.get(saved) ?? [] }), origin);
    const { own, ...inEc2 } = findInEc2(objects, listing, live, origin);
    const wasBound = (id: string): boolean =>
      live.volumesByHandle.get(id)?.some(({ spec }) => spec.claimRef?.uid) ?? false;
    return {
      ...summarize(readPvcHistory({ ...sources, ...inEc2, wasBound }), origin),
      unbound: own.filter((one) => isUnbound(one, live)).map(toUnboundCandidate),
      ...((volumes === undefined || snapshots === undefined) && { isUnread: true }),
    };
  });
}

/** The PVC's part of the listing, without that of its copies and of PVCs of the same name in other clusters. */
function findInEc2(
  { saved, volumeIds, usedIds }: KnownObjects,
  { volumesOfPvc, snapshotsOfPvc, snapshotsOfVolume }: Listing,
  live: LiveStorage,
  origin: BackupOrigin,
): Pick<HistorySources, 'tagged' | 'listPoints'> & { readonly own: readonly Ec2Volume[] } {
  const path = `${saved.claim.metadata.namespace}/${saved.claim.metadata.name}`;
  const listSnapshots = (ids: readonly (string | null)[]): Ec2Snapshot[] =>
    [...new Set(ids)].flatMap((id) => (id === unrelatedVolume ? [] : (snapshotsOfVolume.get(id) ?? [])));
  // An earlier volume of the PVC may be in another cluster, whose other volumes have a history of their own.
  const ofSaved = snapshotsOfVolume.get(saved.volume ? getEbsVolumeId(saved.volume) : null) ?? listSnapshots(volumeIds);
  const names = new Set(ofSaved.flatMap(({ tags }) => clustersOf(tags)));
  const isOfOtherPvc = (id: string): boolean =>
    (live.volumesByHandle.get(id) ?? []).some(
      ({ spec: { claimRef } }) => claimRef && `${claimRef.namespace}/${claimRef.name}` !== path,
    );
  const clones = listClones(volumesOfPvc.get(path) ?? [], isOfOtherPvc);
  const isOwn = ({ volumeId, tags }: Ec2Volume | Ec2Snapshot): boolean =>
    !clones.has(volumeId ?? '') && isOfOrigin(clustersOf(tags), names, origin);
  const own = (volumesOfPvc.get(path) ?? []).filter(isOwn);
  const byTags = (snapshotsOfPvc.get(path) ?? []).filter(isOwn);
  const linked = new Set([
    ...listSnapshots([...volumeIds, ...[...own, ...byTags].map(({ volumeId }) => volumeId)]),
    ...byTags,
  ]);
  const tagged = [...own, ...linked];
  const listPoints = (recorded: readonly string[]): Candidate[] => {
    // After a move, the record names a volume that has another cluster's tags.
    const all = [...new Set([...linked, ...listSnapshots(recorded)])];
    const certain = new Set([
      ...volumeIds,
      ...recorded,
      ...tagged.filter(isRestoredByRekindle).map(({ volumeId }) => volumeId),
    ]);
    for (const id of listPossibleClones(all, saved.claim.spec.volumeName))
      if (!usedIds.includes(id)) certain.delete(id);
    return all
      .filter(({ volumeId, state }) => volumeId !== unrelatedVolume && state !== 'error')
      .map((snapshot) => toCandidate(snapshot, certain.has(snapshot.volumeId)));
  };
  return { own, tagged, listPoints };
}

/** Keeps only what the choice needs, because a restore holds the histories of all its PVCs. */
function summarize(history: History<Candidate>, origin: BackupOrigin): VolumeHistory {
  const { points, head, abandoned, revived, presumed, unconfirmed, unused = [], saved, problems } = history;
  const doubt = `it was taken of another volume while the PVC had ${head}; ${useAnyway}`;
  // The start of a backup selects it, and the record needs the true time of its snapshots.
  const isLater = ({ id, time }: Candidate): boolean =>
    origin.asOf !== undefined && time > origin.asOf && !origin.savedIds.has(id);
  const later = points.filter((one) => isLater(one) && !one.doubt && !isAbandoned(one, presumed));
  const candidates = points
    .filter((one) => !isLater(one))
    .map((one) => (isAbandoned(one, presumed) ? { ...one, doubt } : one));
  return {
    candidates: limitCandidates({ candidates, abandoned, revived }, origin, origin.savedIds),
    recordedIds: [saved.lineage?.restoredFrom?.id ?? [], saved.lineage?.volume ?? []].flat(),
    laterVolumes: [...new Set(points.flatMap((one) => (isLater(one) && one.volume) || []))],
    next: listNextPoints({ candidates: later, abandoned, revived }, origin.asOf)[0],
    abandoned,
    revived,
    unconfirmed,
    unused,
    problem: problems[0],
  };
}

/** What is known of a PVC before EC2 is searched. */
interface KnownObjects {
  readonly saved: SavedClaim;
  readonly sources: HistorySources;
  readonly volumeIds: readonly string[];
  /** The volumes that the PVC certainly had. A record also names those whose snapshots were only passed over. */
  readonly usedIds: readonly (string | null)[];
}

/** The records on the saved objects, and on the PVs that the PVC has had in its own cluster. */
function readObjects(
  saved: SavedClaim,
  { volumesByClaim, savedAt }: LiveStorage,
  { isTarget, savedRecords }: BackupOrigin,
): KnownObjects {
  const { claim, volume } = saved;
  const pvs = isTarget ? (volumesByClaim.get(`${claim.metadata.namespace}/${claim.metadata.name}`) ?? []) : [];
  const onPvs = pvs.map((pv) => ({ ...readLineage([pv]), isReserved: pv.status?.phase === 'Available' }));
  const sources: HistorySources = {
    onObjects: [...onPvs, readLineage([volume, claim])],
    saved: savedRecords.get(saved),
    boundVolume: pvs.filter(({ status }) => status?.phase === 'Bound').map(getHandle)[0],
    backedUp: { volume: volume ? getHandle(volume) : null, time: savedAt ?? epoch },
    removals: pvs.flatMap((pv) => readMemberRemoval(pv, pv.spec.claimRef?.uid)),
  };
  const { volumes, origins } = readPvcHistory(sources);
  const restoredPvs = pvs.filter(
    (pv, index) => onPvs[index]?.lineage?.restoredFrom || pv.metadata.name === claim.spec.volumeName,
  );
  const ids = [...[volume ?? [], restoredPvs].flat().map(getEbsVolumeId), ...volumes];
  return {
    saved,
    sources,
    volumeIds: [...new Set(ids.filter((id): id is string => /^vol-[0-9a-f]+$/.test(id ?? '')))],
    usedIds: [...[volume ?? [], pvs].flat().map(getHandle), ...origins.map((one) => one.volume)],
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
