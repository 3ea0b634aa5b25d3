/** Decides which data one PVC gets. */

import { isAbandoned } from '../../../contracts/restore-points/lineage.ts';
import { type Candidate, fromEbsSnapshot, listUnconfirmed } from '../../../contracts/restore-points/select.ts';
import { formatTime } from '../../../lib/text.ts';
import type { BinnedVolume } from '../../aws/recycle-bin/contract.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { getEbsVolumeId, getHandle, getReleaseTime } from '../../kubernetes/volumes/volume-state.ts';
import type { ClaimData, MismatchedClaim } from '../core/volume-data-contract.ts';
import type { SnapshotChoice } from './choose-snapshots.ts';
import {
  compareWithPoint,
  descendsFrom,
  isFilledByRestore,
  isFromOtherPv,
  isRetained,
  type SavedClaim,
} from './lineage.ts';
import {
  findLoss,
  findRetainedVolume,
  isPvStuck,
  type LiveStorage,
  type RetainedSearch,
  reservedAnnotation,
} from './retained.ts';
import { type BinSearch, findBinnedVolume, type StorageWithBin } from './undelete.ts';

export interface WantedClaim {
  /** `namespace/name` in the cluster. */
  readonly claim: string;
  readonly saved: SavedClaim;
  readonly current: PersistentVolumeClaim | null;
  /** Its namespace gets another name. */
  readonly isCopy: boolean;
  /** It is restored into the cluster and namespace that it was saved from. */
  readonly isInPlace: boolean;
  /** `volumeSource: backup` */
  readonly wantsBackup: boolean;
  /** `replaceVolumes` names it. */
  readonly mayReplace: boolean;
  /** `asOf`: it must get the backup's data, and nothing newer. */
  readonly isPointInTime: boolean;
  /** The operator named the backup. */
  readonly isNamed: boolean;
  /** Which snapshot it gets if it gets one. `saved.snapshotId` is that snapshot's. Absent until they are compared. */
  readonly history?: SnapshotChoice;
}

export interface DataChoice {
  readonly data: ClaimData;
  /** Continues a sentence that begins with the PVC. */
  readonly description: string;
  readonly remedy?: MismatchedClaim['remedy'];
  /** The saved volume, which is restored from the Recycle Bin. */
  readonly binned?: BinnedVolume;
  readonly isLeaving?: true;
  /** The volumes of retained PVs whose newer data is passed over. */
  readonly unusedVolumes?: readonly string[];
  readonly obstacle?: string;
  readonly doubts?: readonly string[];
  readonly warnings?: readonly string[];
}

const noRetained: RetainedSearch = { volume: null, doubts: [], rejected: [] };

/** Null for a PVC that is about to get its data from an earlier restore. */
export async function chooseData(wanted: WantedClaim, live: StorageWithBin): Promise<DataChoice | null> {
  const { current } = wanted;
  const bound = current?.status?.phase === 'Bound' ? live.volumes.get(current.spec.volumeName ?? '') : undefined;
  if (wanted.isPointInTime) return choosePointInTime(wanted, bound, live);
  const kept = current && bound && (await keepBoundVolume(wanted, current, bound, live));
  if (kept) return kept;
  const survivors = await findSurvivors(wanted, live);
  const choice = await chooseSource(wanted, bound, survivors, live);
  if (choice === null) return null;
  return wanted.wantsBackup
    ? warnOfRetainedVolume(choice, wanted.saved, survivors.search)
    : warnOfLaterData(choice, wanted, survivors, live);
}

/** Null if the volume has other data than the backup's. */
export async function keepBoundVolume(
  wanted: WantedClaim,
  current: PersistentVolumeClaim,
  bound: PersistentVolume,
  live: LiveStorage,
): Promise<DataChoice | null> {
  const standing = await judgeBoundVolume(wanted, current, bound, live);
  if (standing === 'other') return null;
  const kept = await keepOrRollBack(wanted, bound, live, standing);
  if (kept.data.source !== 'existing') return kept;
  // A copy or a standby lacks the writes that a newer, unusable snapshot may have.
  const newer = wanted.isInPlace ? [] : (wanted.history?.doubts ?? []);
  const loss = await findLoss(bound, live);
  const notes = [...newer, ...(loss === null ? [] : [`it is Bound, but ${loss}; recover its data with volume-rebind`])];
  return notes.length === 0 ? kept : { ...kept, warnings: [...(kept.warnings ?? []), ...notes] };
}

