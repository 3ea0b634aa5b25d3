import { dataTime } from '../../../contracts/backup-tools.ts';
import { claimTags, clusterTags } from '../../../contracts/cluster-tags.ts';
import { isAbandoned } from '../../../contracts/restore-points/lineage.ts';
import { findEbsObstacle, fromEbsSnapshot, limitCandidates } from '../../../contracts/restore-points/select.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import type { Ec2Region, Ec2Snapshot, Ec2Volume } from '../../aws/ec2/port.ts';
import { chunks, newestFirst, queriesById } from '../../aws/ec2/snapshot-search.ts';
import { recoveryResourceTags, recoveryTags } from '../../aws/ec2/tags.ts';
import { type ActivityRuntime, getWaitDeadline } from '../../runtime/activity-runtime.ts';
import type {
  FreshSnapshots,
  ReadZoneVolumesInput,
  SnapshotZoneVolumesInput,
  ZoneSnapshot,
  ZoneVolume,
} from './contract.ts';

/** A volume may have hundreds of snapshots, and only the newest are kept in memory. */
const volumesPerSearch = 50;
/** Below EC2's burst limit for CreateSnapshot. */
const concurrency = 10;
/** For an error that time does not clear, such as a missing permission. Any other is retried until the deadline. */
const maxRejections = 4;
/** Bounds the downtime where the deadline is hours away, and EC2 is unavailable rather than at a quota. */
const maxOutageMs = 600_000;
const longestRetryMs = 30_000;
/** Tells the snapshot of a volume that was still in use from the one to restore. */
const earlyTag = 'rekindle.io/early';
const pauses = { firstMs: 500, longestMs: 5_000 } as const;

/** Snapshots are regional, so their search works while the zone is down. The volumes themselves are optional. */
export async function readZoneVolumes(
  region: Ec2Region,
  { volumes }: ReadZoneVolumesInput,
  signal: AbortSignal,
): Promise<readonly ZoneVolume[]> {
  const ids = volumes.map(({ volumeId }) => volumeId);
  const described = new Map((await describeVolumes(region, ids, signal)).map((volume) => [volume.volumeId, volume]));
  const own = new Map<string | null, readonly Ec2Snapshot[]>();
  const newest = new Map<string | null, Ec2Snapshot | undefined>();
  for (let from = 0; from < ids.length; from += volumesPerSearch) {
    const batch = volumes.slice(from, from + volumesPerSearch);
    const searches = chunks([...new Set(batch.flatMap(listVolumeIds))]).map((chunk) =>
      region.snapshots({ owner: 'self', filters: { 'volume-id': chunk } }, signal),
    );
    const found = groupBy((await Promise.all(searches)).flat(), (one) => one.volumeId);
    for (const volume of batch) {
      const all = listVolumeIds(volume)
        .flatMap((id) => found.get(id) ?? [])
        .filter((one) => one.state !== 'error' && !isAbandoned(fromEbsSnapshot(one), volume.abandoned ?? []))
        .sort(newestFirst);
      const candidates = all
        .filter(isRestorable)
        .map((snapshot) => ({ ...fromEbsSnapshot(snapshot), volume: volume.volumeId, snapshot }));
      own.set(
        volume.volumeId,
        limitCandidates({ candidates }).map(({ snapshot }) => snapshot),
      );
      newest.set(volume.volumeId, all[0]);
    }
  }
  // A restored volume can be restored from its source again.
  const sourceOf = new Map(
    volumes.map(({ volumeId, sourceSnapshotId }) => [
      volumeId,
      (described.get(volumeId) ?? { sourceSnapshotId }).sourceSnapshotId,
    ]),
  );
  const sourceIds = [...sourceOf.values()].filter((id) => id !== null);
  const sources = await Promise.all(
    queriesById(sourceIds).map((query) => region.snapshots({ ...query, owner: 'self' }, signal)),
  );
  const byId = new Map(
    sources
      .flat()
      .filter(isRestorable)
      .map((snapshot) => [snapshot.snapshotId, snapshot]),
  );
  return volumes.map(({ volumeId, abandoned }) => {
    const volume = described.get(volumeId);
    const all = [own.get(volumeId) ?? [], byId.get(sourceOf.get(volumeId) ?? '') ?? []].flat();
    const snapshots = [...new Map(all.map((one) => [one.snapshotId, one])).values()].sort(newestFirst);
    const [snapshot = null, ...older] = snapshots.map((one): ZoneSnapshot => {
      const earlierVolumeId = abandoned?.find((entry) => entry.volume === one.volumeId)?.volume;
      return { ...toZoneSnapshot(one), ...(earlierVolumeId && { earlierVolumeId }) };
    });
    const last = newest.get(volumeId);
    const obstacle = last && findEbsObstacle(last);
    return {
      ...{ volumeId, shape: volume?.shape ?? null, snapshot, older, tags: volume?.tags ?? snapshots[0]?.tags ?? {} },
      ...(obstacle && { unusable: { ...toZoneSnapshot(last), obstacle } }),
    };
  });
}

/** The volume, and those that its PVC had before. */
function listVolumeIds({ volumeId, abandoned = [] }: ReadZoneVolumesInput['volumes'][number]): string[] {
  return [...new Set([volumeId, ...abandoned.map(({ volume }) => volume)])];
}

