import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { isPrintedAs, offerNextPoint, parseAsOf } from '../../../../contracts/restore-points/as-of.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

/** Three backups of a pod with two PVCs, each with one more row. Returns their first snapshots. */
async function backUp(world, tool = 'velero') {
  world.lagMs = 2_000;
  const ids = [];
  for (const row of [1, 2, 3]) {
    await world.write(row);
    ids.push(await world.snapshot(row === 1 ? 'velero' : tool));
  }
  return ids;
}

const findOffer = ({ verdict }) => /--as-of (\S+Z)/.exec(verdict.draft.warnings.join(' '))?.[1];

describe.each(['volume-rebind', 'namespace-restore', 'cross-cluster-restore'])('%s', (by) => {
  const isFailover = by === 'cross-cluster-restore';
  const restore = (world, asOf) => (isFailover ? world.failOver({ asOf }) : world.rollBack(by, asOf));
  const read = (world) => world.read(isFailover ? 'standby' : 'prod');

  it.each([
    ['the first backup', { index: 0, of: 'backup' }],
    ['a later backup', { of: 'backup' }],
    ['a backup with CSI snapshots', { of: 'backup', usesCsiPlugin: true }],
    ["a backup's first snapshot", { of: 'snapshot' }],
    ["a policy's first snapshot", { of: 'snapshot', tool: 'dlm' }],
  ])('restores the data of the time printed for %s', async (_title, { index = 1, of, tool, usesCsiPlugin = false }) => {
    const world = await FakeWorld.create({ hasWal: true });
    world.usesCsiPlugin = usesCsiPlugin;
    const ids = await backUp(world, tool);
    const recovery = await restore(world, await world.findPrintedTime(ids[index], of));
    expect(recovery.status).toBe('recovered');
    expect(recovery.approval).toContain('its data is from');
    const rows = [1, 2].slice(0, index + 1);
    expect(await read(world)).toEqual(rows);
    await world.survive('lose-volume');
    expect(await read(world)).toEqual(rows);
  });

  it.each(['velero', 'dlm'])('offers a snapshot of %s that is just after asOf, and the offer works', async (tool) => {
    const world = await FakeWorld.create({ hasWal: true });
    const [, id] = await backUp(world, tool);
    const asOf = new Date(parseAsOf(await world.findPrintedTime(id, 'backup')) - 60_000).toISOString();
    const offer = findOffer(await restore(world, asOf));
    expect(await read(world)).toEqual([1]);
    expect(findOffer(await restore(world, offer))).toBeUndefined();
    expect(await read(world)).toEqual([1, 2]);
  });
});

it("a rebind that may not read Velero's backups offers the snapshot", async () => {
  const world = await FakeWorld.create();
  const [, id] = await backUp(world);
  const asOf = await world.findPrintedTime(id, 'backup');
  world.overrides.findBackup = () => Promise.reject(new RekindleError('forbidden', 'backups'));
  await world.rollBack('volume-rebind', findOffer(await world.plan('volume-rebind', { asOf })));
  expect(await world.read()).toEqual([1, 2]);
});

it.each([
  ['02T01:00:07', '02T02:00:07', 1],
  ['01T02:40:00', '02T02:40:00', 1],
  ['02T01:40:00', '02T02:40:00', 0],
  ['02T02:00:00', '02T02:00:07', 0],
])('at 02T02:00:00 between %s and %s, a plan has %i offers', (before, after, count) => {
  const [chosen, next] = [before, after].map((time) => ({ label: time, dataAt: `2026-01-${time}Z` }));
  expect(offerNextPoint({ chosen, next }, '2026-01-02T02:00:00Z')).toHaveLength(count);
});

it('a precise time within the second in which a backup started does not name it', () => {
  const named = ['05', '05.000', '05.300', '06'].filter((seconds) =>
    isPrintedAs('2026-01-01T02:00:05Z', `2026-01-01T02:00:${seconds}Z`),
  );
  expect(named).toEqual(['05', '05.000']);
});
