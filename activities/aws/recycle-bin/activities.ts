import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { Ec2Regions } from '../ec2/port.ts';
import type { BinnedVolume, RecycleBinActivities, Unread } from './contract.ts';
import type { RecycleBins } from './port.ts';

export interface RecycleBinDependencies {
  readonly bins: RecycleBins;
  readonly ec2: Ec2Regions;
  readonly pace?: ActivityRuntime;
}

/** Limited so that the result fits into one Temporal payload. */
const maxSnapshots = 1_000;
/** EC2 appends thousands of encoded characters to an authorization error. */
const maxErrorLength = 300;
/** How long a restored resource may be in neither of EC2's eventually consistent lists. */
const unlistedGraceMs = 30_000;

export function createRecycleBinActivities({
  bins,
  ec2,
  pace = activityRuntime,
}: RecycleBinDependencies): RecycleBinActivities {
  /** EC2 may still list a resource after its exit time, but cannot restore it. */
  const isRetained = ({ expiresAt }: { readonly expiresAt: string }) => Date.parse(expiresAt) > pace.now();

  /** Restores a resource at most once per attempt, and only while the Recycle Bin lists it. */
  async function restore<Restored>(
    id: string,
    limitSeconds: number,
    resource: {
      /** The resource once it is usable, its state before that, or null while EC2 does not describe it. */
      read(): Promise<Restored | string | null>;
      isBinned(): Promise<boolean>;
      restore(): Promise<void>;
    },
  ): Promise<Restored> {
    const began = pace.now();
    let isRequested = false;
    return poll<Restored>(pace, limitSeconds, 'ebs-volume', async () => {
      const found = await resource.read();
      if (found !== null && typeof found !== 'string') return { done: found };
      if (!isRequested && (await resource.isBinned())) {
        await resource.restore();
        isRequested = true;
      }
      if (!isRequested && found === null && pace.now() - began > unlistedGraceMs) {
        throw new RekindleError(
          'drifted',
          `${id} is no longer in the Recycle Bin and does not exist. Its retention period may have ended`,
        );
      }
      return { missing: `${id} is ${found ?? 'not listed yet'}` };
    });
  }

  return {
    /** Safe to retry: reads only. */
    listBinnedVolumes: ({ region, volumeIds, replacedBy }) =>
      readOptional(async () => {
        const wanted = new Set(volumeIds);
        const listed = wanted.size === 0 && !replacedBy ? [] : await bins.region(region).listVolumes(pace.signal());
        const isWanted = (volume: BinnedVolume) => wanted.has(volume.volumeId) || mayBeReplaced(volume, replacedBy);
        return { volumes: listed.filter((volume) => isWanted(volume) && isRetained(volume)) };
      }),

    /** Safe to retry: reads only. */
    listBinnedSnapshots: ({ region, volumeIds, snapshotIds = [] }) =>
      readOptional(async () => {
        const wanted = new Set([...volumeIds, ...snapshotIds]);
        const listed = wanted.size === 0 ? [] : await bins.region(region).listSnapshots(pace.signal());
        const snapshots = listed
          .filter((one) => (wanted.has(one.snapshotId) || wanted.has(one.volumeId ?? '')) && isRetained(one))
          .sort((a, b) => b.deletedAt.localeCompare(a.deletedAt));
        return { snapshots: snapshots.slice(0, maxSnapshots) };
      }),

    /** Safe to retry: reads only. */
    listRetentionRules: ({ region }) =>
      readOptional(async () => ({ rules: await bins.region(region).listRules(pace.signal()) })),

    /**
     * Safe to retry: describes the volume first.
     * @throws RekindleError `drifted` if it is neither in the Recycle Bin nor restored; `not-yet` at the limit
     */
    restoreBinnedVolume({ region, volumeId, limitSeconds }) {
      const bin = bins.region(region);
      return restore(volumeId, limitSeconds, {
        async read() {
          const volume = await ec2.region(region).volume(volumeId, pace.signal());
          if ('notFound' in volume) return null;
          const isUsable = volume.state === 'available' || volume.state === 'in-use';
          return isUsable ? { volumeId, zone: volume.zone, shape: volume.shape } : volume.state;
        },
        isBinned: async () =>
          (await bin.listVolumes(pace.signal())).some((one) => one.volumeId === volumeId && isRetained(one)),
        restore: () => bin.restoreVolume(volumeId),
      });
    },

    /**
     * Safe to retry: describes the snapshot first.
     * @throws RekindleError `drifted` if it is neither in the Recycle Bin nor restored; `not-yet` at the limit
     */
    restoreBinnedSnapshot({ region, snapshotId, limitSeconds }) {
      const bin = bins.region(region);
      const query = { owner: 'self', filters: { 'snapshot-id': [snapshotId] } } as const;
      return restore(snapshotId, limitSeconds, {
        async read() {
          const [snapshot] = await ec2.region(region).snapshots(query, pace.signal());
          if (snapshot === undefined) return null;
          return snapshot.state === 'completed' ? snapshot : snapshot.state;
        },
        isBinned: async () =>
          (await bin.listSnapshots(pace.signal())).some((one) => one.snapshotId === snapshotId && isRetained(one)),
        restore: () => bin.restoreSnapshot(snapshotId),
      });
    },
  };
}

/** Transient errors are thrown and retried. A refusal, by IAM or by a region without the feature, is a result. */
async function readOptional<Result>(read: () => Promise<Result>): Promise<Result | Unread> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof RekindleError) || (error.retryable && error.code !== 'forbidden')) throw error;
    return { unread: error.message.slice(0, maxErrorLength) };
  }
}

/** From an uninstall to the reinstall, and from there until the driver has deleted the old volume. */
const reinstallMs = { before: 24 * 3_600_000, after: 600_000 } as const;

/** The Recycle Bin lists no tags, so only size and time link a volume to the PVC that took its place. */
function mayBeReplaced(
  { createdAt, deletedAt, sizeGiB }: BinnedVolume,
  pvc: { readonly createdAt: string; readonly sizeGiB: number } | undefined,
): boolean {
  if (pvc === undefined || sizeGiB !== pvc.sizeGiB) return false;
  const [created, deleted] = [Date.parse(pvc.createdAt), Date.parse(deletedAt)];
  const isOlder = Date.parse(createdAt ?? deletedAt) < created;
  return isOlder && deleted > created - reinstallMs.before && deleted < created + reinstallMs.after;
}
