/** Whether a live volume holds the data that a backup saved. A PVC's name does not show it: GitOps recreates the name with an empty volume. */

import { unrelatedVolume } from '../../../contracts/backup-tools.ts';
import { isGeneratedName } from '../../../contracts/pv-rules.ts';
import { timeOf } from '../../../contracts/restore-points/lineage.ts';
import { type RestorePoint, readLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { toEbsCandidate } from '../../../contracts/restore-points/select.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import type { Ec2Region, Ec2Snapshot, Ec2Volume, VolumeQuery } from '../../aws/ec2/port.ts';
import { chunks } from '../../aws/ec2/snapshot-search.ts';
import { reboundAnnotation, workflowAnnotation } from '../../kubernetes/api/annotations.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { getEbsVolumeId, getHandle } from '../../kubernetes/volumes/volume-state.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import { backupLabel, labelValue } from '../core/saved-objects.ts';

/** Velero sets it on a PV that it restores under another name, and so do we. */
export const originalNameAnnotation = 'velero.io/original-pv-name';

const pvNameTags = ['kubernetes.io/created-for/pv/name', 'velero.io/pv'];
/** Restores of restores that are followed back. */
const maxGenerations = 5;

/** A PVC as a backup has it. */
export interface SavedClaim {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume | undefined;
  readonly method: BackupMethod;
  readonly snapshotId: string | undefined;
}

interface VolumeSource {
  readonly id: string;
  /** Undefined if it was deleted. */
  readonly snapshot: Ec2Snapshot | undefined;
  /** Of the volume that was created from it. */
  readonly volumeTags: Readonly<Record<string, string>>;
}

/** Reads EBS volumes and their origins, each once. An EC2 error gives `unknown`, because objects can be restored without EC2. */
export class EbsVolumes {
  readonly #ec2: Ec2Region | undefined;
  readonly #signal: AbortSignal;
  readonly #volumes = new Map<string, Promise<Ec2Volume | 'missing' | 'unknown'>>();

  constructor(ec2: Ec2Region | undefined, signal: AbortSignal) {
    this.#ec2 = ec2;
    this.#signal = signal;
  }

  /** Null if the PV is not an EBS volume. */
  async get(volume: PersistentVolume): Promise<Ec2Volume | 'missing' | 'unknown' | null> {
    const volumeId = getEbsVolumeId(volume);
    return volumeId === null ? null : this.getById(volumeId);
  }

  async getSourceSnapshot(volume: PersistentVolume): Promise<string | null | undefined> {
    const found = await this.get(volume);
    return found === null || typeof found === 'string' ? undefined : found.sourceSnapshotId;
  }

  /** The snapshots that EC2 returns, by id. */
  async listSnapshots(ids: readonly string[]): Promise<ReadonlyMap<string, Ec2Snapshot>> {
    const pages = await Promise.all(
      chunks(ids).map((some) =>
        this.#call((ec2) => ec2.snapshots({ owner: 'anyone', filters: { 'snapshot-id': some } }, this.#signal)),
      ),
    );
    return new Map(pages.flatMap((page) => page ?? []).map((snapshot) => [snapshot.snapshotId, snapshot]));
  }

  /** Undefined if EC2 does not answer. */
  async findVolumes(filters: VolumeQuery): Promise<readonly Ec2Volume[] | undefined> {
    const found = await this.#call((ec2) => ec2.volumesLike(filters, this.#signal));
    for (const volume of found ?? []) this.#volumes.set(volume.volumeId, Promise.resolve(volume));
    return found;
  }

  /** The account's snapshots that match the filters, and all others of their volumes and of these. Undefined if EC2 does not answer. */
  findSnapshots(volumeIds: readonly string[], filters: VolumeQuery): Promise<readonly Ec2Snapshot[] | undefined> {
    return this.#call(async (ec2) => {
      const search = (one: VolumeQuery): Promise<readonly Ec2Snapshot[]> =>
        ec2.snapshots({ owner: 'self', filters: one }, this.#signal);
      const tagged = await search(filters);
      const ids = new Set([...volumeIds, ...tagged.flatMap(({ volumeId }) => volumeId ?? [])]);
      ids.delete(unrelatedVolume);
      const pages = await Promise.all(chunks([...ids]).map((some) => search({ 'volume-id': some })));
      return [...new Map([tagged, ...pages].flat().map((snapshot) => [snapshot.snapshotId, snapshot])).values()];
    });
  }

  /** The snapshot that the volume was created from, then the one that its volume was created from, and so on. */
  async listSources(volume: PersistentVolume): Promise<readonly VolumeSource[]> {
    const sources: VolumeSource[] = [];
    let current = await this.get(volume);
    while (sources.length < maxGenerations && typeof current === 'object' && current?.sourceSnapshotId) {
      const id: string = current.sourceSnapshotId;
      const snapshot: Ec2Snapshot | undefined = (await this.listSnapshots([id])).get(id);
      sources.push({ id, snapshot, volumeTags: current.tags });
      current = snapshot?.volumeId ? await this.getById(snapshot.volumeId) : null;
    }
    return sources;
  }

  getById(volumeId: string): Promise<Ec2Volume | 'missing' | 'unknown'> {
    const found =
      this.#volumes.get(volumeId) ??
      this.#call((ec2) => ec2.volume(volumeId, this.#signal)).then((answer) =>
        answer === undefined ? 'unknown' : 'notFound' in answer ? 'missing' : answer,
      );
    this.#volumes.set(volumeId, found);
    return found;
  }

  async #call<T>(read: (ec2: Ec2Region) => Promise<T>): Promise<T | undefined> {
    try {
      return this.#ec2 && (await read(this.#ec2));
    } catch (error) {
      if (error instanceof RekindleError) return undefined;
      throw error;
    }
  }
}

