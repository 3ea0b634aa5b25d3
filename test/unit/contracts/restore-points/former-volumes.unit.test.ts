import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { isAbandoned, listEntries, recordRebind, recordRestore } from '../../../../contracts/restore-points/lineage.ts';
import { parseLineage } from '../../../../contracts/restore-points/lineage-record.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';
import { alive, living, proceeding, searched } from '../../workflows/scenarios/volume-rebind/rebind-facts.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const scenarios = ['volume-rebind', 'namespace-restore'] as const;
const losses = ['lose-volume', 'lose-pvc', 'lose-namespace', 'lose-zone', 'restore-standby'];
const day = 86_400;

/** Row 666 was backed up and rolled back, and row 2 was written since. `old`: the replaced volumes. */
async function rollBack(by = 'volume-rebind', options = {}) {
  const world = await FakeWorld.create(options);
  await world.write(1);
  await world.snapshot('velero');
  const good = Date.now();
  await world.write(666);
  await world.snapshot('velero');
  const [old, bad] = [await world.listVolumeIds(), Date.now()];
  await world.rollBack(by, good);
  const leftAt = Date.now();
  await world.write(2);
  return { world, old, bad, leftAt };
}

async function survive(world, loss) {
  expect((await world.survive(loss)).status).toBe('recovered');
  return world.read(loss === 'restore-standby' ? 'standby' : 'prod');
}

describe('a named volume', () => {
  it.each(scenarios)('loses the writes since %s took it out of service', async (by) => {
    const { world, old, leftAt } = await rollBack(by);
    vi.setSystemTime(Date.now() + 3 * day * 1000);
    const { work, draft } = (await world.bindVolumes(old)).verdict;
    expect(Date.parse(work.dataFrom)).toBe(leftAt);
    expect(draft.recoveryPoint.seconds).toBeGreaterThan(3 * day);
  });

  it('is dated by the last time that it left service', async () => {
    const { world, old } = await rollBack();
    const restored = await world.listVolumeIds();
    await world.bindVolumes(old);
    await world.bindVolumes(restored);
    const leftAt = Date.now();
    expect((await world.bindVolumes(old)).dataAt).toBe(leftAt);
  });

  it('is dated after its PVC was deleted too', async () => {
    const { world, old, leftAt } = await rollBack();
    await world.deleteData();
    expect((await world.bindVolumes(old)).dataAt).toBe(leftAt);
  });

  it.each(['retained', 'unbound'])('that a reinstall left %s loses the writes to the new volume', async (fate) => {
    const world = await FakeWorld.create();
    const old = await world.uninstall(fate);
    await world.install();
    const installedAt = Date.now();
    expect((await world.bindVolumes([old])).dataAt).toBe(installedAt);
  });

  it.each(['retained', 'unbound', 'binned'])(
    'loses nothing if it is the last one of a deleted PVC, and %s',
    async (fate) => {
      const { world } = await rollBack();
      await world.snapshot('dlm');
      expect((await world.bindVolumes([await world.uninstall(fate)])).verdict.work.dataFrom).toBe('now');
    },
  );

  it("names the pod's other PVC for approval, with its matching volume", async () => {
    const { world, old } = await rollBack('volume-rebind', { hasWal: true });
    const { approval } = await world.plan('volume-rebind', { volumeId: old[0], force: true });
    expect(approval).toMatch(new RegExp(`wal-db-0.*volumeId ${old[1]}`));
  });

  it("waits for the pod's other PVC if that is lost", async () => {
    const { world, old } = await rollBack('volume-rebind', { hasWal: true });
    for (const id of await world.listVolumeIds()) world.ec2.volumes.delete(id);
    const { work } = (await world.plan('volume-rebind', { volumeId: old[0] })).verdict;
    expect(work.lostSiblings).toMatchObject([{ claim: 'wal-db-0' }]);
    expect(work.dataRisks).not.toEqual([]);
  });

  it("of unknown age protects the replica's newer data, as an older snapshot does", () => {
    const replica = { namespace: 'production', name: 'data-db-read-0', volumeId: 'vol-02', pvName: 'pvc-2' };
    const state = { dataAt: '2026-01-01T00:59:00Z', position: 1, obstacle: null };
    const peers = [
      {
        role: 'replica',
        claims: [replica.name],
        volumes: [replica],
        obstacle: null,
        ec2Volume: { ...alive, volumeId: 'vol-02' },
        state,
      },
    ];
    const facts = {
      peers,
      seen: { replication: { system: 'redis', database: 'redis', role: 'primary', peers } },
      ...searched(living('vol-0a')),
    };
    const { work, draft } = proceeding(facts, { volumeId: 'vol-0a' });
    expect(work.peerVolumes).toEqual([replica]);
    expect(draft.approvalBecause).toContain(replica.name);
    expect(draft.recoveryPoint.seconds).toBeNull();
  });

  it.each([false, true])('reverts an evacuation (two PVCs: %s)', async (hasWal) => {
    const world = await FakeWorld.create({ hasWal });
    await world.snapshot('velero');
    await world.write(1);
    const old = await world.listVolumeIds();
    expect(await survive(world, 'lose-zone')).toEqual([]);
    await world.bindVolumes(old);
    expect(await world.read()).toEqual([1]);
  });
});

