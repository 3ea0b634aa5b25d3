/** Restores an application from what the buckets, EC2 and KMS hold, and compares the result with what it wrote. */
import { gunzipSync } from 'node:zlib';
import { type Bucket, type Cloud, type Data, getSnapshotState, isIn, type Place, type Snapshot } from '../aws/cloud.ts';
import { hour } from '../clock.ts';
import type { Application } from './model.ts';

const snapshotDeadlineMs = 6 * hour;
const testRestMs = 20 * hour;
/** Each follow-up tests one PVC, and a cluster has up to eight. */
const testQueueMs = 3 * hour;

export interface RestoreResult {
  /** The start of the writes that it loses, in epoch milliseconds. */
  readonly losesFrom: number;
  /** The part that loses the most, such as `the objects` or `PVC data-db1-0`. */
  readonly weakest: string;
}

/** Combines the newest usable objects with the newest usable snapshot of each PVC, as an operator could. */
export function restore(
  cloud: Cloud,
  place: Place,
  buckets: readonly Bucket[],
  application: Application,
  canStart = (data: Data) => !data.cannotStart || !isTestDue(cloud, data),
): RestoreResult {
  const snapshots = [...cloud.snapshots.values()].filter((one) => isIn(one, place));
  const volumes = snapshots.flatMap((one) => createVolume(cloud, one, snapshots) ?? []);
  // Without any backup, everything since the creation is lost.
  const parts = [
    { weakest: 'the objects', losesFrom: Math.max(application.createdAt, ...listObjectTimes(buckets, application)) },
    ...application.pvcs.map(({ name, writer, createdAt }) => ({
      weakest: `PVC ${name}`,
      losesFrom: Math.max(
        createdAt,
        ...volumes.filter((data) => data.writer === writer && canStart(data)).map((data) => data.writtenUntil),
      ),
    })),
  ];
  return parts.reduce((worst, part) => (part.losesFrom < worst.losesFrom ? part : worst));
}

/** A PVC is tested once a day. Until the next test, nothing can show that its data does not start. */
function isTestDue({ passedTests }: Cloud, { writer, writtenUntil }: Data): boolean {
  return writtenUntil >= (passedTests.get(writer) ?? 0) + testRestMs && Date.now() >= writtenUntil + testQueueMs;
}

/** Null if EC2 cannot create a volume from the snapshot. An archived one takes up to 72 h to come back. */
function createVolume(cloud: Cloud, snapshot: Snapshot, all: readonly Snapshot[]): Data | null {
  const state = getSnapshotState(snapshot);
  const isUsable = state === 'pending' ? isWorthWaitingFor(snapshot, all) : state === 'completed';
  return isUsable && !snapshot.isArchived && cloud.keys.get(snapshot.keyArn)?.state === 'Enabled'
    ? snapshot.data
    : null;
}

/**
 * A pending snapshot has its data, and a restore can wait for it. One that is going to fail looks the same until its
 * deadline, unless the volume's latest snapshot with a known end has failed too.
 */
function isWorthWaitingFor(snapshot: Snapshot, all: readonly Snapshot[]): boolean {
  const succeeds = ({ startedAt, endsAt, error }: Snapshot) =>
    error === undefined && endsAt - startedAt <= snapshotDeadlineMs;
  const isKnown = ({ startedAt, endsAt }: Snapshot) => Date.now() >= Math.min(endsAt, startedAt + snapshotDeadlineMs);
  if (succeeds(snapshot)) return true;
  const known = all.findLast((one) => one.data.writer === snapshot.data.writer && isKnown(one));
  return !isKnown(snapshot) && (known === undefined || succeeds(known));
}

/** When each backup that can restore the application's objects was taken. */
function listObjectTimes(buckets: readonly Bucket[], { name }: Application): number[] {
  const wanted = [
    `resources/configmaps/namespaces/${name}/release.json`,
    `resources/deployments.apps/namespaces/${name}/web.json`,
  ];
  return buckets.flatMap(({ objects }) =>
    [...objects].flatMap(([key, { body }]) => {
      const record = key.endsWith('.tar.gz') && objects.get(key.replace(/[^/]+$/, 'velero-backup.json'));
      if (!record || !wanted.every((path) => listArchive(body).has(path))) return [];
      return Date.parse(JSON.parse(record.body.toString()).status.startTimestamp);
    }),
  );
}

const archives = new WeakMap<Buffer, ReadonlySet<string>>();
const blockBytes = 512;

/** The paths in a tar.gz file; none if it is damaged. */
function listArchive(packed: Buffer): ReadonlySet<string> {
  if (archives.has(packed)) return archives.get(packed);
  const paths = new Set<string>();
  archives.set(packed, paths);
  let tar: Buffer;
  try {
    tar = gunzipSync(packed);
  } catch {
    return paths;
  }
  const readField = (start: number, bytes: number) => tar.toString('utf8', start, start + bytes).split('\0')[0];
  for (let at = 0; readField(at, 100) !== ''; ) {
    paths.add(readField(at, 100));
    at += blockBytes * (1 + Math.ceil(Number.parseInt(readField(at + 124, 12), 8) / blockBytes));
  }
  return paths;
}
