import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';
import { runHistory } from '../../../worlds/histories/oracle.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const survivals = ['retained', 'unbound', 'binned'] as const;
const cases = survivals.flatMap((first) =>
  [...survivals, 'deleted'].flatMap((second) => ['no tool', 'dlm', 'csi'].map((tool) => [first, second, tool])),
);

describe.each(['volume-rebind', 'namespace-restore'] as const)('%s after an empty reinstall was deleted too', (by) => {
  it.each(cases)(
    'gets the %s volume back, if the empty one is %s and %s has its snapshot',
    async (first, second, tool) => {
      const world = await FakeWorld.create();
      await runHistory(world, [{ kind: 'write' }]);
      const volumeId = await world.uninstall(first);
      await world.install();
      if (tool !== 'no tool') await world.snapshot(tool);
      await world.uninstall(second);

      const { approval, verdict } = await world.plan('volume-rebind');
      const needsAdvice = by === 'volume-rebind' && verdict.work?.source.volumeId !== volumeId;
      if (needsAdvice) expect(approval).toContain(volumeId);
      const recovery = await world.recover(by, needsAdvice ? { volumeId } : {});
      expect(recovery.status).toBe('recovered');
      if (by === 'namespace-restore' && first === 'unbound') {
        expect(recovery.approval).toContain(volumeId);
        await world.recover('volume-rebind', { volumeId, force: true });
      }
      expect(await world.read()).toEqual([0, 1]);

      // The newest snapshot is still one of the empty volume.
      expect((await world.survive('lose-volume')).status).toBe('recovered');
      expect(await world.read()).toContain(0);
    },
  );
});

async function reinstall(first) {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'write' }]);
  const volumeId = await world.uninstall(first);
  await world.install();
  await world.snapshot('dlm');
  await world.uninstall('retained');
  return { world, volumeId };
}

describe.each(survivals)('after a choice between a %s volume and a later PV', (first) => {
  it('the rejected PV is not bound when it is the only one left', async () => {
    const { world, volumeId } = await reinstall(first);
    await world.recover('volume-rebind', { volumeId });
    await world.snapshot('dlm');
    await world.uninstall('deleted');
    await world.recover('volume-rebind');
    expect(await world.read()).toEqual([0, 1]);
  });

  it('an approval is not asked for twice', async () => {
    const { world, volumeId } = await reinstall(first);
    expect((await world.recover('volume-rebind')).approval).toContain(volumeId);
    await world.uninstall('retained');
    expect((await world.recover('volume-rebind')).approval).toBe('');
  });
});

it.each([...survivals, 'deleted'])('names the snapshot from before a reinstall whose volume is %s', async (fate) => {
  const world = await FakeWorld.create();
  await runHistory(world, []);
  await world.uninstall('deleted');
  await world.install();
  await world.snapshot('dlm');
  await world.uninstall(fate);
  const [, snapshotId] = /force and snapshotId (snap-\w+)/.exec((await world.plan('volume-rebind')).approval);
  expect((await world.recover('volume-rebind', { snapshotId, force: true })).status).toBe('recovered');
  await world.survive('lose-volume');
  expect(await world.read()).toEqual([0]);
});

it('a named backup replaces the empty volume that a later backup restored', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, []);
  await world.uninstall('deleted');
  await world.install();
  await world.snapshot('velero');
  await world.survive('lose-namespace');
  await world.recover('namespace-restore', { backup: 'nightly-0' });
  expect(await world.read()).toEqual([0]);
});

it('`force` alone does not hide the volume from before a reinstall', async () => {
  const { world, volumeId } = await reinstall('binned');
  expect((await world.recover('volume-rebind', { force: true })).approval).toContain(volumeId);
});

it('a later PV that a restore names can be bound as advised', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, []);
  await world.uninstall('deleted');
  await world.install();
  await world.write(7);
  await world.uninstall('retained');
  const { approval } = await world.recover('namespace-restore');
  const [, volumeId, name] = /(vol-\w+) may hold.* its PV (\S+), which must be deleted/.exec(approval);
  await world.clusters.prod.remove(kinds.volume, { name });
  await world.recover('volume-rebind', { volumeId, force: true });
  expect(await world.read()).toEqual([7]);
  const id = await world.snapshot('dlm');
  expect((await world.survive('lose-namespace')).approval).toContain(id);
});

it('the leftover volume of a namespace copy needs no approval', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'clone' }]);
  const { prod } = world.clusters;
  await prod.remove(
    kinds.volume,
    (await prod.list(kinds.volume)).find((pv) => /clone/.test(pv.metadata.name)).metadata,
  );
  await world.uninstall('retained');
  expect(await world.recover('volume-rebind')).toMatchObject({ status: 'recovered', approval: '' });
});

describe.each(['retained', 'binned'])('after a restore got the %s volume back', (first) => {
  const losses = ['lose-volume', 'lose-pvc', 'lose-namespace', 'delete-pvc'];
  const cases = ['Released', 'Bound'].flatMap((phase) => losses.map((loss) => [phase, loss]));
  it.each(cases)('the empty PV that was %s is not used after %s', async (phase, loss) => {
    const world = await FakeWorld.create();
    await runHistory(world, [{ kind: 'write' }]);
    await world.uninstall(first);
    await world.install();
    if (phase === 'Released') await world.uninstall('retained');
    await world.recover('namespace-restore');
    await world.write(5);
    await world.snapshot('dlm');

    // A rebind asks before it passes over the only PV that is left.
    const approval = loss === 'lose-pvc' ? expect.stringContaining('a recovery seems to have replaced it') : '';
    expect(await world.survive(loss)).toMatchObject({ status: 'recovered', approval });
    expect(await world.read()).toEqual([0, 1, 5]);
  });
});

it('a restore records the retained PV that it passed over', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, []);
  const first = await world.uninstall('retained');
  const { prod } = world.clusters;
  const pv = (await prod.list(kinds.volume)).find(({ spec }) => spec.csi);
  // Velero restores the backup although the retained volume exists.
  await prod.remove(kinds.volume, pv.metadata);
  await world.recover('namespace-restore', { engine: 'velero', volumeSource: 'backup' });
  prod.add(kinds.volume, { ...pv, metadata: { ...pv.metadata, name: 'earlier' } });
  await world.write(1);
  await world.uninstall('retained');
  expect((await world.recover('namespace-restore')).approval).toContain('PV earlier');
  await world.uninstall('retained');
  const { approval, verdict } = await world.recover('volume-rebind');
  expect([approval, await world.read()]).toEqual(['', [0, 1]]);
  expect(verdict.work.lineage.abandoned).toMatchObject([{ volume: first }]);
});
