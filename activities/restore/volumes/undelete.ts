/** Finds the saved volumes and snapshots of a backup in the EBS Recycle Bin. */

import { selectVolumes, toVolumeCandidate } from '../../../contracts/restore-points/select.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import { formatTime } from '../../../lib/text.ts';
import type { BinnedVolume } from '../../aws/recycle-bin/contract.ts';
import type { RecycleBin } from '../../aws/recycle-bin/port.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import { getEbsVolumeId } from '../../kubernetes/volumes/volume-state.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { SnapshotChoice } from './choose-snapshots.ts';
import type { SavedClaim } from './lineage.ts';
import { isRetained } from './lineage.ts';
import type { LiveStorage } from './retained.ts';
import { bindAnyway, isNodeOf, isPvStuck } from './retained.ts';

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

/**
 * Searches by ID, because the Recycle Bin lists no tags. `history` links later volumes to the PVC. A volume that exists
 * without a PV is not bound, because it may belong to another cluster that shares the backup's bucket.
 */
export async function findBinnedVolume(
  {
    saved,
    history,
    isNamed,
  }: { readonly saved: SavedClaim; readonly history?: SnapshotChoice; readonly isNamed: boolean },
  live: StorageWithBin,
): Promise<BinSearch> {
  const { bin, ebs, volumesByHandle } = live;
  const { abandoned = [], point = null, knownIds = [] } = history ?? {};
  const isCurrent = (id: string): boolean => !abandoned.some(({ volume }) => volume === id);
  const savedId = saved.volume && getEbsVolumeId(saved.volume);
  if (bin === undefined || !savedId) return {};
  const volumeId = (history?.isOther && point?.volume) || savedId;
  const users = isCurrent(volumeId) ? (volumesByHandle.get(volumeId) ?? []) : [];
  if (users.some(({ status }) => status?.phase === 'Bound')) return {};
  const deleter = users.find((one) => !isRetained(one));
  const ask = (lines: readonly string[]): BinSearch =>
    isNamed ? { warnings: lines } : { warnings: lines, doubts: lines };
  const found = isCurrent(volumeId) ? await ebs.getById(volumeId) : 'missing';
  const state = typeof found === 'string' ? found : found.state;
  const isOnNode = ({ instanceId }: { readonly instanceId: string }): boolean => isNodeOf(live, instanceId);
  const rank = (all: readonly BinnedVolume[]): BinnedVolume[] => {
    const candidates = all.map((binned) => ({ ...toVolumeCandidate(binned.volumeId, binned.deletedAt), binned }));
    const { chosen, rivals } = selectVolumes({ candidates, abandoned });
    return [chosen ?? [], rivals].flat().map(({ binned }) => binned);
  };
  // A namespace copy creates such volumes too, so only an operator can tell whose data they hold.
  const describeSuccessors = (all: readonly BinnedVolume[], since = point?.time ?? ''): string[] =>
    rank(
      all.filter(
        ({ volumeId: own, sourceSnapshotId: id }) =>
          id !== null && (id === saved.snapshotId || knownIds.includes(id) || knownIds.includes(own)),
      ),
    )
      .filter((one) => one.deletedAt > since)
      .slice(0, 3)
      .map(
        (one) =>
          `${one.volumeId} in the Recycle Bin was restored from ${one.sourceSnapshotId} and deleted at ${formatTime(one.deletedAt)}, so it may hold newer data; it is not used`,
      );
  if (typeof found === 'object' && /^(available|in-use)$/.test(state)) {
    if (isReleased(deleter) && (await bin.retainsVolumes())) return { isLeaving: true };
    // After a move, the volume that exists is the other cluster's, and the PVC's own may be in the Recycle Bin.
    const listed = history?.isOther ? await bin.listVolumes() : [];
    const unbound = `its volume ${volumeId} still exists without a PV and may hold newer data; ${bindAnyway}`;
    const lines = [
      ...(listed instanceof RekindleError ? [] : describeSuccessors(listed)),
      ...(users.length === 0 && found.attachments.every(isOnNode) ? [unbound] : []),
    ];
    return lines.length === 0 ? {} : ask(lines);
  }
  const binned = await bin.listVolumes();
  if (binned instanceof RekindleError) {
    const unread = [describeUnread(binned, volumeId)];
    // A role without the permission restores as it always did. A failure may pass, and the volume may be there.
    return binned.retryable && binned.code !== 'forbidden' && state !== 'unknown'
      ? { doubts: unread }
      : { warnings: unread };
  }
  const volume = rank(binned.filter((one) => one.volumeId === volumeId))[0];
  const successors = describeSuccessors(binned, volume?.deletedAt);
  if (volume === undefined)
    return { ...ask(successors), ...(state === 'deleting' && (await bin.retainsVolumes()) && { isLeaving: true }) };
  if (deleter === undefined) return { volume, doubts: successors };
  const retain = `kubectl patch pv ${deleter.metadata.name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;
  const obstacle = `${volumeId} is in the Recycle Bin, but PV ${deleter.metadata.name} would delete it again. Run \`${retain}\`, or set \`volumeSource: backup\``;
  return (await isPvStuck(deleter, live)) ? { obstacle } : { obstacle, isLeaving: true };
}

function isReleased(volume: PersistentVolume | undefined): boolean {
  return volume?.status?.phase === 'Released';
}
