import { awsManagedEbsKey } from '../account.ts';
import { type Action, type Actions, succeeded } from '../front/action.ts';
import { snapshotKeyActions } from '../front/kms-requests.ts';
import { newId, type World } from '../front/world.ts';
import { binSnapshot } from '../recycle-bin/actions.ts';
import { AwsFailure } from '../wire/failure.ts';
import { page } from '../wire/pages.ts';
import type { QueryParameters } from '../wire/query.ts';
import { getSnapshotEnd } from '../zones/outage.ts';
import { type Filterable, filterTest, readFilters } from './filters.ts';
import { checkedId, requestedIds, requestedPage, requestedTags, stopDryRun } from './request.ts';
import { checkPendingSnapshots, withTransferTime } from './sizes.ts';
import {
  getLockState,
  liesIn,
  mayUse,
  type Snapshot,
  SnapshotState,
  snapshotProgress,
  snapshotState,
  snapshotXml,
  tierOf,
} from './snapshot.ts';
import { tagSet, VolumeState, volumeState } from './volume.ts';
import { requiredVolume } from './volume-actions.ts';

/** What AWS shows as the source of a copied snapshot: an id that belongs to no volume. */
const arbitraryVolumeId = 'vol-ffffffff';

/** For each destination region of an account. */
const maxConcurrentCopies = 20;

/** Stands in for the tens of thousands of public snapshots in a region. */
const publicSnapshotPages = 20;

function snapshotNotFound(id: string): AwsFailure {
  return new AwsFailure('InvalidSnapshot.NotFound', `The snapshot '${id}' does not exist.`);
}

function usableSnapshot(world: World, id: string, region = world.region): Snapshot {
  const snapshot = world.snapshots.get(checkedId(id, 'snap', 'snapshotId'));
  if (!snapshot || !mayUse(snapshot, world.accountId) || !liesIn(snapshot, region)) throw snapshotNotFound(id);
  return snapshot;
}

export function ownSnapshot(world: World, id: string): Snapshot {
  const snapshot = usableSnapshot(world, id);
  if (snapshot.ownerId !== world.accountId) {
    throw new AwsFailure('AuthFailure', `Not authorized for images: [${id}]`, 403);
  }
  return snapshot;
}

/** Runs the copy of a snapshot's data and records how it ended. */
async function saveData(world: World, id: string, copy: () => Promise<void>): Promise<void> {
  let failed: string | undefined;
  try {
    await copy();
  } catch (error) {
    failed = `The data could not be copied: ${error instanceof Error ? error.message : String(error)}`;
  }
  const current = world.snapshots.get(id);
  if (!current) return world.directories.deleteSnapshot(id);
  world.snapshots.put(id, { ...current, dataReady: true, ...(failed !== undefined && { failed }) });
}

const createSnapshot: Action = async (world, parameters) => {
  const volume = requiredVolume(world, parameters.required('VolumeId'));
  const state = volumeState(volume, world.now());
  if (state !== VolumeState.available && state !== VolumeState.inUse) {
    throw new AwsFailure('IncorrectState', `Volume '${volume.id}' is in the '${state}' state.`);
  }
  const tags = requestedTags(parameters, 'snapshot');
  stopDryRun(parameters);
  const now = world.now();
  checkPendingSnapshots(world, volume);
  const content = { origin: volume.id, writtenGiB: volume.writtenGiB ?? 0 };
  const snapshot = withTransferTime(
    world,
    { ...snapshotOf(world, parameters, now, tags, volume.id, volume), content },
    'snapshot',
  );
  world.snapshots.put(snapshot.id, snapshot);
  await saveData(world, snapshot.id, () => world.directories.createSnapshot(snapshot.id, volume.id));
  // EC2 reports no progress in this reply.
  return { ...snapshotXml(snapshot, now, world.accountId), progress: '' };
};

function snapshotOf(
  world: World,
  parameters: QueryParameters,
  now: number,
  tags: Record<string, string>,
  volumeId: string,
  source: { size: number; encrypted: boolean; kmsKeyId?: string },
): Snapshot {
  return {
    id: newId('snap'),
    volumeId,
    ownerId: world.accountId,
    region: world.region,
    description: parameters.get('Description') ?? '',
    volumeSize: source.size,
    encrypted: source.encrypted,
    ...(source.kmsKeyId !== undefined && { kmsKeyId: source.kmsKeyId }),
    startTime: now,
    completesAt: getSnapshotEnd(world, world.volumes.get(volumeId), now),
    dataReady: false,
    tags,
    public: false,
    sharedWith: [],
  };
}

