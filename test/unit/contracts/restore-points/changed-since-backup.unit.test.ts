import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { isAbandoned, recordRestore } from '../../../../contracts/restore-points/lineage.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';
import { runHistory } from '../../../worlds/histories/oracle.ts';

const pvc = { namespace: 'shop', name: 'data-db-0' };
let world: FakeWorld;

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());
beforeEach(async () => {
  world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'write' }]);
});

const getVolume = async () => world.ec2.volumes.get(await world.getVolumeId());

describe.each(['volume-rebind', 'namespace-restore'] as const)('%s', (by) => {
  async function expectUsedOrNamed(...ids) {
    const { status, approval } = await world.recover(by);
    const isUsed = status === 'recovered' && (await world.read()).includes(2);
    expect(isUsed || ids.some((id) => approval.includes(id)), `${status}: ${approval}`).toBe(true);
  }

  const fates = ['retained', 'unbound', 'binned', 'deleted'];
  it.each(fates.flatMap((old) => fates.map((fate) => [old, fate])))(
    'uses or names the data of a volume that was encrypted by hand, if the old one is %s and the new one %s',
    async (old, fate) => {
      const volumeId = await world.encryptByHand(old);
      await world.write(2);
      const snapshots = /binned|deleted/.test(fate) ? [await world.snapshot('dlm')] : [];
      await world.uninstall(fate);
      await expectUsedOrNamed(volumeId, ...snapshots);
    },
  );

  it('uses or names an evacuated volume that has lost its PV', async () => {
    await world.survive('evacuate');
    await world.write(2);
    await expectUsedOrNamed(await world.uninstall('unbound'));
  });

  it('keeps size, performance and encryption in a rollback', async () => {
    const [asOf, old] = [world.now(), await getVolume()];
    const shape = { sizeGiB: 100, iops: 12_000, throughputMiBps: 500, encrypted: true, kmsKeyId: 'key' };
    const spec = { resources: { requests: { storage: '100Gi' } } };
    world.ec2.volumes.set(old.volumeId, { ...old, shape: { ...old.shape, ...shape } });
    world.clusters.prod.edit(kinds.claim, pvc, { spec });
    await world.rollBack(by, asOf);
    expect(await world.read()).toEqual([0]);
    expect(await getVolume()).toMatchObject({ shape });
    expect(await world.clusters.prod.read(kinds.claim, pvc)).toMatchObject({ spec });
  });

  it('keeps the current zone in a rollback', async () => {
    const asOf = world.now();
    await world.survive('evacuate');
    await world.rollBack(by, asOf);
    expect([await world.read(), (await getVolume()).zone]).toEqual([[0], 'us-east-1b']);
  });

  it.each([null, { state: 'error' }, { storageTier: 'archive' }])(
    'uses an older snapshot if that of the last backup is %j',
    async (change) => {
      const older = await world.snapshot('dlm');
      const id = await world.snapshot('velero');
      if (change) world.ec2.known.set(id, { ...world.ec2.known.get(id), ...change });
      else world.ec2.known.delete(id);
      await world.uninstall('deleted');
      await world.recover(by);
      expect((await getVolume()).sourceSnapshotId).toBe(older);
    },
  );

  it("creates a volume in the zone of the pod's retained one", async () => {
    world = await FakeWorld.create({ hasWal: true });
    await runHistory(world, [{ kind: 'evacuate' }]);
    expect((await world.loseWal(by, 'retained')).status).toBe('recovered');
    expect([...world.ec2.volumes.values()].at(-1).zone).toBe('us-east-1b');
  });
});

it('a restore names the deleted volume of a Bound PVC', async () => {
  world.ec2.volumes.delete(await world.getVolumeId());
  expect((await world.recover('namespace-restore')).approval).toMatch(/was deleted.*volume-rebind/);
});

it('a restore asks before it uses a named backup whose snapshot has failed', async () => {
  const id = await world.snapshot('velero');
  world.ec2.known.set(id, { ...world.ec2.known.get(id), state: 'error' });
  await world.uninstall('deleted');
  expect((await world.plan('namespace-restore', { backup: 'nightly-1' })).approval).toContain(
    `${id} cannot be restored`,
  );
});

it("an evacuation uses an earlier volume's snapshot once its own source has expired, but no abandoned one", async () => {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'write' }]);
  const snapshotId = await world.snapshot('csi');
  await world.write(2);
  await world.snapshot('csi');
  await world.recover('volume-rebind', { snapshotId, force: true });
  await world.expire(snapshotId);

  expect((await world.survive('lose-zone')).status).toBe('recovered');
  expect(await world.read()).toEqual([0]);
});

it('finds the untagged source of a deleted PVC through its record', async () => {
  const events = [
    { kind: 'rollback', by: 'volume-rebind', back: 0 },
    { kind: 'write' },
    { kind: 'snapshot', tool: 'untagged' },
    ...['lose-zone', 'lose-pvc', 'lose-zone'].map((kind) => ({ kind })),
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it('gives up the later data of an earlier volume, of which the plan saw no snapshot', () => {
  const point = (volume, day) => ({ id: 'snap', volume, backup: null, time: `2026-01-0${day}T00:00:00.000Z` });
  const first = recordRestore([], point('vol-2', 2), ['vol-2'], point('', 3).time);
  const { abandoned } = recordRestore(first.abandoned, point('vol-1', 1), ['vol-3'], point('', 4).time);
  expect(isAbandoned(point('vol-2', 2), abandoned)).toBe(true);
});
