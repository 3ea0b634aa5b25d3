/**
 * What the nominal size of a volume does to times and quotas. A volume counts as full, whatever its directory holds. README.md has the
 * source of each figure.
 */
import type { World } from '../front/world.ts';
import { AwsFailure } from '../wire/failure.ts';
import { liesIn, type Snapshot, snapshotState, tierOf } from './snapshot.ts';
import type { Volume } from './volume.ts';

/** MiB/s. */
export const rates = { firstRead: 5, initialization: 17, snapshot: 17, copy: 17, timeBasedCopy: 500 } as const;

const quotas = { initializationMiBps: 5_000, pendingSnapshots: 5, pendingHddSnapshots: 1, archiveRestores: 5 } as const;

function scale({ timing: { dataSpeed } }: World, seconds: number): number {
  return dataSpeed === 0 ? 0 : (seconds * 1000) / dataSpeed;
}

/** The earlier snapshots that a new one can build on: in its account and region, not archived, and under its key. */
function listBases(world: World, { content, ownerId, region, kmsKeyId }: Snapshot): Snapshot[] {
  return [...world.snapshots.values()].filter(
    (one) =>
      content !== undefined &&
      one.content?.origin === content.origin &&
      one.ownerId === ownerId &&
      liesIn(one, region) &&
      one.kmsKeyId === kmsKeyId &&
      one.failed === undefined &&
      tierOf(one, world.now()) === 'standard',
  );
}

/** Delays a new snapshot or copy by its changed data, and until the ones that it builds on have completed. */
export function withTransferTime(
  world: World,
  snapshot: Snapshot,
  kind: 'snapshot' | 'copy',
  completionMinutes?: number,
): Snapshot {
  const { pendingPercent, dataSpeed } = world.timing;
  const shown = { ...snapshot, ...(pendingPercent !== null && { pendingPercent }) };
  if (dataSpeed === 0) return shown;
  const bases = listBases(world, snapshot);
  const getWritten = ({ content }: Snapshot): number => content?.writtenGiB ?? 0;
  const mebibytes =
    1024 * Math.min(snapshot.volumeSize, ...bases.map((one) => Math.abs(getWritten(snapshot) - getWritten(one))));
  const seconds =
    completionMinutes === undefined
      ? mebibytes / rates[kind]
      : Math.max(completionMinutes * 60, mebibytes / rates.timeBasedCopy);
  const begin = Math.max(snapshot.completesAt, ...bases.map(({ completesAt }) => completesAt));
  return { ...shown, completesAt: begin + scale(world, seconds) };
}

export function checkPendingSnapshots(world: World, { id, type }: Volume): void {
  const limit = type === 'st1' || type === 'sc1' ? quotas.pendingHddSnapshots : quotas.pendingSnapshots;
  const pending = [...world.snapshots.values()].filter(
    (one) => one.volumeId === id && snapshotState(one, world.now()) === 'pending',
  );
  if (pending.length >= limit)
    throw new AwsFailure(
      'ConcurrentSnapshotLimitExceeded',
      'Maximum allowed in-progress snapshots for a single volume exceeded.',
    );
}

export function checkArchiveRestores(world: World): void {
  const running = [...world.snapshots.values()].filter(
    ({ ownerId, unarchivedAt = 0 }) => ownerId === world.accountId && unarchivedAt > world.now(),
  );
  if (running.length >= quotas.archiveRestores)
    throw new AwsFailure('ResourceLimitExceeded', 'Too many snapshots are being restored from the archive.');
}

export function isInitializing({ initializedAt = 0 }: Volume, now: number): boolean {
  return now < initializedAt;
}

/** The milliseconds in which a new volume loads its snapshot. @throws AwsFailure if its rate exceeds what is left of the region's quota */
export function planInitialization(
  world: World,
  { zone, initializationRate: rate }: Pick<Volume, 'zone' | 'initializationRate'>,
  { volumeSize, fastRestoreZones }: Snapshot,
): number {
  if (rate === undefined)
    return fastRestoreZones?.includes(zone) ? 0 : scale(world, (volumeSize * 1024) / rates.initialization);
  const inUse = [...world.volumes.values()]
    .filter((one) => isInitializing(one, world.now()) && one.zone.startsWith(world.region))
    .reduce((sum, { initializationRate = 0 }) => sum + initializationRate, 0);
  if (inUse + rate > quotas.initializationMiBps)
    throw new AwsFailure(
      'ResourceLimitExceeded',
      'The cumulative volume initialization rate of the region is exceeded.',
    );
  return (((volumeSize * 1024) / rate) * 1000) / (world.timing.dataSpeed || 1);
}
