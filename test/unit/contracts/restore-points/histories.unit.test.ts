import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { summarizeSnapshots } from '../../../../activities/aws/ec2/snapshot-search.ts';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { readLineage } from '../../../../contracts/restore-points/lineage-record.ts';
import { planSets } from '../../../../workflows/scenarios/zone-evacuation/sets.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';
import { cases, histories, runHistory } from '../../../worlds/histories/oracle.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

describe.each([
  'lose-volume',
  'lose-pvc',
  'lose-namespace',
  'lose-zone',
  'reinstall',
  'evacuate',
  'restore-standby',
] as const)('%s', (kind) => {
  it.each(
    cases.flatMap((one) => [
      [1, ...one],
      [2, ...one],
    ]),
  )('keeps the right rows on %i PVCs if %s', async (count, _title, events, rows) => {
    const world = await FakeWorld.create({ hasWal: count === 2 });
    await runHistory(world, [...events, { kind }, { kind }]);
    expect(await world.read(kind === 'restore-standby' ? 'standby' : 'prod')).toEqual(rows);
  });
});

it.each(cases.flatMap((one) => (['lose-volume', 'lose-namespace'] as const).map((kind) => [kind, ...one] as const)))(
  '%s with a retention rule keeps every row if %s',
  async (kind, _title, events, rows) => {
    const world = await FakeWorld.create();
    expect(await runHistory(world, [...events, { kind, isBinned: true }])).toEqual(rows);
  },
);

it.each(['lose-pvc', 'lose-namespace'])(
  '%s asks before it uses a PV that only a reverted rollback had',
  async (kind) => {
    const by = 'namespace-restore';
    const world = await FakeWorld.create();
    await runHistory(world, [
      { kind: 'terminate', during: by },
      { kind: 'write' },
      { kind: 'snapshot', tool: 'csi' },
      { kind: 'cancel-swap', by },
    ]);
    expect((await world.survive(kind)).approval).toContain('check that it was completed');
  },
);

it.each(['lose-volume', 'lose-zone', 'lose-namespace'])('%s says that a record cannot be read', async (kind) => {
  const world = await FakeWorld.create();
  for (const { metadata } of await world.clusters.prod.list(kinds.volume))
    world.clusters.prod.edit(kinds.volume, metadata, { metadata: { annotations: { 'rekindle.io/lineage': '{' } } });
  await runHistory(world, []);
  expect((await world.survive(kind)).verdict.draft.warnings.join()).toMatch(/lineage of .* cannot be read/);
});

it('an evacuation plans each volume once for each snapshot, however often its sets are listed', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, []);
  const { work } = (await world.survive('lose-zone')).verdict;
  const plannedVolumes = new Map();
  const getSource = (pvcs = {}) => planSets(work, { pvcs }, plannedVolumes)[0].pvcs[0].source;
  expect(getSource()).toBe(getSource());
  const fresh = { ...work.moves[0].snapshot, snapshotId: 'snap-0f' };
  expect(getSource({ 'shop/data-db-0': { fresh } }).request.snapshotId).toBe('snap-0f');
});

