import { beforeEach, describe, expect, it } from 'vitest';
import type { Ec2Region, Ec2Snapshot, SnapshotQuery } from '../../../../../activities/aws/ec2/port.ts';
import { shareSnapshots, unshareSnapshots } from '../../../../../activities/aws/snapshot-sharing/activities.ts';
import { planSharing } from '../../../../../activities/aws/snapshot-sharing/plan.ts';
import type { SnapshotAccount } from '../../../../../activities/aws/snapshot-sharing/port.ts';
import { parseEbsSnapshots } from '../../../../../activities/velero/api/volume-infos.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { realPace } from '../../../../adapters/test-pace.ts';

const [sourceId, targetId] = ['111111111111', '222222222222'];
const clusters = { cluster: 'dr', fromCluster: 'prod' };
const id = 'snap-1';

let snapshot: Ec2Snapshot;
let sharedWith: Set<string>;
/** Runs after each change; a test throws from it to end the attempt there. */
let afterChange: () => void;

beforeEach(() => {
  const facts = { snapshotId: id, state: 'completed', storageTier: 'standard', ownerAccountId: sourceId };
  snapshot = { ...facts, kmsKeyId: null, tags: {} } as Ec2Snapshot;
  sharedWith = new Set();
  afterChange = () => {};
});

function account(cluster: string, accountId: string, { region = 'us-east-1', denied = '' } = {}): SnapshotAccount {
  const check = (operation: string) => {
    const details = { operation, awsError: 'AccessDenied' };
    if (denied === operation) throw new RekindleError('forbidden', 'denied', { details });
  };
  const ec2 = {
    region,
    callerAccountId: async () => accountId,
    volumesLike: async () => [],
    async snapshots({ filters }: SnapshotQuery) {
      check('STS AssumeRole');
      const isVisible = snapshot.ownerAccountId === accountId || sharedWith.has(accountId);
      const matches = filters['snapshot-id']?.includes(id) ?? filters['tag-key']?.some((key) => key in snapshot.tags);
      return isVisible && matches ? [snapshot] : [];
    },
  };
  return {
    cluster,
    ec2: ec2 as unknown as Ec2Region,
    permissions: {
      listAccounts: async () => [...sharedWith],
      checkMayShare: async () => check('EC2 ModifySnapshotAttribute'),
      isAwsManagedKey: async (key) => key === 'aws/ebs',
      async setShared(_, other, isShared) {
        sharedWith[isShared ? 'add' : 'delete'](other);
        afterChange();
      },
      async setTag(_, key, value) {
        const { [key]: _previous, ...tags } = snapshot.tags;
        snapshot = { ...snapshot, tags: value === null ? tags : { ...tags, [key]: value } };
        afterChange();
      },
    },
  };
}

const [source, target] = [account('prod', sourceId), account('dr', targetId)];
const share = (recoveryId: string) =>
  shareSnapshots(source, target, { ...clusters, recoveryId, snapshotIds: [id] }, realPace);
const unshare = (recoveryId: string) => unshareSnapshots(source, target, recoveryId, realPace);
const state = () => ({ sharedWith: [...sharedWith], tags: snapshot.tags });
const untouched = { sharedWith: [], tags: {} };

