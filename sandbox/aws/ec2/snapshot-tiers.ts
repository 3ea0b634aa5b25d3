/** The archive tier and Fast Snapshot Restore. A restore from the archive takes as long as a new snapshot, and never expires. */

import type { Actions } from '../front/action.ts';
import type { World } from '../front/world.ts';
import { AwsFailure } from '../wire/failure.ts';
import type { QueryParameters } from '../wire/query.ts';
import { filterTest, readFilters } from './filters.ts';
import { stopDryRun } from './request.ts';
import { checkArchiveRestores } from './sizes.ts';
import { type Snapshot, tierOf } from './snapshot.ts';
import { ownSnapshot } from './snapshot-actions.ts';

function filtered(world: World, parameters: QueryParameters): Snapshot[] {
  const test = filterTest(readFilters(parameters), ['snapshot-id', 'state']);
  return [...world.snapshots.values()].filter(({ id, tags }) =>
    test({ tags, values: { 'snapshot-id': () => [id], state: () => ['enabled'] } }),
  );
}

function tieringOf({ storageTier, unarchivedAt }: Snapshot, now: number): string | undefined {
  if (unarchivedAt === undefined) return storageTier && 'archival-completed';
  return now < unarchivedAt ? 'temporary-restore-in-progress' : 'temporary-restore-completed';
}

export const snapshotTierActions: Actions = {
  RestoreSnapshotTier(world, parameters) {
    const snapshot = ownSnapshot(world, parameters.required('SnapshotId'));
    stopDryRun(parameters);
    if (tieringOf(snapshot, world.now()) !== 'archival-completed')
      throw new AwsFailure('IncorrectState', `Snapshot '${snapshot.id}' is not archived, or is being restored.`);
    checkArchiveRestores(world);
    world.snapshots.put(snapshot.id, { ...snapshot, unarchivedAt: world.now() + world.timing.snapshotPending });
    return { snapshotId: snapshot.id };
  },
  DescribeSnapshotTierStatus: (world, parameters) => ({
    snapshotTierStatusSet: filtered(world, parameters).map((snapshot) => ({
      snapshotId: snapshot.id,
      storageTier: tierOf(snapshot, world.now()),
      lastTieringOperationStatus: tieringOf(snapshot, world.now()),
    })),
  }),
  DescribeFastSnapshotRestores: (world, parameters) => ({
    fastSnapshotRestoreSet: filtered(world, parameters).flatMap(({ id, fastRestoreZones = [] }) =>
      fastRestoreZones.map((availabilityZone) => ({ snapshotId: id, availabilityZone, state: 'enabled' })),
    ),
  }),
};
