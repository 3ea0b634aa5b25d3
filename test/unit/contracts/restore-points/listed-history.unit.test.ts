import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

async function rollBack(by) {
  const world = await FakeWorld.create();
  await world.write(0);
  const kept = await world.snapshot('velero');
  const asOf = world.now();
  await world.write(1);
  const discarded = await world.snapshot('dlm');
  await world.rollBack(by, asOf);
  return { world, kept, discarded };
}

it.each(['volume-rebind', 'namespace-restore'])('lists what %s abandoned, also once the PVC is deleted', async (by) => {
  const { world, kept, discarded } = await rollBack(by);
  const listReasons = async () => (await world.listBackups()).points.map(({ name, because }) => [name, because]);
  const expected = [
    [discarded, expect.stringContaining('abandoned')],
    [kept, null],
  ];
  expect(await listReasons()).toEqual(expected);
  await world.deleteData();
  expect(await listReasons()).toEqual(expected);
});

it('names a PVC whose record cannot be read, on its PV or in the bucket', async () => {
  const { world } = await rollBack('volume-rebind');
  const unread = [expect.stringContaining('the earlier recoveries of PVC shop/data-db-0')];
  expect((await world.listBackups()).unread).toEqual([]);
  for (const { metadata } of await world.clusters.prod.list(kinds.volume))
    world.clusters.prod.edit(kinds.volume, metadata, { metadata: { annotations: { 'rekindle.io/lineage': '{' } } });
  expect((await world.listBackups()).unread).toEqual(unread);
  await world.deleteData();
  expect((await world.listBackups({ readDefinitions: () => Promise.reject(new Error('down')) })).unread).toEqual(
    unread,
  );
});