/** The volumes that may still have the PVC's data. */
export interface Survivors {
  readonly search: RetainedSearch;
  /** The retained PV to use. Null if the operator asked for the backup's data. */
  readonly retained: PersistentVolume | null;
  readonly inBin: BinSearch;
}

export async function findSurvivors(wanted: WantedClaim, live: StorageWithBin): Promise<Survivors> {
  const { claim, saved, history, isInPlace, wantsBackup } = wanted;
  if (!isInPlace) return { search: noRetained, retained: null, inBin: {} };
  const search = await findRetainedVolume(claim, saved, live, history);
  if (wantsBackup) return { search, retained: null, inBin: {} };
  return { search, retained: search.volume, inBin: search.volume === null ? await findBinnedVolume(wanted, live) : {} };
}

export async function chooseSource(
  wanted: WantedClaim,
  bound: PersistentVolume | undefined,
  { retained, inBin }: Pick<Survivors, 'retained' | 'inBin'>,
  live: LiveStorage,
): Promise<DataChoice | null> {
  const { current, saved } = wanted;
  if (inBin.volume) return chooseBinned(wanted, inBin.volume, bound, live);
  if (current === null || (bound === undefined && canBind(current, saved, retained, live)))
    return chooseForUnbound(wanted, retained, live);
  return chooseForMismatch(wanted, current, bound, retained, live);
}

/** With `volumeSource: backup`, a retained PV is passed over on purpose. */
export function warnOfRetainedVolume(
  choice: DataChoice,
  { method }: Pick<SavedClaim, 'method'>,
  { volume, rejected }: RetainedSearch,
): DataChoice {
  if (volume === null) return { ...choice, warnings: rejected, doubts: [] };
  const { name } = volume.metadata;
  return {
    ...choice,
    warnings: [...rejected, `retained PV ${name} has newer data than the backup; it is kept and not used`],
    doubts: [],
    unusedVolumes: [getHandle(volume)],
    ...(method === 'none' && {
      obstacle: `the backup has no data for it; remove \`volumeSource\` to bind retained PV ${name} again`,
    }),
  };
}

/** Names the volumes that are not used, and that may have newer data than the chosen source. */
export function warnOfLaterData(
  choice: DataChoice,
  wanted: WantedClaim,
  { search, inBin }: Pick<Survivors, 'search' | 'inBin'>,
  live: LiveStorage,
): DataChoice {
  const isChosen = wanted.isInPlace && choice.data.source !== 'other';
  const later = isChosen || choice.data.source === 'snapshot' ? listLaterData(wanted, choice, search, live) : [];
  const unused = later.map(({ id, doubt }) => `${id} may hold newer data, but is not used: ${doubt}`);
  const unusedVolumes = later.flatMap(({ volume }) => volume ?? []).concat((isChosen && search.passedOver) || []);
  return {
    ...choice,
    warnings: [...unused, ...(inBin.volume ? [] : search.rejected), ...(inBin.warnings ?? [])],
    doubts: [...(isChosen ? search.doubts : []), ...(wanted.isNamed ? [] : unused), ...(inBin.doubts ?? [])],
    ...(unusedVolumes.length > 0 && { unusedVolumes }),
    ...(inBin.isLeaving && { isLeaving: true }),
    ...(inBin.obstacle !== undefined && { obstacle: inBin.obstacle }),
  };
}

/** The volumes that the PVC may have had after the one whose data it gets. */
function listLaterData(
  { history, isInPlace }: WantedClaim,
  { data, binned }: DataChoice,
  { volume: pv, unconfirmed = [] }: RetainedSearch,
  { savedAt }: LiveStorage,
): readonly Candidate[] {
  const { unbound = [], doubtful = [], abandoned = [], point } = history ?? {};
  const isIntact = data.source === 'retained';
  // Newer snapshots are named already, but a policy may still take the newest ones of a volume that is no longer used.
  const isIdle = isIntact || unbound.some(({ volume }) => volume === point?.volume);
  const candidates = [...unconfirmed, ...(isInPlace ? unbound : []), ...(isIdle ? doubtful : [])];
  const since = (isIntact && (binned?.deletedAt ?? (pv && getReleaseTime(pv)))) || savedAt || '';
  const known = [isIntact ? data.handle : point?.volume, ...abandoned.map(({ volume }) => volume)];
  return listUnconfirmed({ candidates }, since, known).slice(0, 3);
}

