/** Finds the PV that outlived a PVC and still holds its data. */

import type { AbandonedData, RestorePoint } from '../../../contracts/restore-points/lineage-record.ts';
import { readLineage, readMemberRemoval } from '../../../contracts/restore-points/lineage-record.ts';
import {
  type Candidate,
  describeRival,
  selectVolumes,
  toVolumeCandidate,
} from '../../../contracts/restore-points/select.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import type { Node, PersistentVolume } from '../../kubernetes/api/objects.ts';
import { hostLabel } from '../../kubernetes/scheduler/pod-topology.ts';
import { isPvDeletionOverdue } from '../../kubernetes/volumes/deleted-volumes.ts';
import { getHandle, getReleaseTime, toPvCandidates, zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import { descendsFrom, type EbsVolumes, isRetained, isSameVolume, type SavedClaim } from './lineage.ts';

/** On a retained PV whose claimRef this recovery has reset: the recovery's id. The PV is Available until its PVC exists. */
export const reservedAnnotation = 'rekindle.io/reserved-by';

export const bindAnyway = 'to use it, run volume-rebind with `volumeId` and `force` afterwards';
const ofOtherPvc = 'it was released by another PVC of the same name';

export interface LiveStorage {
  readonly volumes: ReadonlyMap<string, PersistentVolume>;
  /** By the `namespace/name` in their claimRef. */
  readonly volumesByClaim: ReadonlyMap<string, readonly PersistentVolume[]>;
  readonly volumesByHandle: ReadonlyMap<string, readonly PersistentVolume[]>;
  readonly nodes: readonly Node[];
  readonly ebs: EbsVolumes;
  readonly region: string;
  /** When the backup started. */
  readonly savedAt: string | null;
}

export interface RetainedSearch {
  readonly volume: PersistentVolume | null;
  /** Why an operator must confirm the choice. */
  readonly doubts: readonly string[];
  /** The volumes that such a confirmation passes over. */
  readonly passedOver?: readonly string[];
  /** PVs of this PVC that are not used, each with the reason. */
  readonly rejected: readonly string[];
  /** Those of them that may still hold its data, such as a volume that was encrypted by hand. */
  readonly unconfirmed?: readonly Candidate[];
}

export async function findRetainedVolume(
  claim: string,
  saved: SavedClaim,
  live: LiveStorage,
  {
    abandoned = [],
    point = null,
  }: { readonly abandoned?: readonly AbandonedData[]; readonly point?: RestorePoint | null } = {},
): Promise<RetainedSearch> {
  const named = live.volumes.get(saved.claim.spec.volumeName ?? '');
  const unclaimed = named !== undefined && named.spec.claimRef === undefined ? [named] : [];
  const candidates: (Candidate & { readonly pv: PersistentVolume })[] = [];
  const pvs = [...(live.volumesByClaim.get(claim) ?? []), ...unclaimed].filter((one) => hasOutlivedClaim(one, saved));
  for (const one of toPvCandidates(pvs))
    candidates.push({ ...one, obstacle: await findObstacle(one.pv, saved, live, abandoned) });
  const selection = selectVolumes({ candidates, abandoned }, point ? [point] : []);
  const rejected = selection.rejected.map((one) => `retained PV ${one.point.id} is not used: ${one.reason}`);
  const unconfirmed = selection.rejected.flatMap(({ point: { id, volume, time }, reason }) =>
    reason === ofOtherPvc
      ? {
          ...toVolumeCandidate(volume ?? id, time),
          doubt: `another PVC of the same name released its PV ${id}, which must be deleted first (its reclaim policy is Retain); ${bindAnyway}`,
        }
      : [],
  );
  const volume = selection.chosen?.pv ?? null;
  const rivals = selection.rivals.map(describeRival);
  if (volume === null) return { volume, doubts: rivals, rejected, unconfirmed };
  const ebs = await live.ebs.get(volume);
  const instances = ebs === null || typeof ebs === 'string' ? [] : ebs.attachments.map(({ instanceId }) => instanceId);
  const foreign = instances.filter((id) => !isNodeOf(live, id));
  const doubts = [
    ...rivals,
    ...(ebs === 'unknown' || ebs === 'missing' ? [`EC2 did not confirm that ${getHandle(volume)} still exists`] : []),
    ...foreign.map((id) => `${getHandle(volume)} is attached to ${id}, which is not a node of this cluster`),
  ];
  return { volume, doubts, rejected, unconfirmed, passedOver: selection.rivals.flatMap((one) => one.volume ?? []) };
}

export function isNodeOf({ nodes }: LiveStorage, instanceId: string): boolean {
  return nodes.some(({ spec }) => String(fieldsOf(spec).providerID).endsWith(instanceId));
}

/** Whether the CSI driver fails to delete the PV although its volume is deleted. No wait then frees its name. */
export async function isPvStuck(volume: PersistentVolume, { ebs }: LiveStorage): Promise<boolean> {
  return isPvDeletionOverdue(volume, Date.now()) && (await ebs.get(volume)) === 'missing';
}

/** Why the volume behind a PV no longer exists; null if it does or may. */
export async function findLoss(volume: PersistentVolume, { ebs, nodes, region }: LiveStorage): Promise<string | null> {
  const found = await ebs.get(volume);
  const handle = getHandle(volume);
  if (found === 'missing') return (zoneOfVolume(volume) ?? region).startsWith(region) ? `${handle} was deleted` : null;
  if (found === 'unknown') return null;
  if (found !== null)
    return /^(deleted|deleting|error)$/.test(found.state) ? `${handle} is in state ${found.state}` : null;
  const hosts = (volume.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [] }) => matchExpressions)
    .flatMap(({ key, operator, values = [] }) => (key === hostLabel && operator === 'In' ? values : []));
  const hasNode = nodes.some(({ metadata }) => hosts.includes(metadata.labels?.[hostLabel] ?? metadata.name));
  return hosts.length === 0 || hasNode ? null : `its node ${hosts.join(', ')} no longer exists`;
}

