/** An interrupted recovery leaves a volume or PV with a record that never came true, and DLM snapshots that volume too. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { readPvcHistory } from '../../../../contracts/restore-points/history/read-history.ts';
import { toLineageTags } from '../../../../contracts/restore-points/lineage-record.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const losses = {
  'lose-volume': (world) => world.survive('lose-volume'),
  'lose-pvc': (world) => world.survive('lose-pvc'),
  'lose-namespace': (world) => world.survive('lose-namespace'),
  'a deletion with a retained PV': (world) => world.uninstall('retained').then(() => world.recover('volume-rebind')),
  'a failover': async (world) => ({ ...(await world.survive('restore-standby')), cluster: 'standby' }),
};

describe.each([
  ['a rollback by rebind', (world, asOf) => world.rollBack('volume-rebind', asOf)],
  ['a rollback by restore', (world, asOf) => world.rollBack('namespace-restore', asOf)],
  ['an evacuation', (world) => world.survive('evacuate')],
  ['a change of zone', (world) => world.survive('change-zone')],
  ['the repair of a reinstall', (world) => world.recover('namespace-restore')],
])('after %s was terminated', (title, recover) => {
  async function prepare() {
    const world = await FakeWorld.create();
    await world.write(0);
    await world.snapshot('velero');
    const asOf = world.now();
    await world.write(1);
    await world.snapshot('csi');
    if (title.includes('reinstall')) await world.uninstall('retained').then(() => world.install());
    await world.terminate(() => recover(world, asOf));
    await world.write(2);
    return { world, rerun: () => recover(world, asOf) };
  }

  async function lose(world, loss) {
    await world.write(3);
    const [rows, snapshotId] = [await world.read(), await world.snapshot('dlm')];
    const { status, approval, cluster } = await losses[loss](world);
    expect(status).toBe('recovered');
    return { rows, snapshotId, approval, found: await world.read(cluster) };
  }

  const cases = Object.keys(losses).flatMap((loss) =>
    [null, 'evacuate', 'change-zone'].map((before) => [loss, before]),
  );
  it.each(cases)('%s keeps or names the later writes (in between: %s)', async (loss, before) => {
    const { world } = await prepare();
    if (before) await world.survive(before);
    const { rows, snapshotId, approval, found } = await lose(world, loss);
    if (!approval.includes(snapshotId)) expect(found).toEqual(rows);
  });

  it.each(Object.keys(losses))('%s keeps the writes since a re-run, and does not doubt it', async (loss) => {
    const { world, rerun } = await prepare();
    await rerun();
    const { rows, approval, found } = await lose(world, loss);
    expect([found, approval]).toEqual([rows, expect.not.stringContaining('it was completed')]);
  });

  it.each(['lose-volume', 'lose-pvc', 'lose-namespace'])(
    '%s uses or names the volume in the Recycle Bin',
    async (loss) => {
      const { world } = await prepare();
      const volumeId = await world.getVolumeId();
      const { approval } = await world.survive(loss, true);
      if (!approval.includes(volumeId)) expect(await world.read()).toContain(2);
    },
  );
});

it.each(['lose-volume', 'lose-pvc', 'lose-namespace'])(
  'a restored volume that was bound again is no leftover after %s',
  async (loss) => {
    const world = await FakeWorld.create();
    await world.snapshot('velero');
    await world.survive('evacuate');
    const volumeId = await world.getVolumeId();
    await world.survive('evacuate');
    await world.recover('volume-rebind', { volumeId, force: true });
    await world.write(1);
    await world.snapshot('dlm');
    await world.survive(loss);
    expect(await world.read()).toEqual([1]);
  },
);

it.each([
  ['abandons an unlisted volume from before the last recovery', 2, ['vol-1', 'vol-2']],
  ['keeps a later one, whose tags were copied from a snapshot', 4, ['vol-1']],
])('%s', (_title, createdOn, expected) => {
  const day = (date) => `2026-01-0${date}T00:00:00.000Z`;
  const record = (date) => [{ volume: 'vol-1', after: day(1), until: day(date) }];
  const tags = (date) => ({ ...toLineageTags(record(date)), 'rekindle.io/recovery': 'r' });
  const tagged = [
    { volumeId: 'vol-2', createdAt: day(createdOn), tags: tags(2) },
    { volumeId: 'vol-3', createdAt: day(3), tags: tags(3) },
  ];
  expect(
    readPvcHistory({ onObjects: [{ lineage: { abandoned: record(3) } }], tagged }).abandoned.map(
      ({ volume }) => volume,
    ),
  ).toEqual(expected);
});

it('counts the writes that are lost if the unconfirmed volume of a deleted PVC was never used', async () => {
  const world = await FakeWorld.create();
  const before = world.now();
  await world.snapshot('velero');
  const asOf = world.now();
  await world.terminate(() => world.rollBack('volume-rebind', asOf));
  const { dataAt, verdict } = await world.survive('lose-pvc');
  expect(dataAt > before && dataAt < asOf).toBe(true);
  expect(verdict.draft.recoveryPoint.basis).toContain('no report confirms');
  expect(verdict.draft.preconditions.filter(({ name }) => name.includes('RPO'))).toHaveLength(1);
});

it.each([
  ['a rollback', 'dlm', (world) => world.rollBack('volume-rebind', world.now())],
  ['a rollback', 'csi', (world) => world.rollBack('volume-rebind', world.now())],
  ['a loss', 'dlm', (world) => world.survive('lose-volume')],
])(
  'keeps or names the writes since %s (%s) if an etcd restore brings the old PV back',
  async (_title, tool, recover) => {
    const world = await FakeWorld.create();
    await world.snapshot('velero');
    const old = (await world.clusters.prod.list(kinds.volume)).find(({ spec }) => spec.csi);
    await recover(world);
    await world.write(1);
    const ids = [await world.snapshot(tool), await world.getVolumeId()];
    world.clusters.prod.add(kinds.volume, old);
    const { approval } = await world.survive('lose-volume');
    if (ids.some((id) => approval.includes(id)))
      await world.recover('volume-rebind', { force: true, volumeId: ids[1] });
    expect(await world.read()).toEqual([1]);
  },
);

describe.each(['volume-rebind', 'namespace-restore'])('after a backup ran during a rollback by %s', (by) => {
  async function prepare() {
    const world = await FakeWorld.create();
    await world.snapshot('velero');
    const asOf = world.now();
    await world.write(0);
    world.beforeSwap = () => world.snapshot('velero');
    await world.rollBack(by, asOf);
    world.beforeSwap = null;
    await world.write(1);
    await world.snapshot('dlm');
    return world;
  }

  it.each(['lose-volume', 'lose-namespace', 'a failover'])('%s keeps the rollback without a question', async (loss) => {
    const world = await prepare();
    const { approval, cluster } = await losses[loss](world);
    expect([await world.read(cluster), approval]).toEqual([[1], '']);
  });

  it("a failover without the source's bucket names the new volume", async () => {
    const world = await prepare();
    world.hasSourceBucket = false;
    expect((await world.survive('restore-standby')).approval).toContain(await world.getVolumeId());
  });
});