/** Never keeps or rebinds a volume: even one that was created from the same snapshot has been written to since. */
async function choosePointInTime(
  wanted: WantedClaim,
  bound: PersistentVolume | undefined,
  live: LiveStorage,
): Promise<DataChoice> {
  const { saved, current, mayReplace } = wanted;
  const leaveOut = 'Leave the PVC out with `selector` or `resources`';
  const noData = `the backup has no data for it, and its volume is newer than \`asOf\`. ${leaveOut}`;
  if (
    current === null ||
    (bound === undefined && saved.method === 'native-snapshot' && canBind(current, saved, null, live))
  ) {
    const choice = await chooseForUnbound(wanted, null, live);
    return choice.data.source === 'saved-volume' ? { ...choice, obstacle: noData } : choice;
  }
  if (saved.snapshotId !== undefined && mayReplace)
    return replace(await reserveSnapshot(wanted, saved.snapshotId, live), current, bound);
  const obstacle =
    saved.method === 'none'
      ? noData
      : saved.snapshotId === undefined
        ? 'it exists, and only an EBS snapshot can replace its data in place. Use volume-rebind with `asOf`, or restore a copy with `namespaceMapping`'
        : `\`asOf\` restores all selected PVCs together, but \`replaceVolumes\` does not name it. Remove \`replaceVolumes\`. ${leaveOut} to keep its data`;
  return { data: { source: 'other' }, description: 'keeps its current data', obstacle };
}

/** Reuses a retained PV of the volume, such as one from an interrupted restore. */
function chooseBinned(
  wanted: WantedClaim,
  binned: BinnedVolume,
  bound: PersistentVolume | undefined,
  live: LiveStorage,
): DataChoice {
  const { claim, current, mayReplace } = wanted;
  const { volumeId: handle, deletedAt, expiresAt } = binned;
  const own = live.volumesByClaim
    .get(claim)
    ?.find((one) => getHandle(one) === handle && !one.metadata.deletionTimestamp);
  const volumeName = own?.metadata.name ?? findFreeName(wanted, live);
  const offer: DataChoice = {
    data: { source: 'retained', volumeName, handle },
    description: `gets its volume ${handle} back from the Recycle Bin, with every write until its deletion at ${formatTime(deletedAt)}`,
    binned,
  };
  if (current === null || (bound === undefined && (current.spec.volumeName || volumeName) === volumeName)) return offer;
  if (mayReplace) return { ...replace(offer, current, bound), binned };
  const state = bound === undefined ? 'will not bind to the saved volume' : `is bound to ${getHandle(bound)}`;
  return {
    data: { source: 'other' },
    description: `${state}; its data is in ${handle}, which the Recycle Bin keeps until ${formatTime(expiresAt)}`,
    remedy: 'replace',
  };
}

/**
 * In its own namespace, a PVC keeps a related volume even if that was restored from older data, because it has the
 * application's writes since. Anywhere else, or for a named backup, the volume must have the backup's data.
 */
async function judgeBoundVolume(
  { saved, history, isInPlace, isNamed }: WantedClaim,
  claim: PersistentVolumeClaim,
  volume: PersistentVolume,
  { ebs }: LiveStorage,
): Promise<'holds' | 'older' | 'other'> {
  const { point = null, abandoned = [] } = history ?? {};
  if (!isInPlace && point !== null && abandoned.length > 0 && !isAbandoned(point, abandoned)) {
    // The original was rolled back after this copy was restored, or after a move had brought this volume's writes to it.
    if (abandoned.some((entry) => entry.volume === getHandle(volume))) return 'other';
    const [source] = await ebs.listSources(volume);
    if (source?.snapshot && isAbandoned(fromEbsSnapshot(source.snapshot), abandoned)) return 'other';
  }
  const found = point === null ? 'holds' : await compareWithPoint(claim, volume, point, ebs);
  const isRelated = async () =>
    (await descendsFrom(volume, saved, ebs)) || isFilledByRestore(claim, volume, saved, ebs);
  if (found === 'holds')
    return (point !== null && getEbsVolumeId(volume) !== null) || (await isRelated()) ? 'holds' : 'other';
  if (isNamed && !abandoned.some((one) => one.volume === point?.volume) && (await isFromOtherPv(volume, saved, ebs)))
    return 'other';
  if (!isInPlace || (found === 'older' && isNamed) || !(await isRelated())) return 'other';
  return found === 'older' ? 'older' : 'holds';
}