/** An Available PV may be the unused result of an earlier restore, which is older than the backup. */
function hasOutlivedClaim(volume: PersistentVolume, saved: SavedClaim): boolean {
  const { metadata, status } = volume;
  if (!isRetained(volume) || metadata.deletionTimestamp !== undefined) return false;
  if (status?.phase === 'Released') return true;
  const wasUsed = isSameVolume(volume, saved) || metadata.annotations?.[reservedAnnotation] !== undefined;
  return status?.phase === 'Available' && wasUsed;
}

async function findObstacle(
  volume: PersistentVolume,
  saved: SavedClaim,
  live: LiveStorage,
  abandoned: readonly AbandonedData[],
): Promise<string | null> {
  if (readMemberRemoval(volume, volume.spec.claimRef?.uid).length > 0) return 'its database member was replaced';
  const handle = getHandle(volume);
  const { lineage } = readLineage([volume]);
  const isOutdated = abandoned.some(({ until }) => Date.parse(until) > Date.parse(lineage?.recordedAt ?? ''));
  if (volume.status?.phase === 'Available' && isOutdated) return 'a later recovery gave the PVC another volume';
  const isRecorded = Boolean(lineage?.restoredFrom) || lineage?.volume === handle;
  if (!isRecorded && !(await descendsFrom(volume, saved, live.ebs)))
    return (await findLoss(volume, live)) ?? ofOtherPvc;
  const isStale = Date.parse(getReleaseTime(volume)) < Date.parse(live.savedAt ?? '');
  if (isStale && !isSameVolume(volume, saved)) return 'it was released before the backup was taken';
  const loss = await findLoss(volume, live);
  if (loss !== null) return loss;
  const user = live.volumesByHandle.get(handle)?.find((other) => other !== volume && other.status?.phase === 'Bound');
  // Several PVs of one file share are normal.
  const isExclusive = (await live.ebs.get(volume)) !== null;
  return user !== undefined && isExclusive ? `PV ${user.metadata.name} uses ${handle} now` : null;
}
