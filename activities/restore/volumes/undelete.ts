/** Finds the saved volumes and snapshots of a backup in the EBS Recycle Bin. */
import type { AbandonedData } from '../../../contracts/restore-points/lineage-record.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { formatTime } from '../../../lib/text.ts';
import type { BinnedVolume } from '../../aws/recycle-bin/contract.ts';
import type { RecycleBin } from '../../aws/recycle-bin/port.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import { getEbsVolumeId } from '../../kubernetes/volumes/volume-state.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { isRetained, type SavedClaim } from './lineage.ts';
import type { LiveStorage } from './retained.ts';

/** EC2 appends thousands of encoded characters to an authorization error. */
const maxErrorLength = 200;

/** Reads each list once and only when it is needed. An error is a result, because a backup can be restored without the bin. */
export class BinContents {
  readonly #bin: RecycleBin;
  readonly #pace: ActivityRuntime;
  #volumes: Promise<readonly BinnedVolume[] | RekindleError> | undefined;
  #retainsVolumes: Promise<boolean> | undefined;

  constructor(bin: RecycleBin, pace: ActivityRuntime) {
    this.#bin = bin;
    this.#pace = pace;
  }

  listVolumes(): Promise<readonly BinnedVolume[] | RekindleError> {
    this.#volumes ??= this.#listRetained(this.#bin.listVolumes(this.#pace.signal()));
    return this.#volumes;
  }

  listSnapshots() {
    return this.#listRetained(this.#bin.listSnapshots(this.#pace.signal()));
  }

  /** Whether the region has a retention rule for volumes. */
  retainsVolumes(): Promise<boolean> {
    this.#retainsVolumes ??= catchFailure(this.#bin.listRules(this.#pace.signal())).then(
      (rules) => !(rules instanceof RekindleError) && rules.some(({ resourceType }) => resourceType === 'EBS_VOLUME'),
    );
    return this.#retainsVolumes;
  }

  #listRetained<Item extends { readonly expiresAt: string }>(listed: Promise<readonly Item[]>) {
    return catchFailure(listed.then((all) => all.filter(({ expiresAt }) => Date.parse(expiresAt) > this.#pace.now())));
  }
}

export function catchFailure<Result>(read: Promise<Result>): Promise<Result | RekindleError> {
  return read.catch((error: unknown) => {
    if (error instanceof RekindleError) return error;
    throw error;
  });
}

export function describeUnread({ message }: RekindleError, subject: string): string {
  return `the Recycle Bin could not be checked for ${subject}: ${message.slice(0, maxErrorLength)}`;
}

export interface StorageWithBin extends LiveStorage {
  /** Only for the cluster's own backups. */
  readonly bin: BinContents | undefined;
}

export interface BinSearch {
  readonly volume?: BinnedVolume;
  /** The volume is being deleted, and a retention rule may keep it. */
  readonly isLeaving?: true;
  readonly obstacle?: string;
  readonly doubts?: readonly string[];
  readonly warnings?: readonly string[];
}

/** Searches by ID, because the Recycle Bin lists no tags. */
export async function findBinnedVolume(
  saved: SavedClaim,
  live: StorageWithBin,
  abandoned: readonly AbandonedData[],
): Promise<BinSearch> {
  const { bin, ebs, volumesByHandle } = live;
  const volumeId = saved.volume && getEbsVolumeId(saved.volume);
  if (bin === undefined || saved.volume === undefined || !volumeId) return {};
  if (abandoned.some(({ volume }) => volume === volumeId)) return {};
  const users = volumesByHandle.get(volumeId) ?? [];
  if (users.some(({ status }) => status?.phase === 'Bound')) return {};
  const deleter = users.find((one) => !isRetained(one));
  const found = await ebs.get(saved.volume);
  const state = found === null || typeof found === 'string' ? found : found.state;
  if (state === 'available' && users.length === 0)
    return {
      warnings: [`its saved volume ${volumeId} still exists without a PV and may hold newer data; it is not used`],
    };
  if (state === 'available' || state === 'in-use')
    return isReleased(deleter) && (await bin.retainsVolumes()) ? { isLeaving: true } : {};
  const binned = await bin.listVolumes();
  if (binned instanceof RekindleError) {
    const unread = [describeUnread(binned, volumeId)];
    // A role without the permission restores as it always did. A failure may pass, and the volume may be there.
    return binned.retryable && binned.code !== 'forbidden' && state !== 'unknown'
      ? { doubts: unread }
      : { warnings: unread };
  }
  const volume = binned.find((one) => one.volumeId === volumeId);
  // A namespace copy creates such volumes too, so only an operator can tell whose data they hold.
  const successors = binned
    .filter((one) => one.sourceSnapshotId === saved.snapshotId && one.deletedAt > (volume?.deletedAt ?? ''))
    .slice(0, 3)
    .map(
      (one) =>
        `${one.volumeId} in the Recycle Bin was restored from this backup and deleted at ${formatTime(one.deletedAt)}, so it may hold newer data; it is not used`,
    );
  if (volume === undefined)
    return { warnings: successors, ...(state === 'deleting' && (await bin.retainsVolumes()) && { isLeaving: true }) };
  if (deleter === undefined) return { volume, doubts: successors };
  const obstacle = `${volumeId} is in the Recycle Bin, but PV ${deleter.metadata.name} would delete it again. Delete that PV, or set \`volumeSource: backup\``;
  return { obstacle, isLeaving: true };
}

function isReleased(volume: PersistentVolume | undefined): boolean {
  return volume?.status?.phase === 'Released';
}