describe('the plan', () => {
  function plan(from = source, needed: object = {}) {
    const input = { ...clusters, snapshotIds: [id], csiSnapshotIds: [], describe: [id], ...needed };
    return planSharing(from, target, input, new AbortController().signal);
  }

  it('shares a snapshot of the source, names its key, and changes nothing', async () => {
    snapshot = { ...snapshot, kmsKeyId: 'own-key' };
    expect(await plan()).toEqual({
      ...{ accountId: targetId, toShare: [id], described: [snapshot] },
      ...{ kmsKeyIds: ['own-key'], obstacles: [] },
    });
    expect(state()).toEqual(untouched);
  });

  it('leaves out a snapshot that the target owns', async () => {
    snapshot = { ...snapshot, ownerAccountId: targetId };
    expect(await plan()).toBeNull();
  });

  it.each(['STS AssumeRole', 'EC2 ModifySnapshotAttribute'])(
    'without %s in the source, uses only what is already shared',
    async (denied) => {
      const from = account('prod', sourceId, { denied });
      expect((await plan(from))?.obstacles).toEqual([
        {
          problem: expect.stringContaining(`${denied}: AccessDenied`),
          fix: expect.stringContaining(`--user-ids ${targetId}`),
        },
      ]);
      sharedWith.add(targetId);
      expect(await plan(from)).toMatchObject({ toShare: [], described: [snapshot], obstacles: [] });
    },
  );

  it.each<[string, Partial<Ec2Snapshot>, object?, SnapshotAccount?]>([
    ['encrypted with the AWS managed key', { kmsKeyId: 'aws/ebs' }],
    ['archived', { storageTier: 'archive' }],
    ['in state pending', { state: 'pending' }],
    ['not found in the account of prod', { ownerAccountId: '333333333333' }],
    ['CSI snapshots', {}, { snapshotIds: [], csiSnapshotIds: [id] }],
    ['in eu-west-1, but dr is in us-east-1', {}, {}, account('prod', sourceId, { region: 'eu-west-1' })],
  ])('reports an unusable snapshot: %s', async (problem, facts, needed, from) => {
    snapshot = { ...snapshot, ...facts };
    expect(await plan(from, needed)).toMatchObject({
      toShare: [],
      obstacles: [{ problem: expect.stringContaining(`${id}: ${problem}`) }],
    });
  });
});

describe('a shared snapshot', () => {
  it('stays shared until the last recovery ends', async () => {
    await share('drill');
    await share('restore');
    await unshare('drill');
    expect([...sharedWith]).toEqual([targetId]);
    await unshare('restore');
    expect(state()).toEqual(untouched);
  });

  it('is released when two recoveries end at once', async () => {
    await Promise.all([share('a'), share('b')]);
    await Promise.all([unshare('a'), unshare('b')]);
    expect(state()).toEqual(untouched);
  });

  it.each([0, 1, 2, 3, 4, 6, 8, 12, 16, 24])(
    'stays shared for a recovery that starts %i ticks into a release',
    async (ticks) => {
      await share('a');
      const releasing = unshare('a');
      for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve();
      await Promise.all([share('b'), releasing]);
      expect(state()).toEqual({ sharedWith: [targetId], tags: { 'rekindle.io/shared/b': `${id}/${targetId}` } });
    },
  );

  it('keeps the permission that an operator granted, also with a tag that it inherited', async () => {
    const tags = { 'rekindle.io/shared/a': `snap-0/${targetId}` };
    snapshot = { ...snapshot, tags };
    sharedWith.add(targetId);
    expect(await share('a')).toEqual({ alreadyShared: 1 });
    await unshare('a');
    expect(state()).toEqual({ sharedWith: [targetId], tags });
  });

  it.each([1, 2, 3, 4, 5])('is released although the worker dies after change %i', async (fatal) => {
    let changes = 0;
    afterChange = () => {
      changes += 1;
      if (changes === fatal) throw new Error('killed');
    };
    await share('a').catch(() => share('a'));
    expect([...sharedWith]).toEqual([targetId]);
    await unshare('a').catch(() => unshare('a'));
    expect(changes).toBeGreaterThanOrEqual(fatal);
    expect(state()).toEqual(untouched);
  });
});

it('finds the EBS snapshots of the selected PVs in a backup', () => {
  const native = (pvName: string, snapshotHandle: string) => ({
    ...{ pvName, backupMethod: 'NativeSnapshot', nativeSnapshotInfo: { snapshotHandle } },
  });
  const csi = (pvName: string, snapshotHandle: string) => ({
    ...{ pvName, backupMethod: 'CSISnapshot', csiSnapshotInfo: { snapshotHandle } },
  });
  const infos = [
    native('native', 'snap-00000001'),
    native('unselected', 'snap-00000002'),
    { ...native('failed', 'snap-00000003'), result: 'failed' },
    csi('csi', 'snap-00000004'),
    { ...csi('moved', 'snap-00000005'), snapshotDataMoved: true },
    csi('ceph', '0001-0009-rook-ceph'),
  ];
  const selected = new Set(['native', 'failed', 'csi', 'moved', 'ceph']);
  expect(parseEbsSnapshots(JSON.stringify(infos), 'infos', selected)).toEqual({
    snapshotIds: ['snap-00000001'],
    csiSnapshotIds: ['snap-00000004'],
  });
});