it('finds the untagged snapshot of a volume that only the saved definitions name', async () => {
  const events = [
    { kind: 'rollback', by: 'volume-rebind', back: 0 },
    ...[{ kind: 'write' }, { kind: 'snapshot', tool: 'untagged' }, { kind: 'lose-volume' }, { kind: 'lose-namespace' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it('abandons the untagged snapshots of an earlier volume that a rollback returns to', async () => {
  const events = [
    ...[{ kind: 'write' }, { kind: 'snapshot', tool: 'untagged' }, { kind: 'lose-volume' }, { kind: 'evacuate' }],
    ...[{ kind: 'rollback', by: 'volume-rebind', back: 0 }, { kind: 'lose-volume' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
});

it('knows from tags alone since when a volume has been abandoned, if two recoveries recorded it', async () => {
  const dlm = { kind: 'snapshot', tool: 'dlm' };
  const events = [
    ...[dlm, { kind: 'reinstall' }, dlm, { kind: 'rollback', by: 'namespace-restore', back: 0 }, dlm, dlm],
    ...[{ kind: 'reinstall' }, { kind: 'rollback', by: 'volume-rebind', back: 2 }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
});

it('finds the untagged snapshot of a deleted volume that has a tagged one', async () => {
  const events = [
    ...[{ kind: 'rollback', by: 'volume-rebind', back: 0 }, { kind: 'snapshot', tool: 'dlm' }, { kind: 'write' }],
    ...[{ kind: 'snapshot', tool: 'untagged' }, { kind: 'lose-namespace' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it('names a newer snapshot of doubtful origin if the standby already has the data of the backup', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'restore-standby' }, { kind: 'lose-namespace' }, { kind: 'write' }]);
  const id = await world.snapshot('dlm');
  expect(await world.survive('restore-standby')).toMatchObject({ approval: expect.stringContaining(id) });
});

it('names the deleted volume that came back from the standby', async () => {
  const events = [{ kind: 'move' }, { kind: 'write' }, { kind: 'lose-namespace', isBinned: true }];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it('names the snapshot of the first of two moves in a rollback to its time', async () => {
  const events = [{ kind: 'move' }, { kind: 'move' }, { kind: 'rollback', by: 'volume-rebind', back: 2 }];
  await expect(runHistory(await FakeWorld.create(), events)).resolves.toContain(0);
});

it('remembers a volume through two losses, so that a rollback abandons its untagged snapshot', async () => {
  const [rollback, loss] = [{ kind: 'rollback', by: 'volume-rebind', back: 0 }, { kind: 'lose-volume' }];
  const events = [
    ...[
      rollback,
      { kind: 'write' },
      { kind: 'snapshot', tool: 'untagged' },
      loss,
      { kind: 'snapshot', tool: 'velero' },
    ],
    ...[loss, { ...rollback, back: 1 }, { kind: 'reinstall' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
});

it('replaces a standby that has writes which were rolled back after a move and two undeletions', async () => {
  const events = [
    ...[{ kind: 'move' }, { kind: 'snapshot', tool: 'velero' }, { kind: 'lose-namespace', isBinned: true }],
    ...[{ kind: 'lose-volume', isBinned: true }, { kind: 'write' }],
    ...[{ kind: 'rollback', by: 'namespace-restore', back: 1 }, { kind: 'restore-standby' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
});

it('finds the snapshot of a move after a reinstall', async () => {
  const dlm = { kind: 'snapshot', tool: 'dlm' };
  const events = [
    { kind: 'move' },
    dlm,
    dlm,
    { kind: 'reinstall' },
    { kind: 'rollback', by: 'volume-rebind', back: 2 },
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it.each([{ kind: 'reinstall' }, { kind: 'evacuate' }, { kind: 'rollback', by: 'namespace-restore', back: 0 }])(
  'does not take the volume that %j replaced for that of a deleted PVC',
  async (event) => {
    expect(await runHistory(await FakeWorld.create(), [event, { kind: 'write' }, { kind: 'lose-pvc' }])).toEqual([0]);
  },
);

it('names the retained volume that a terminated rollback may have replaced', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'lose-volume' }, { kind: 'write' }, { kind: 'terminate-rollback' }]);
  const id = await world.getVolumeId();
  expect((await world.survive('delete-namespace')).approval).toMatch(new RegExp(`${id}.*was completed`));
});

it.each(['delete-pvc', 'delete-namespace'])(
  'asks after %s if a terminated rollback has left its volume behind',
  async (kind) => {
    const world = await FakeWorld.create();
    await runHistory(world, [{ kind: 'lose-volume' }]);
    await world.interruptRollback(world.now(), true, ['save-definitions', 'create-volume']);
    const id = await world.snapshot('csi');
    expect((await world.survive(kind)).approval).toMatch(new RegExp(`${id}.*was completed`));
  },
);

it('does not restore the volume of saved definitions that are older than the last rollback', async () => {
  const events = [
    ...[
      { kind: 'write' },
      { kind: 'change-zone' },
      { kind: 'snapshot', tool: 'untagged' },
      { kind: 'cancel-rollback' },
    ],
    ...[{ kind: 'lose-namespace' }, { kind: 'rollback', by: 'namespace-restore', back: 0 }, { kind: 'lose-pvc' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
});

it('keeps a rollback that repeats a terminated one', async () => {
  const events = [
    ...[{ kind: 'terminate-rollback' }, { kind: 'write' }, { kind: 'snapshot', tool: 'velero' }],
    ...[{ kind: 'rollback', by: 'namespace-restore', back: 1 }, { kind: 'lose-namespace' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
});

it('finds the untagged snapshot of a deleted PVC through a tagged one', async () => {
  const events = [{ kind: 'write' }, { kind: 'snapshot', tool: 'untagged' }, { kind: 'lose-pvc' }];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it('records the earlier volume whose snapshot an evacuation has used', async () => {
  const world = await FakeWorld.create();
  const volume = await world.getVolumeId();
  await runHistory(world, [{ kind: 'lose-volume' }, { kind: 'lose-zone' }]);
  expect(readLineage(await world.clusters.prod.list(kinds.volume)).lineage.restoredFrom).toMatchObject({ volume });
});

it('names a pending snapshot that an evacuation cannot use', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, []);
  const id = await world.snapshot('dlm');
  world.ec2.known.set(id, { ...world.ec2.known.get(id), state: 'pending' });
  expect((await world.survive('lose-zone')).approval).toMatch(new RegExp(`${id}.*it is pending`));
});

it('keeps a write discarded once the record is full', { timeout: 120_000 }, async () => {
  const rollback = (back) => ({ kind: 'rollback', by: 'volume-rebind', back });
  const events = [rollback(0), { kind: 'write' }, { kind: 'snapshot', tool: 'dlm' }, ...Array(55).fill(rollback(1))];
  const losses = [{ kind: 'restore-standby' }, { kind: 'lose-volume' }, { kind: 'lose-namespace' }];
  expect(await runHistory(await FakeWorld.create(), [...events, ...losses])).toEqual([0]);
});

it('restores an untagged snapshot again, after a dozen earlier volumes', async () => {
  const losses = Array(12).fill({ kind: 'lose-volume' });
  const events = [...losses, { kind: 'write' }, { kind: 'snapshot', tool: 'untagged' }, ...losses];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it.each([[[]], [[{ kind: 'delete-pvc' }]], [[{ kind: 'lose-volume', isBinned: true }]]])(
  'names a deleted volume whose source snapshot has expired, after %j',
  async (more) => {
    const events = [{ kind: 'move' }, ...more, { kind: 'expire', back: 0 }, { kind: 'lose-namespace', isBinned: true }];
    expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
  },
);

it('binds a retained volume that came from the Recycle Bin', async () => {
  const events = [
    ...[
      { kind: 'rollback', by: 'namespace-restore', back: 0 },
      { kind: 'snapshot', tool: 'velero' },
    ],
    ...[
      { kind: 'rollback', by: 'volume-rebind', back: 1 },
      { kind: 'snapshot', tool: 'dlm' },
    ],
    ...[{ kind: 'lose-namespace', isBinned: true }, { kind: 'write' }, { kind: 'delete-namespace' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it('counts a backup that a terminated rollback seems to have abandoned as lost', async () => {
  const events = [
    ...[{ kind: 'write' }, { kind: 'snapshot', tool: 'velero' }, { kind: 'terminate', during: 'volume-rebind' }],
    ...[{ kind: 'snapshot', tool: 'dlm' }, { kind: 'lose-namespace' }],
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0]);
});

it('names the deleted volume of a terminated restore that a later one has bound', async () => {
  const loss = { kind: 'lose-namespace', isBinned: true };
  const events = [{ kind: 'terminate', during: 'namespace-restore' }, { kind: 'lose-volume' }, loss, { kind: 'write' }];
  expect(await runHistory(await FakeWorld.create(), [...events, loss])).toEqual([0]);
});

it('counts the loss since the older of two terminated recoveries', async () => {
  const events = [
    { kind: 'write' },
    ...['namespace-restore', 'evacuate'].map((during) => ({ kind: 'terminate', during })),
  ];
  expect(await runHistory(await FakeWorld.create(), [...events, { kind: 'lose-pvc' }])).toEqual([0]);
  // The restore has retained the PV, so the volume survives its PVC.
  expect(await runHistory(await FakeWorld.create(), [...events, { kind: 'delete-pvc' }])).toEqual([0, 1]);
});

it('returns to data from after a terminated rollback', async () => {
  const events = [
    ...[{ kind: 'write' }, { kind: 'terminate-rollback' }, { kind: 'snapshot', tool: 'dlm' }],
    ...['namespace-restore', 'volume-rebind'].map((by) => ({ kind: 'rollback', by, back: 0 })),
  ];
  expect(await runHistory(await FakeWorld.create(), events)).toEqual([0, 1]);
});

it.each(['lose-volume', 'lose-namespace', 'restore-standby'])(
  'uses a later backup in %s, although a terminated rollback has left its volume behind',
  async (kind) => {
    const world = await FakeWorld.create();
    await runHistory(world, [{ kind: 'terminate', during: 'volume-rebind' }, { kind: 'write' }]);
    await world.snapshot('velero');
    expect((await world.survive(kind)).approval).toMatch(/vol-\w+ is not used: a recovery/);
    expect(await world.read(kind === 'restore-standby' ? 'standby' : 'prod')).toEqual([0, 1]);
  },
);

it('names the snapshots of both volumes that Velero restored, if either may be a copy', async () => {
  const events = [{ kind: 'lose-namespace' }, { kind: 'write' }, { kind: 'clone' }, { kind: 'snapshot', tool: 'dlm' }];
  expect(
    await runHistory(await FakeWorld.create(), [...events, { kind: 'delete-clones' }, { kind: 'lose-pvc' }]),
  ).toEqual([0]);
});

it('does not list the backup of a copy as a restore point of the original PVC', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'clone' }, { kind: 'snapshot', tool: 'velero' }]);
  const { snapshots } = summarizeSnapshots([...world.ec2.known.values()], { snapshotIds: [] });
  expect(snapshots.map(({ claim }) => claim?.name)).toEqual([undefined, 'data-db-0', 'data-db-0']);
});

it('names the backup of a deleted copy, which may have been bound to the original PVC', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'clone' }, { kind: 'snapshot', tool: 'velero' }, { kind: 'delete-clones' }]);
  const id = [...world.ec2.known.keys()].at(-1);
  expect((await world.survive('lose-pvc')).approval).toContain(id);
});

describe('a pod with a data and a WAL PVC', () => {
  async function createWorld() {
    const world = await FakeWorld.create({ hasWal: true });
    await runHistory(world, [{ kind: 'write' }]);
    return world;
  }

  it.each(['lose-volume', 'lose-pvc', 'lose-namespace', 'lose-zone', 'reinstall', 'restore-standby'])(
    'gets snapshots of the same time after %s',
    async (kind) => {
      const world = await createWorld();
      const id = await world.snapshotWal();
      expect((await world.survive(kind)).approval).toContain(id);
      expect(await world.read(kind === 'restore-standby' ? 'standby' : 'prod')).toEqual([0]);
    },
  );

  it.each(['lose-volume', 'lose-zone'])('gets the newest DLM snapshots after a Velero restore and %s', async (kind) => {
    const hour = [{ kind: 'write' }, { kind: 'snapshot', tool: 'dlm' }];
    const world = await FakeWorld.create({ hasWal: true });
    expect(await runHistory(world, [{ kind: 'lose-namespace' }, ...hour, ...hour, { kind }])).toEqual([0, 1, 2]);
  });

  describe.each(['bound', 'retained'])('whose data is still %s', (other) => {
    it.each(['volume-rebind', 'namespace-restore'])('gets an older WAL from %s only with approval', async (by) => {
      const { approval } = await (await createWorld()).loseWal(by, other);
      expect(approval).toMatch(/data-db-0 (keeps its|of the same pod may hold newer) data/);
    });

    it('is consistent if the advice of a restore is followed', async () => {
      const world = await createWorld();
      await world.snapshot('dlm');
      await world.write(2);
      expect((await world.loseWal('namespace-restore', other)).approval).toContain('--as-of now');
      await world.rollBack('volume-rebind', world.now());
      expect(await world.read()).toEqual([0, 1]);
    });
  });
});

const numRuns = Number(process.env.REKINDLE_HISTORIES ?? 40);

it(`each recovery in ${numRuns} histories gives the newest writes that were not discarded`, {
  timeout: 0,
}, async () => {
  const property = fc.asyncProperty(histories(24, { isFake: true }), fc.boolean(), async (events, hasWal) => {
    const world = await FakeWorld.create({ hasWal });
    world.lagMs = 2_000;
    await runHistory(world, events);
  });
  await fc.assert(property, { numRuns, seed: Number(process.env.REKINDLE_SEED ?? 1), includeErrorInReport: true });
});