describe.each(scenarios)('asOf in %s', (by) => {
  const returns = {
    'its undo': ({ world, old }) => world.bindVolumes(old),
    'a restore of the discarded data': ({ world, bad }) => world.rollBack(by, bad),
    'its undo and an evacuation': ({ world, old }) => world.bindVolumes(old).then(() => world.survive('evacuate')),
  };

  describe.each(Object.entries(returns))('between a rollback and %s', (_title, goBack) => {
    it.each([true, false])('gives the data of that time (DLM: %s)', async (hasDlm) => {
      const state = await rollBack();
      const { world } = state;
      if (hasDlm) await world.snapshot('dlm');
      const between = Date.now();
      await goBack(state);
      expect(await world.read()).toEqual([1, 666]);
      await world.rollBack(by, between);
      expect(await world.read()).toEqual(hasDlm ? [1, 2] : [1]);
    });
  });
});

describe.each(scenarios)('after a rollback by %s and a backup', (by) => {
  it.each(losses)('and an undo, %s restores the returned data', async (loss) => {
    const { world, old } = await rollBack(by);
    await world.snapshot('velero');
    await world.bindVolumes(old);
    expect(await survive(world, loss)).toEqual([1, 666]);
  });

  it.each(losses)('and a cleanup, %s leaves the discarded data out', async (loss) => {
    const { world, old } = await rollBack(by);
    await world.snapshot('dlm');
    await world.cleanUp();
    expect(old.filter(world.hasVolume)).toEqual([]);
    expect(await survive(world, loss)).toEqual([1, 2]);
  });

  it('and an undo, an off-site failover has the returned data', async () => {
    const { world, old } = await rollBack(by);
    await world.snapshot('velero');
    await world.bindVolumes(old);
    expect((await world.planFailover()).rows).toEqual([1, 666]);
  });
});

describe('the record', () => {
  const at = (hour) => `2026-01-01T0${hour}:00:00.000Z`;
  const point = (volume, hour) => ({ id: 'point', volume, time: at(hour), backup: null });
  const rolledBack = recordRestore([], point('vol-a', 1), ['vol-a'], at(3));
  const undone = recordRebind(listEntries(rolledBack), 'vol-a', ['vol-b'], { after: at(3), until: at(5) });

  it('abandons only the file backups between a rollback and its undo', () => {
    expect([1, 2, 4, 6].filter((hour) => isAbandoned(point(null, hour), undone.abandoned))).toEqual([4]);
  });

  it('revives them if the undo is undone', () => {
    const { abandoned } = recordRebind(listEntries(undone), 'vol-b', ['vol-a'], { after: at(5), until: at(7) });
    expect([1, 2, 4, 6].filter((hour) => isAbandoned(point(null, hour), abandoned))).toEqual([2, 6]);
  });

  it.each([{ revived: 1 }, { revived: undone.abandoned }, { returnedTo: 'then' }])(
    'is unreadable with %j',
    (fields) => {
      expect(parseLineage(JSON.stringify({ ...undone, ...fields }), 'it')).toHaveProperty('problem');
    },
  );
});

it('the listing says that a snapshot of a volume that was out of service is selected by name', async () => {
  const { world, old } = await rollBack();
  await world.snapshot('dlm');
  await world.undo();
  const noted = (await world.listBackups()).points.filter(({ because }) => because?.includes('out of service'));
  expect(noted.map(({ name }) => name)).toEqual(world.listSnapshots(old[0]).slice(-1));
});