const copySnapshot: Action = async (world, parameters, mayUseKey) => {
  const source = usableSnapshot(world, parameters.required('SourceSnapshotId'), parameters.required('SourceRegion'));
  const state = snapshotState(source, world.now());
  if (state !== SnapshotState.completed)
    throw new AwsFailure('IncorrectState', `Snapshot is in invalid state - ${state}`);
  const tags = requestedTags(parameters, 'snapshot');
  const minutes = parameters.integer('CompletionDurationMinutes');
  if (minutes !== undefined && (minutes < 15 || minutes > 2_880 || minutes % 15 !== 0))
    throw new AwsFailure('InvalidParameterValue', 'CompletionDurationMinutes must be 15 to 2880, in steps of 15.');
  stopDryRun(parameters);
  const isLocal = (one: Snapshot) => one.ownerId === world.accountId && liesIn(one, world.region);
  const running = [...world.snapshots.values()].filter(
    (one) => isLocal(one) && one.volumeId === arbitraryVolumeId && snapshotState(one, world.now()) === 'pending',
  );
  if (running.length >= maxConcurrentCopies) {
    const message = `Too many snapshot copies in progress. The limit is ${maxConcurrentCopies} for this destination region.`;
    throw new AwsFailure('ResourceLimitExceeded', message);
  }
  const encrypted = source.encrypted || parameters.boolean('Encrypted') === true;
  const kmsKeyId =
    parameters.get('KmsKeyId') ??
    (isLocal(source) ? source.kmsKeyId : undefined) ??
    awsManagedEbsKey(world.accountId, world.region);
  const started = snapshotOf(world, parameters, world.now(), tags, arbitraryVolumeId, {
    size: source.volumeSize,
    encrypted,
    ...(encrypted && kmsKeyId !== undefined && { kmsKeyId }),
  });
  // A snapshot that was encrypted again shares no blocks with any other.
  const content = isLocal(source) && source.kmsKeyId !== started.kmsKeyId ? undefined : source.content;
  const copy = withTransferTime(world, { ...started, content }, 'copy', minutes);
  world.snapshots.put(copy.id, copy);
  // KMS keys are regional, and EC2 checks the key only after it has accepted the call.
  const keyRegion = /^arn:[^:]+:kms:([^:]+):/.exec(kmsKeyId)?.[1] ?? world.region;
  const hasKeys =
    keyRegion === world.region && [source, copy].every((one) => mayUseKey(one.kmsKeyId, snapshotKeyActions));
  if (!hasKeys) world.snapshots.put(copy.id, { ...copy, failed: 'Given key ID is not accessible' });
  else await saveData(world, copy.id, () => world.directories.copySnapshot(copy.id, source.id));
  return { snapshotId: copy.id, tagSet: tagSet(tags) };
};

const deleteSnapshot: Action = (world, parameters) => {
  const snapshot = ownSnapshot(world, parameters.required('SnapshotId'));
  stopDryRun(parameters);
  if (snapshot.lock !== undefined && getLockState(snapshot.lock, world.now()) !== 'expired')
    throw new AwsFailure('SnapshotLocked', `The snapshot '${snapshot.id}' is locked and cannot be deleted.`);
  if (binSnapshot(world, snapshot)) return succeeded;
  world.snapshots.delete(snapshot.id);
  if (snapshot.dataReady) void world.directories.deleteSnapshot(snapshot.id);
  return succeeded;
};

const snapshotFilters = [
  'description',
  'encrypted',
  'owner-alias',
  'owner-id',
  'progress',
  'snapshot-id',
  'start-time',
  'status',
  'storage-tier',
  'volume-id',
  'volume-size',
];

function filterable(snapshot: Snapshot, now: number, accountId: string): Filterable {
  return {
    tags: snapshot.ownerId === accountId ? snapshot.tags : {},
    values: {
      description: () => [snapshot.description],
      encrypted: () => [snapshot.encrypted],
      'owner-alias': () => [],
      'owner-id': () => [snapshot.ownerId],
      progress: () => [snapshotProgress(snapshot, now)],
      'snapshot-id': () => [snapshot.id],
      'start-time': () => [new Date(snapshot.startTime).toISOString()],
      status: () => [snapshotState(snapshot, now)],
      'storage-tier': () => [tierOf(snapshot, now)],
      'volume-id': () => [snapshot.volumeId],
      'volume-size': () => [snapshot.volumeSize],
    },
  };
}

