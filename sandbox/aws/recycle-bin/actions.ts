/** EC2's calls for deleted volumes and snapshots. Other calls do not see a resource while it is in the Recycle Bin. */
import { homeRegion } from '../account.ts';
import { checkedId, requestedIds, requestedPage, stopDryRun } from '../ec2/request.ts';
import { liesIn, type Snapshot, snapshotXml } from '../ec2/snapshot.ts';
import { type Action, type Actions, succeeded } from '../front/action.ts';
import type { World } from '../front/world.ts';
import { AwsFailure } from '../wire/failure.ts';
import { page } from '../wire/pages.ts';
import type { QueryParameters } from '../wire/query.ts';
import { type Binned, findRetention } from './rules.ts';

/** Moves a volume to the Recycle Bin if a rule retains it. Returns false otherwise. */
export function binVolume(world: World, id: string): boolean {
  const volume = world.volumes.get(id);
  if (volume === undefined || volume.root || volume.failing || !volume.dataReady) return false;
  const binned = findRetention(world, 'EBS_VOLUME', homeRegion, { ...volume, attachments: [] });
  if (binned === null) return false;
  world.binnedVolumes.put(id, binned);
  world.directories.binVolume(id);
  return world.volumes.delete(id);
}

export function binSnapshot(world: World, snapshot: Snapshot): boolean {
  if (!snapshot.dataReady || snapshot.failed !== undefined) return false;
  const binned = findRetention(world, 'EBS_SNAPSHOT', snapshot.region ?? homeRegion, snapshot);
  if (binned === null) return false;
  world.binnedSnapshots.put(snapshot.id, binned);
  return world.snapshots.delete(snapshot.id);
}

/** Permanently deletes the resources whose retention period has ended. */
export function expireBinned(world: World): void {
  for (const [id, { exitTime }] of world.binnedVolumes.entries())
    if (exitTime <= world.now() && world.binnedVolumes.delete(id)) void world.directories.deleteVolume(id);
  for (const [id, { exitTime }] of world.binnedSnapshots.entries())
    if (exitTime <= world.now() && world.binnedSnapshots.delete(id)) void world.directories.deleteSnapshot(id);
}

function getPage<Resource extends { readonly id: string }>(
  all: Iterable<Binned<Resource>>,
  ids: readonly string[],
  parameters: QueryParameters,
  most: number,
) {
  const asked = requestedPage(parameters, { least: 5, most, idsGiven: false });
  stopDryRun(parameters);
  const found = [...all].filter(({ resource }) => ids.length === 0 || ids.includes(resource.id));
  return page(found, ({ enterTime, resource }) => ({ order: enterTime, key: resource.id }), asked);
}

function retentionXml({ enterTime, exitTime }: Binned<unknown>) {
  return { recycleBinEnterTime: new Date(enterTime), recycleBinExitTime: new Date(exitTime) };
}

const listVolumes: Action = (world, parameters) => {
  const ids = requestedIds(parameters, 'VolumeId', 'vol', 'volumes');
  const { entries, nextToken } = getPage(world.binnedVolumes.values(), ids, parameters, 500);
  const volumeSet = entries.map((binned) => ({
    volumeId: binned.resource.id,
    volumeType: binned.resource.type,
    state: 'deleted',
    size: binned.resource.size,
    iops: binned.resource.iops,
    throughput: binned.resource.throughput,
    availabilityZone: binned.resource.zone,
    availabilityZoneId: binned.resource.zoneId,
    snapshotId: binned.resource.snapshotId,
    createTime: new Date(binned.resource.createTime),
    ...retentionXml(binned),
  }));
  return { volumeSet, nextToken };
};

const restoreVolume: Action = (world, parameters) => {
  const id = checkedId(parameters.required('VolumeId'), 'vol', 'volumeId');
  const binned = world.binnedVolumes.get(id);
  if (!binned) throw new AwsFailure('InvalidVolume.NotFound', `The volume '${id}' is not in the Recycle Bin.`);
  stopDryRun(parameters);
  world.directories.restoreVolume(id);
  world.volumes.put(id, binned.resource);
  world.binnedVolumes.delete(id);
  return succeeded;
};

const listSnapshots: Action = (world, parameters) => {
  const ids = requestedIds(parameters, 'SnapshotId', 'snap', 'snapshotId');
  const inRegion = [...world.binnedSnapshots.values()].filter(({ resource }) => liesIn(resource));
  const { entries, nextToken } = getPage(inRegion, ids, parameters, 1_000);
  const snapshotSet = entries.map((binned) => ({
    snapshotId: binned.resource.id,
    description: binned.resource.description,
    volumeId: binned.resource.volumeId,
    ...retentionXml(binned),
  }));
  return { snapshotSet, nextToken };
};

const restoreSnapshot: Action = (world, parameters) => {
  const id = checkedId(parameters.required('SnapshotId'), 'snap', 'snapshotId');
  const snapshot = world.binnedSnapshots.get(id)?.resource;
  if (!snapshot || !liesIn(snapshot))
    throw new AwsFailure('InvalidSnapshot.NotFound', `The snapshot '${id}' is not in the Recycle Bin.`);
  stopDryRun(parameters);
  world.snapshots.put(id, snapshot);
  world.binnedSnapshots.delete(id);
  const { snapshotId, description, encrypted, ownerId, progress, startTime, status, volumeId, volumeSize } =
    snapshotXml(snapshot, world.now(), world.accountId);
  return { snapshotId, description, encrypted, ownerId, progress, startTime, status, volumeId, volumeSize };
};

export const recycleBinActions: Actions = {
  ListVolumesInRecycleBin: listVolumes,
  RestoreVolumeFromRecycleBin: restoreVolume,
  ListSnapshotsInRecycleBin: listSnapshots,
  RestoreSnapshotFromRecycleBin: restoreSnapshot,
};