async function describeVolumes(
  region: Ec2Region,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<readonly Ec2Volume[]> {
  try {
    return (await Promise.all(chunks(ids).map((chunk) => region.volumesLike({ 'volume-id': chunk }, signal)))).flat();
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'unavailable') return [];
    throw error;
  }
}

function isRestorable(snapshot: Ec2Snapshot): boolean {
  return findEbsObstacle(snapshot) === null && dataTime(snapshot) !== null;
}

function toZoneSnapshot(snapshot: Ec2Snapshot): ZoneSnapshot {
  const { snapshotId, sizeGiB, encrypted, kmsKeyId } = snapshot;
  const { time: startedAt, backup } = fromEbsSnapshot(snapshot);
  return { snapshotId, startedAt, sizeGiB, encrypted, kmsKeyId, ...(backup !== null && { backup }) };
}

/** Starts a snapshot of each volume, and returns those that complete in time. A failure is part of the result. */
export async function snapshotZoneVolumes(
  region: Ec2Region,
  input: SnapshotZoneVolumesInput,
  pace: ActivityRuntime,
): Promise<FreshSnapshots> {
  const { recoveryId, volumes, isEarly = false, gatherSeconds = Infinity } = input;
  const sets = [...groupBy(volumes, ({ set }) => set).values()];
  const wanted = new Set(volumes.map(({ volumeId }) => volumeId));
  const deadline = getWaitDeadline(pace, pace.began(), input.limitSeconds);
  const query = { owner: 'self', filters: { [`tag:${recoveryTags.recovery}`]: [recoveryId] } } as const;
  // By volume ID. EC2 may not list a new snapshot at once.
  const started = new Map<string | null, Ec2Snapshot>();
  const failures = new Map<string, { readonly count: number; readonly retryAt: number }>();
  // Snapshots that failed before this call are taken again.
  let failed: ReadonlySet<string> | undefined;
  let error: string | null = null;
  for (let pause: number = pauses.firstMs; ; pause = Math.min(pauses.longestMs, pause * 1.5)) {
    const listed = await region.snapshots(query, pace.signal());
    failed ??= new Set(listed.flatMap(({ state, snapshotId }) => (state === 'error' ? snapshotId : [])));
    for (const snapshot of listed) {
      if (
        failed.has(snapshot.snapshotId) ||
        !wanted.has(snapshot.volumeId ?? '') ||
        earlyTag in snapshot.tags !== isEarly
      )
        continue;
      if (started.get(snapshot.volumeId)?.state !== 'completed') started.set(snapshot.volumeId, snapshot);
    }
    const listUnstarted = () =>
      volumes.filter(({ volumeId }) => !started.has(volumeId) && failures.get(volumeId)?.retryAt !== Infinity);
    await forEachLimited(listUnstarted(), concurrency, async ({ volumeId, pvName, namespace, name }) => {
      const { count = 0, retryAt = 0 } = failures.get(volumeId) ?? {};
      if (pace.now() >= deadline || pace.now() < retryAt) return;
      pace.signal().throwIfAborted();
      const tags = {
        ...clusterTags(input.clusterName),
        ...recoveryResourceTags(recoveryId, pvName),
        ...{ [claimTags.namespace]: namespace, [claimTags.name]: name },
        ...(isEarly && { [earlyTag]: 'true' }),
      };
      try {
        started.set(volumeId, await region.createSnapshot(volumeId, tags));
      } catch (cause) {
        if (!(cause instanceof RekindleError) || cause.code === 'attempt-unconfirmed') throw cause;
        error = cause.message.slice(0, 300);
        const isFinal = cause.retryable
          ? cause.code !== 'throttled' && pace.now() - pace.began() >= maxOutageMs
          : count + 1 >= maxRejections;
        const delayMs = isFinal ? Infinity : Math.min(longestRetryMs, pauses.firstMs * 1.5 ** count);
        failures.set(volumeId, { count: count + 1, retryAt: pace.now() + delayMs });
      }
    });
    const snapshots = [...started.values()];
    const pending = snapshots.filter(({ state }) => state === 'pending');
    const unstarted = new Set(listUnstarted().map(({ volumeId }) => volumeId));
    const open = unstarted.size + pending.length;
    const completed = snapshots.filter(isRestorable);
    const isOver = open === 0 || pace.now() >= deadline;
    const isInterim =
      !isOver &&
      pace.now() >= pace.began() + gatherSeconds * 1000 &&
      sets.some((set) =>
        set.every(({ volumeId }) => !unstarted.has(volumeId) && started.get(volumeId)?.state !== 'pending'),
      );
    if (isOver || isInterim) {
      return {
        ...(isInterim && { isInterim }),
        completed: Object.fromEntries(completed.map((one) => [one.volumeId, toZoneSnapshot(one)])),
        pending: Object.fromEntries([
          ...pending.map((one) => [one.volumeId, one.progressPercent ?? 0]),
          // The next call tries to start these again.
          ...(isInterim ? [...unstarted].map((id) => [id, 0]) : []),
        ]),
        error: started.size === volumes.length ? null : error,
      };
    }
    pace.report(
      `${completed.length} of ${plural(volumes.length, 'snapshot')} completed${unstarted.size > 0 ? `; retrying ${unstarted.size}: ${error}` : ''}`,
    );
    await pace.sleep(Math.min(pause, Math.max(0, deadline - pace.now())));
  }
}