/** A rollback needs both options, so that repeating a command never discards what was written after its first run. */
async function keepOrRollBack(
  wanted: WantedClaim,
  volume: PersistentVolume,
  live: LiveStorage,
  standing: 'holds' | 'older',
): Promise<DataChoice> {
  const { saved, current, wantsBackup, mayReplace } = wanted;
  const handle = getHandle(volume);
  const kept: DataChoice = {
    data: { source: 'existing', handle },
    description: `keeps its volume ${handle}, which is the saved volume or was restored from it`,
  };
  const advice = 'to roll it back to the backup, set `volumeSource: backup` and name it in `replaceVolumes`';
  const older = `${handle} was restored from data that is older than the backup; ${advice}`;
  if (!wantsBackup && !mayReplace) return standing === 'holds' ? kept : { ...kept, warnings: [older] };
  if (!wantsBackup || !mayReplace) {
    return { ...kept, warnings: [`\`${mayReplace ? 'replaceVolumes' : 'volumeSource'}\` has no effect; ${advice}`] };
  }
  if (saved.snapshotId === undefined) return { ...kept, obstacle: describeNoSnapshot(saved) };
  if ((await live.ebs.getSourceSnapshot(volume)) === saved.snapshotId) {
    const again = 'to roll it back again, use volume-rebind with `snapshotId` and `force`';
    return { ...kept, warnings: [`it is not replaced: ${handle} was created from ${saved.snapshotId}; ${again}`] };
  }
  return replace(await reserveSnapshot(wanted, saved.snapshotId, live), current, volume);
}

/** Whether a PVC without a volume will bind to the PV that the restore provides. */
function canBind(
  { spec: { volumeName } }: PersistentVolumeClaim,
  saved: SavedClaim,
  retained: PersistentVolume | null,
  { volumes }: LiveStorage,
): boolean {
  if (retained !== null) return !volumeName || volumeName === retained.metadata.name;
  const savedName = saved.claim.spec.volumeName ?? '';
  const isRestorable = saved.method === 'native-snapshot' || isKeptByPolicy(saved);
  return isRestorable && (!volumeName || (volumeName === savedName && !volumes.has(savedName)));
}

function isKeptByPolicy({ method, volume }: SavedClaim): boolean {
  return method === 'none' && volume !== undefined && volume.spec.persistentVolumeReclaimPolicy !== 'Delete';
}

async function chooseForUnbound(
  wanted: WantedClaim,
  retained: PersistentVolume | null,
  live: LiveStorage,
): Promise<DataChoice> {
  if (retained !== null) return reserveRetained(retained);
  const { saved, isCopy } = wanted;
  const { snapshotId, volume, method } = saved;
  const occupant = live.volumes.get(saved.claim.spec.volumeName ?? '');
  if (snapshotId !== undefined) {
    if (occupant !== undefined && !isCopy && (isStaying(occupant) || (await isPvStuck(occupant, live))))
      return reserveSnapshot(wanted, snapshotId, live);
    return { data: { source: 'snapshot', snapshotId }, description: `gets a new volume from snapshot ${snapshotId}` };
  }
  if (method !== 'none') {
    const origin = method === 'file-system' ? 'file-system backup' : 'snapshot';
    return { data: { source: 'copy' }, description: `gets a new volume that Velero fills from its ${origin}` };
  }
  if (volume === undefined || !isKeptByPolicy(saved))
    return { data: { source: 'empty' }, description: 'gets a new, empty volume' };
  const handle = getHandle(volume);
  const reason = occupant === undefined ? await findLoss(volume, live) : describeOccupant(occupant, wanted);
  const advice = 'Restore a backup that has its data, or leave the PVC out with `resources` or `selector`';
  return {
    data: { source: 'saved-volume', handle },
    description: `is bound to its saved volume ${handle} again; the backup has no copy of the data`,
    ...(reason !== null && { obstacle: `the backup has no data for it, and ${reason}. ${advice}` }),
  };
}

/** A Released PV with the policy Delete frees its name by itself, and a Failed one needs an operator. */
function isStaying(volume: PersistentVolume): boolean {
  const { phase = '' } = volume.status ?? {};
  if (volume.metadata.deletionTimestamp !== undefined) return false;
  return phase === 'Released' ? isRetained(volume) : phase === 'Bound' || phase === 'Available';
}