/** Whether the PV is the saved volume, or was restored from it. */
export async function descendsFrom(volume: PersistentVolume, saved: SavedClaim, ebs: EbsVolumes): Promise<boolean> {
  const { uid } = saved.claim.metadata;
  if (uid !== undefined && volume.spec.claimRef?.uid === uid) return true;
  if (isSameVolume(volume, saved)) return true;
  const savedName = saved.claim.spec.volumeName ?? '';
  const names = [volume.metadata.name, volume.metadata.annotations?.[originalNameAnnotation]];
  if (isGeneratedName(savedName) && names.includes(savedName)) return true;
  const known = [savedName, saved.snapshotId, saved.volume && getHandle(saved.volume)];
  const ancestors = (await ebs.listSources(volume)).flatMap(({ id, snapshot, volumeTags }) => {
    const tagged = [volumeTags, snapshot?.tags ?? {}].flatMap((tags) => pvNameTags.flatMap((tag) => tags[tag] ?? []));
    return [id, snapshot?.volumeId ?? [], tagged.filter(isGeneratedName)].flat();
  });
  return ancestors.some((ancestor) => known.includes(ancestor));
}

/**
 * Whether a volume that is related to the saved one has the writes up to `point`. One that was restored from an earlier
 * backup is related too, but `older`.
 */
export async function compareWithPoint(
  { metadata }: PersistentVolumeClaim,
  volume: PersistentVolume,
  point: RestorePoint,
  ebs: EbsVolumes,
): Promise<'holds' | 'older' | 'unknown'> {
  if (getHandle(volume) === point.volume) return 'holds';
  const recorded = readLineage([volume]).lineage?.restoredFrom;
  const sources = await ebs.listSources(volume);
  if (sources.some(({ id }) => id === point.id)) return 'holds';
  const points = [sources.flatMap(({ snapshot }) => (snapshot ? toEbsCandidate(snapshot) : [])), recorded ?? []].flat();
  if (point.backup !== null && points.some(({ backup }) => backup === point.backup)) return 'holds';
  const branch = points.find(
    (one) => one.volume !== null && one.volume === point.volume && !('isUndated' in one && one.isUndated),
  );
  if (branch !== undefined) return timeOf(branch) >= timeOf(point) ? 'holds' : 'older';
  // A replaced PVC keeps its labels, but its PV has a record.
  return !recorded && metadata.labels?.[backupLabel] === labelValue(point.backup ?? '') ? 'holds' : 'unknown';
}

/** A static PV with the policy Delete is wiped and offered again under the same handle. An EBS volume id is never reused. */
export function isSameVolume(volume: PersistentVolume, { volume: saved }: SavedClaim): boolean {
  if (saved === undefined || getHandle(saved) !== getHandle(volume)) return false;
  return getEbsVolumeId(volume) !== null || isRetained(saved);
}

export function isRetained({ spec }: PersistentVolume): boolean {
  return (spec.persistentVolumeReclaimPolicy ?? 'Retain') === 'Retain';
}

/** Whether a restore or volume-rebind created and filled the PVC. Copied files leave no other trace. */
export async function isFilledByRestore(
  { metadata }: PersistentVolumeClaim,
  volume: PersistentVolume | undefined,
  saved: SavedClaim,
  ebs: EbsVolumes,
): Promise<boolean> {
  if (metadata.annotations?.[workflowAnnotation]?.startsWith('volume-rebind/')) return true;
  if (metadata.labels?.[backupLabel] === undefined) return false;
  if (saved.method !== 'native-snapshot') return true;
  // A restore from a backup without data labels its empty PVCs too.
  return volume !== undefined && (await ebs.getSourceSnapshot(volume)) !== null;
}

/** Whether the volume was restored from an unrelated PV, such as the empty one of a reinstall. */
export async function isFromOtherPv(volume: PersistentVolume, saved: SavedClaim, ebs: EbsVolumes): Promise<boolean> {
  if (saved.snapshotId === undefined || (await descendsFrom(volume, saved, ebs))) return false;
  const [source] = await ebs.listSources(volume);
  return pvNameTags.some((tag) => isGeneratedName(source?.snapshot?.tags[tag] ?? ''));
}

/** Whether a restore or a recovery has given the PVC its volume. */
export function isRestoredPvc({ metadata: { labels = {}, annotations = {} } }: PersistentVolumeClaim): boolean {
  return backupLabel in labels || workflowAnnotation in annotations || reboundAnnotation in annotations;
}

/** Whether the PVC started with a new, empty volume. A driver names such a PV after the PVC's uid. */
export function isBlankPvc(pvc: PersistentVolumeClaim): boolean {
  const { metadata, spec } = pvc;
  const hasSource = Boolean(spec.dataSource ?? fieldsOf(spec).dataSourceRef);
  return !hasSource && !isRestoredPvc(pvc) && Boolean(spec.volumeName?.endsWith(`-${metadata.uid}`));
}