/** Owner.N: `self`, or account ids; what is not the caller's is shown only when it may be used. */
function ownerTest(parameters: QueryParameters, accountId: string): (snapshot: Snapshot) => boolean {
  const owners = parameters.list('Owner').map((owner) => (owner === 'self' ? accountId : owner));
  const restorableBy = parameters.list('RestorableBy').map((user) => (user === 'self' ? accountId : user));
  return (snapshot) =>
    mayUse(snapshot, accountId) &&
    (owners.length === 0 || owners.includes(snapshot.ownerId)) &&
    (restorableBy.length === 0 ||
      restorableBy.some((user) => (user === 'all' ? snapshot.public : mayUse({ ...snapshot, public: false }, user))));
}

const describeSnapshots: Action = (world, parameters) => {
  const ids = requestedIds(parameters, 'SnapshotId', 'snap', 'snapshotId');
  const asked = requestedPage(parameters, { least: 5, most: 1_000, idsGiven: ids.length > 0 });
  const test = filterTest(readFilters(parameters), snapshotFilters);
  stopDryRun(parameters);
  for (const id of ids) usableSnapshot(world, id);
  const now = world.now();
  const owned = ownerTest(parameters, world.accountId);
  const wanted = new Set(ids);
  const found = [...world.snapshots.values()].filter(
    (snapshot) =>
      (wanted.size === 0 || wanted.has(snapshot.id)) &&
      owned(snapshot) &&
      liesIn(snapshot, world.region) &&
      test(filterable(snapshot, now, world.accountId)),
  );
  const isScoped = [...parameters.list('Owner'), ...parameters.list('RestorableBy')].some((user) => user !== 'all');
  const emptyPages = isScoped || asked.maxResults === undefined ? asked.emptyPages : publicSnapshotPages;
  const shown = page(found, (snapshot) => ({ order: snapshot.startTime, key: snapshot.id }), { ...asked, emptyPages });
  return {
    snapshotSet: shown.entries.map((snapshot) => snapshotXml(snapshot, now, world.accountId)),
    nextToken: shown.nextToken,
  };
};

const describeSnapshotAttribute: Action = (world, parameters) => {
  const snapshot = ownSnapshot(world, parameters.required('SnapshotId'));
  stopDryRun(parameters);
  return {
    snapshotId: snapshot.id,
    createVolumePermission: [
      ...(snapshot.public ? [{ group: 'all' }] : []),
      ...snapshot.sharedWith.map((userId) => ({ userId })),
    ],
  };
};

/** ModifySnapshotAttribute takes them in two forms. */
export function readPermissionChanges(parameters: QueryParameters, kind: 'Add' | 'Remove') {
  const read = (field: string, list: string) => [
    ...parameters.structures(`CreateVolumePermission.${kind}`).flatMap((entry) => entry.get(field) ?? []),
    ...(parameters.get('OperationType') === kind.toLowerCase() ? parameters.list(list) : []),
  ];
  return { users: read('UserId', 'UserId'), groups: read('Group', 'UserGroup') };
}

const modifySnapshotAttribute: Action = (world, parameters) => {
  const snapshot = ownSnapshot(world, parameters.required('SnapshotId'));
  const [added, removed] = [readPermissionChanges(parameters, 'Add'), readPermissionChanges(parameters, 'Remove')];
  stopDryRun(parameters);
  if (added.users.length > 0 && snapshot.kmsKeyId === awsManagedEbsKey(world.accountId, world.region))
    throw new AwsFailure('OperationNotPermitted', 'Encrypted snapshots with EBS default key cannot be shared');
  world.snapshots.put(snapshot.id, {
    ...snapshot,
    public: (snapshot.public || added.groups.includes('all')) && !removed.groups.includes('all'),
    sharedWith: [...new Set([...snapshot.sharedWith, ...added.users])].filter((user) => !removed.users.includes(user)),
  });
  return succeeded;
};

export const snapshotActions: Actions = {
  CreateSnapshot: createSnapshot,
  CopySnapshot: copySnapshot,
  DeleteSnapshot: deleteSnapshot,
  DescribeSnapshots: describeSnapshots,
  DescribeSnapshotAttribute: describeSnapshotAttribute,
  ModifySnapshotAttribute: modifySnapshotAttribute,
};
