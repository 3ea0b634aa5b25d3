import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';
import { runHistory } from '../../../worlds/histories/oracle.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

describe.each(['volume-rebind', 'namespace-restore'])('after %s has discarded a row that has a copy', (by) => {
  async function rollBack() {
    const world = await FakeWorld.create({ hasWal: true });
    await runHistory(world, [
      { kind: 'write' },
      { kind: 'snapshot', tool: 'velero' },
      { kind: 'rollback', by, back: 1 },
    ]);
    return world;
  }

  it('an off-site failover uses the earlier copy without a question, and later a new one', async () => {
    const world = await rollBack();
    expect(await world.planFailover()).toMatchObject({ rows: [0], approval: '' });
    await world.write(2);
    await world.snapshot('velero');
    expect(await world.planFailover()).toMatchObject({ rows: [0, 2], approval: '' });
  });

  it('it asks if the earlier copy has expired', async () => {
    const world = await rollBack();
    world.destination.expire('nightly-0');
    expect((await world.planFailover()).approval).toContain('data that an earlier recovery abandoned');
  });

  it('it asks if a mark is damaged', async () => {
    const world = await rollBack();
    for (const one of world.destination.objects.values()) if (one.key.includes('/lineage/')) one.body = '{';
    expect((await world.planFailover()).approval).toContain('so data that a rollback abandoned may be restored');
  });

  it('another account asks, and its advice leaves the row out', async () => {
    const world = await rollBack();
    const [, asOf] = /re-run with asOf (\S+Z)/.exec((await world.planFailover('other-account')).approval);
    expect((await world.planFailover('other-account', { asOf })).rows).toEqual([0]);
  });

  it("another account without the source's bucket says that it could not check", async () => {
    const world = await rollBack();
    world.hasSourceBucket = false;
    const { draft } = (await world.planFailover('other-account')).verdict;
    expect(draft.warnings.join()).toContain('could not be checked for earlier rollbacks');
  });
});
