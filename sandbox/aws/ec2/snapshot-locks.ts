/** Snapshot locks, as the EC2 API model describes LockSnapshot, UnlockSnapshot and DescribeLockedSnapshots. */
import type { Action, Actions } from '../front/action.ts';
import { AwsFailure } from '../wire/failure.ts';
import { page } from '../wire/pages.ts';
import { filterTest, readFilters } from './filters.ts';
import { requestedIds, requestedPage, stopDryRun } from './request.ts';
import { getLockState, liesIn, type Snapshot, type SnapshotLock, snapshotState } from './snapshot.ts';
import { ownSnapshot } from './snapshot-actions.ts';

const hour = 3_600_000;
const day = 24 * hour;

const invalid = (message: string) => new AwsFailure('InvalidParameterValue', message);

function lockXml({ id }: Snapshot, lock: SnapshotLock, now: number) {
  return {
    snapshotId: id,
    lockState: getLockState(lock, now),
    lockDuration: lock.days,
    coolOffPeriod: lock.coolOffHours,
    coolOffPeriodExpiresOn:
      lock.coolOffHours === undefined ? undefined : new Date(lock.createdAt + lock.coolOffHours * hour),
    lockCreatedOn: new Date(lock.createdAt),
    lockDurationStartTime: new Date(lock.createdAt),
    lockExpiresOn: new Date(lock.expiresAt),
  };
}

const lockSnapshot: Action = (world, parameters) => {
  const snapshot = ownSnapshot(world, parameters.required('SnapshotId'));
  const now = world.now();
  const mode = parameters.required('LockMode');
  const [days, coolOffHours] = [parameters.integer('LockDuration'), parameters.integer('CoolOffPeriod')];
  const date = parameters.get('ExpirationDate');
  if (mode !== 'compliance' && mode !== 'governance') throw invalid(`Invalid LockMode: ${mode}`);
  if ((days === undefined) === (date === undefined))
    throw new AwsFailure('InvalidParameterCombination', 'Specify either LockDuration or ExpirationDate.');
  if (coolOffHours !== undefined && (mode === 'governance' || coolOffHours < 1 || coolOffHours > 72))
    throw invalid('CoolOffPeriod must be 1 to 72 hours, and applies only to compliance mode.');
  const expiresAt = days === undefined ? Date.parse(date ?? '') : now + days * day;
  if (!(expiresAt >= now + day && expiresAt <= now + 36_500 * day))
    throw invalid('The lock must last 1 to 36500 days.');
  if (snapshotState(snapshot, now) === 'error')
    throw new AwsFailure('IncorrectState', 'Snapshot is in invalid state - error');
  const { lock: before } = snapshot;
  const isFinal = before !== undefined && getLockState(before, now) === 'compliance';
  if (isFinal && (mode !== 'compliance' || coolOffHours !== undefined || expiresAt < before.expiresAt))
    throw new AwsFailure('OperationNotPermitted', 'A lock in compliance mode can only be extended.');
  stopDryRun(parameters);
  const lock: SnapshotLock = {
    ...{ mode, expiresAt, createdAt: isFinal ? before.createdAt : now },
    ...(days !== undefined && { days }),
    ...(coolOffHours !== undefined && { coolOffHours }),
  };
  world.snapshots.put(snapshot.id, { ...snapshot, lock });
  return lockXml(snapshot, lock, now);
};

const unlockSnapshot: Action = (world, parameters) => {
  const { lock, ...snapshot } = ownSnapshot(world, parameters.required('SnapshotId'));
  if (lock !== undefined && getLockState(lock, world.now()) === 'compliance')
    throw new AwsFailure('OperationNotPermitted', 'A snapshot that is locked in compliance mode cannot be unlocked.');
  stopDryRun(parameters);
  world.snapshots.put(snapshot.id, snapshot);
  return { snapshotId: snapshot.id };
};

const describeLockedSnapshots: Action = (world, parameters) => {
  const ids = requestedIds(parameters, 'SnapshotId', 'snap', 'snapshotId');
  const asked = requestedPage(parameters, { least: 5, most: 1_000, idsGiven: ids.length > 0 });
  const test = filterTest(readFilters(parameters), ['lock-state']);
  stopDryRun(parameters);
  const now = world.now();
  const candidates =
    ids.length > 0
      ? ids.map((id) => ownSnapshot(world, id))
      : [...world.snapshots.values()].filter((one) => one.ownerId === world.accountId && liesIn(one, world.region));
  const found = candidates.flatMap(({ lock, ...snapshot }) =>
    lock !== undefined && test({ tags: {}, values: { 'lock-state': () => [getLockState(lock, now)] } })
      ? { snapshot, lock }
      : [],
  );
  const shown = page(found, ({ snapshot }) => ({ order: snapshot.startTime, key: snapshot.id }), asked);
  return {
    snapshotSet: shown.entries.map(({ snapshot, lock }) => ({
      ownerId: snapshot.ownerId,
      ...lockXml(snapshot, lock, now),
    })),
    nextToken: shown.nextToken,
  };
};

export const snapshotLockActions: Actions = {
  LockSnapshot: lockSnapshot,
  UnlockSnapshot: unlockSnapshot,
  DescribeLockedSnapshots: describeLockedSnapshots,
};
