/** Whether a live volume holds the data that a backup saved. A PVC's name does not show it: GitOps recreates the name with an empty volume. */
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Ec2Region, Ec2Snapshot, Ec2Volume } from '../../aws/ec2/port.ts';
import { chunks } from '../../aws/ec2/snapshot-search.ts';
import { workflowAnnotation } from '../../kubernetes/api/annotations.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { getEbsVolumeId } from '../../kubernetes/volumes/volume-state.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';

/** Velero sets it on a PV that it restores under another name, and so do we. */
export const originalNameAnnotation = 'velero.io/original-pv-name';
export const backupLabel = 'velero.io/backup-name';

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

export function getHandle(volume: PersistentVolume): string {
  return getEbsVolumeId(volume) ?? volume.spec.csi?.volumeHandle ?? volume.metadata.name;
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
    return volumeId === null ? null : this.#getById(volumeId);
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

  /** Ids of the snapshots and volumes that the volume was restored from, and the names of their PVs. */
  async listAncestors(volume: PersistentVolume): Promise<readonly string[]> {
    const ancestors: string[] = [];
    let current = await this.get(volume);
    for (let generation = 0; generation < maxGenerations; generation += 1) {
      if (current === null || typeof current === 'string' || !current.sourceSnapshotId) break;
      const query = { owner: 'anyone', filters: { 'snapshot-id': [current.sourceSnapshotId] } } as const;
      const [snapshot] = (await this.#call((ec2) => ec2.snapshots(query, this.#signal))) ?? [];
      const tagged = [current.tags, snapshot?.tags ?? {}].flatMap((tags) =>
        pvNameTags.flatMap((tag) => tags[tag] ?? []),
      );
      ancestors.push(current.sourceSnapshotId, ...tagged.filter(isGeneratedName));
      if (!snapshot?.volumeId) break;
      ancestors.push(snapshot.volumeId);
      current = await this.#getById(snapshot.volumeId);
    }
    return ancestors;
  }

  #getById(volumeId: string) {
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
  return (await ebs.listAncestors(volume)).some((ancestor) => known.includes(ancestor));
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

/** Provisioners name a PV `pvc-<uid>`, so only a restore of that PV repeats the name. */
function isGeneratedName(name: string): boolean {
  return /^pvc-[0-9a-f-]{36}$/.test(name);
}