function describeOccupant({ metadata, spec, status }: PersistentVolume, { claim, isInPlace }: WantedClaim): string {
  const owner = spec.claimRef === undefined ? claim : `${spec.claimRef.namespace}/${spec.claimRef.name}`;
  if (owner !== claim) return `PV ${metadata.name} belongs to PVC ${owner}`;
  const why = isInPlace ? 'cannot be bound again' : 'can be bound again only by an in-place restore';
  return `PV ${metadata.name} (${status?.phase}) ${why}`;
}

async function chooseForMismatch(
  wanted: WantedClaim,
  current: PersistentVolumeClaim,
  bound: PersistentVolume | undefined,
  retained: PersistentVolume | null,
  live: LiveStorage,
): Promise<DataChoice | null> {
  const { saved, mayReplace } = wanted;
  const isFilling = bound === undefined && retained === null && !current.spec.volumeName;
  if (isFilling && (await isFilledByRestore(current, undefined, saved, live.ebs))) return null;
  const { snapshotId, method } = saved;
  const offer =
    retained !== null
      ? reserveRetained(retained)
      : snapshotId === undefined
        ? null
        : await reserveSnapshot(wanted, snapshotId, live);
  if (mayReplace && offer !== null) return replace(offer, current, bound);
  const savedHandle = saved.volume === undefined ? saved.claim.spec.volumeName : getHandle(saved.volume);
  const state =
    bound === undefined
      ? `is ${current.status?.phase ?? 'Pending'} and will not bind to the saved data`
      : `is bound to ${getHandle(bound)}, which is not the saved volume ${savedHandle} and was not restored from this backup`;
  const location = retained === null ? snapshotId && `snapshot ${snapshotId}` : `retained PV ${retained.metadata.name}`;
  return {
    data: { source: 'other' },
    description: `${state}${location === undefined ? '' : `; the data is in ${location}`}`,
    remedy: offer !== null ? 'replace' : method === 'none' ? 'none' : 'rebind',
    ...(mayReplace && { obstacle: describeNoSnapshot(saved) }),
  };
}

function describeNoSnapshot({ method }: SavedClaim): string {
  const advice = method === 'none' ? 'the backup has no data for it' : 'use volume-rebind with `backup` and `force`';
  return `\`replaceVolumes\` needs an EBS snapshot that Velero's AWS plugin took, or a retained PV; ${advice}`;
}

function reserveRetained(volume: PersistentVolume): DataChoice {
  const [volumeName, handle] = [volume.metadata.name, getHandle(volume)];
  return {
    data: { source: 'retained', volumeName, handle },
    description: `is bound to retained PV ${volumeName} (${handle}), which is newer than the backup`,
  };
}

/** Uses the PV that an earlier restore created from the snapshot and never bound, or else a new one under a free name. */
export async function reserveSnapshot(wanted: WantedClaim, snapshotId: string, live: LiveStorage): Promise<DataChoice> {
  const { volumesByClaim, ebs } = live;
  const description = `gets a new volume from snapshot ${snapshotId}`;
  for (const spare of volumesByClaim.get(wanted.claim) ?? []) {
    const isUnused = spare.status?.phase === 'Available' && !(reservedAnnotation in (spare.metadata.annotations ?? {}));
    // A later rollback could choose the snapshots that were taken while it was unused.
    if (wanted.history?.snapshottedVolumes.has(getHandle(spare))) continue;
    if (!isUnused || (await ebs.getSourceSnapshot(spare)) !== snapshotId) continue;
    const data = { source: 'snapshot', snapshotId, volumeName: spare.metadata.name, handle: getHandle(spare) } as const;
    return { data, description: `is bound to PV ${data.volumeName}, which was created from snapshot ${snapshotId}` };
  }
  return { data: { source: 'snapshot', snapshotId, volumeName: findFreeName(wanted, live) }, description };
}

function findFreeName({ saved, isCopy }: WantedClaim, { volumes }: LiveStorage): string {
  const savedName = saved.claim.spec.volumeName ?? '';
  let count = isCopy ? 1 : 0;
  const name = () => (count === 0 ? savedName : `${savedName.slice(0, 230)}-restored-${count}`);
  while (volumes.has(name())) count += 1;
  return name();
}

function replace(
  { data, description }: DataChoice,
  current: PersistentVolumeClaim | null,
  bound: PersistentVolume | undefined,
): DataChoice {
  const kept =
    bound === undefined
      ? ''
      : `. Its current PV ${bound.metadata.name} (${getHandle(bound)}) is kept with reclaim policy Retain`;
  return {
    data: { ...data, replacesUid: current?.metadata.uid ?? '' },
    description: `is recreated and ${description}${kept}`,
  };
}
