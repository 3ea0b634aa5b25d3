/** Reads the state of the backups' EBS snapshots. Part of a planner. */

import type { SnapshotFacts } from '../../../activities/aws/ec2/contract.ts';
import type { KeyStatesInput } from '../../../activities/protection/contract.ts';
import type { SavedVolume } from '../../../activities/velero/backup/contract.ts';
import { ebsSnapshots, isEbsSnapshot } from '../../../contracts/ebs-driver.ts';
import { deadlines } from '../../../contracts/protection/deadlines.ts';
import { groupBy } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { surveySnapshots } from '../../shared/restore-points/proxies.ts';
import { secondsSince } from './answer.ts';
import { findSnapshots } from './assess.ts';
import { chooseBackups, type Inspect } from './choose-backups.ts';
import { describeSnapshotUser } from './evaluate-keys.ts';
import type { BackupPreview, CheckedBackup, UnusableSnapshot } from './facts.ts';

/** The limit of the activities. */
const idsAtOnce = 400;
/** Reaches beyond the deadline with a backup every 5 minutes. */
const snapshotsPerVolume = 100;
/** Each earlier backup is a download. */
const maxPredecessors = 4;

export interface SnapshotStates {
  readonly completed: readonly string[];
  readonly unusable: Readonly<Record<string, UnusableSnapshot>>;
  readonly keyUses: KeyStatesInput['uses'];
}

interface BackupSource {
  /** The backups of each namespace, newest first. */
  readonly candidates: ReadonlyMap<string, readonly CheckedBackup[]>;
  readonly inspect: Inspect;
}

export async function readSnapshotStates(
  region: string,
  backups: readonly BackupPreview[],
  source: BackupSource,
): Promise<SnapshotStates> {
  const owners = new Map(listVolumes(backups).map(({ handle, namespace, claim }) => [handle, `${namespace}/${claim}`]));
  const snapshots = await getSnapshots(region, ebsSnapshots([...owners.keys()]));
  const pending = snapshots.flatMap(({ state, volumeId }) => (state === 'pending' && volumeId) || []);
  const earlier = await findUnreplacedFailures(region, pending);
  const uploading = snapshots.filter(({ state, volumeId }) => state === 'pending' && !earlier.has(volumeId));
  const removed = await findRemovedPredecessors(
    region,
    backups,
    new Set(uploading.map((one) => one.snapshotId)),
    source,
  );
  return {
    completed: snapshots.filter(isUsable).map(({ snapshotId }) => snapshotId),
    unusable: Object.fromEntries(
      snapshots
        .filter((one) => !isUsable(one))
        .map((one) => [
          one.snapshotId,
          removed.get(one.snapshotId) ?? describe((one.state === 'pending' && earlier.get(one.volumeId)) || one),
        ]),
    ),
    keyUses: snapshots.flatMap(({ snapshotId, kmsKeyId: key }) =>
      key ? { key, region, user: describeSnapshotUser(owners.get(snapshotId) ?? '') } : [],
    ),
  };
}

function listVolumes(backups: readonly BackupPreview[]): SavedVolume[] {
  return backups.flatMap(({ volumes }) => (volumes.kind === 'answer' ? volumes.answer : []));
}

function isUsable({ state, storageTier }: SnapshotFacts): boolean {
  return state === 'completed' && storageTier !== 'archive';
}

/**
 * By the ID of a pending snapshot: the last one of its volume that is not pending, if it was deleted or archived. A
 * check that always runs just after the backup would otherwise never notice a job that removes snapshots.
 */
async function findRemovedPredecessors(
  region: string,
  backups: readonly BackupPreview[],
  pendingIds: ReadonlySet<string | null>,
  source: BackupSource,
  limit = maxPredecessors,
): Promise<ReadonlyMap<string | null, UnusableSnapshot>> {
  if (pendingIds.size === 0 || limit === 0) return new Map();
  const { candidates, inspect } = source;
  const pending = new Map<string, string | null>();
  const older = new Map<string, readonly CheckedBackup[]>();
  for (const backup of backups) {
    for (const { namespace, volume, handle } of listVolumes([backup]).filter((one) => pendingIds.has(one.handle))) {
      const all = candidates.get(namespace) ?? [];
      pending.set(volume, handle);
      older.set(namespace, all.slice(all.findIndex(({ name }) => name === backup.name) + 1));
    }
  }
  const { backups: previousBackups } = await chooseBackups(older, inspect);
  const previous = listVolumes(previousBackups).filter((one) => pending.has(one.volume));
  const found = await getSnapshots(region, ebsSnapshots(previous.map(({ handle }) => handle)));
  const byId = new Map(found.map((one) => [one.snapshotId, one]));
  const alsoPending = new Set(found.filter(({ state }) => state === 'pending').map((one) => one.snapshotId));
  const removedBefore = await findRemovedPredecessors(region, previousBackups, alsoPending, source, limit - 1);
  const removed = new Map<string | null, UnusableSnapshot>();
  for (const { volume, handle } of previous) {
    if (!isEbsSnapshot(handle)) continue;
    const [snapshot, successor = null] = [byId.get(handle), pending.get(volume)];
    const earlier = removedBefore.get(handle);
    if (earlier !== undefined) removed.set(successor, earlier);
    else if (snapshot === undefined) removed.set(successor, { snapshotId: handle, state: 'missing', startedAt: null });
    else if (snapshot.storageTier === 'archive') removed.set(successor, describe(snapshot));
  }
  return removed;
}

function describe({ snapshotId, state, startedAt, stateMessage }: SnapshotFacts): UnusableSnapshot {
  return {
    snapshotId,
    state: state === 'completed' ? 'archived' : state,
    startedAt,
    ...(stateMessage && { message: vendorMessage(stateMessage, 300) }),
  };
}

async function getSnapshots(region: string, ids: readonly string[]): Promise<SnapshotFacts[]> {
  const found: SnapshotFacts[] = [];
  for (let from = 0; from < ids.length; from += idsAtOnce)
    found.push(...(await findSnapshots({ region, snapshotHandles: ids.slice(from, from + idsAtOnce) })).candidates);
  return found;
}

/**
 * For each volume, a snapshot that failed or is overdue, and that no completed one has replaced. With frequent backups,
 * the newest snapshot may be within its deadline at every check although none ever completes.
 */
async function findUnreplacedFailures(
  region: string,
  volumes: readonly string[],
): Promise<ReadonlyMap<string | null, SnapshotFacts>> {
  const now = Date.now();
  const ids: string[] = [];
  for (let from = 0; from < volumes.length; from += idsAtOnce) {
    const volumeIds = volumes.slice(from, from + idsAtOnce);
    const survey = await surveySnapshots({
      region,
      volumeIds,
      snapshotIds: [],
      namespaces: [],
      keep: snapshotsPerVolume,
    });
    for (const newestFirst of groupBy(survey.snapshots, ({ volumeId }) => volumeId).values()) {
      const settled = newestFirst.find(
        ({ state, startedAt }) => state !== 'pending' || secondsSince(startedAt ?? '', now) > deadlines.snapshot,
      );
      if (settled?.state === 'pending' || settled?.state === 'error') ids.push(settled.snapshotId);
    }
  }
  return new Map((await getSnapshots(region, ids)).map((one) => [one.volumeId, one]));
}
