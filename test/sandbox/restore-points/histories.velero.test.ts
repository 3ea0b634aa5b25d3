/** Histories of a real database. REKINDLE_HISTORIES sets the number of generated ones. */

import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { mergePatches } from '../../../activities/kubernetes/api/port.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { type Event, histories, runHistory } from '../../worlds/histories/oracle.ts';
import { createSandboxWorld } from '../../worlds/histories/sandbox-world.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { restoreGround } from '../namespace-restore/restore-ground.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'histories', (plain) =>
  withInventory(plain, 'histories', (inventory) => {
    // A move needs a backup policy for its namespace.
    const names = Array.from({ length: generated.length + 12 }, (_, index) => ground.named(`history-${index}`));
    const policies = { backups: Object.fromEntries(names.map((name) => [name, { namespaces: [name] }])) };
    return mergePatches(inventory, { clusters: { prod: { policies }, dr: { policies } } });
  }),
);
const namespaces: string[] = [];
const nextNamespace = () => namespaces[namespaces.push(ground.named(`history-${namespaces.length}`)) - 1] as string;

afterAll(async () => {
  for (const port of [ground.port, openPort(sandbox, 'dr')])
    await Promise.all(namespaces.map((name) => removeWithVolumes(port, name)));
});

const write: Event = { kind: 'write' };
const dlm: Event = { kind: 'snapshot', tool: 'dlm' };
const backup: Event = { kind: 'snapshot', tool: 'velero' };
const rollback: Event = { kind: 'rollback', by: 'namespace-restore', back: 0 };
const standby: Event = { kind: 'restore-standby' };
const generated = fc.sample(histories(7), {
  seed: Number(process.env.REKINDLE_SEED ?? 1),
  numRuns: Number(process.env.REKINDLE_HISTORIES ?? 1),
});

describe.concurrent('a database', { timeout: 1_500_000 }, () => {
  it.each<[string, Event[], number[]]>([
    ['loses its volume after a rollback', [write, rollback, write, dlm, { kind: 'lose-volume' }], [0, 2]],
    ['has a snapshot that is newer than its backup', [write, dlm, { kind: 'lose-namespace' }], [0, 1]],
    ['loses its PVC after a rollback', [write, rollback, write, dlm, { kind: 'lose-pvc' }], [0, 2]],
    [
      'loses its namespace after a cancelled rollback',
      [write, dlm, { kind: 'cancel-rollback' }, { kind: 'lose-namespace' }],
      [0, 1],
    ],
    [
      'loses its PVC after Velero has backed up its copy',
      [{ kind: 'clone' }, { kind: 'lose-pvc' }, { kind: 'delete-clones' }],
      [0],
    ],
    ['is restored into a standby twice', [standby, write, backup, standby], [0, 1]],
    ['changes its zone with an intact volume', [write, { kind: 'evacuate' }], [0, 1]],
  ])('keeps the right rows if it %s', async (_title, events, rows) => {
    expect(await runHistory(await createSandboxWorld(sandbox, ground, nextNamespace()), events)).toEqual(rows);
  });

  it("fails over without a question if the source's report confirms its rollback", async () => {
    const world = await createSandboxWorld(sandbox, ground, nextNamespace());
    await runHistory(world, [write, rollback, write, dlm]);
    expect((await world.survive('restore-standby')).approval).not.toMatch(/was completed|is not used/);
    expect(await world.read('standby')).toEqual([0, 2]);
  });

  it('keeps or names the writes after a terminated rollback', async () => {
    const world = await createSandboxWorld(sandbox, ground, nextNamespace());
    await runHistory(world, []);
    await world.terminate(() => world.rollBack('volume-rebind', world.now()));
    await world.write(1);
    const id = await world.snapshot('dlm');
    expect((await world.survive('restore-standby')).approval).toMatch(new RegExp(`${id}.*was completed`));
    expect(await world.survive('lose-volume')).toMatchObject({ status: 'recovered' });
    expect(await world.read()).toEqual([0, 1]);
  });

  it("is restored from a backup that failed for another namespace's PVC", async () => {
    const [namespace, other] = [nextNamespace(), nextNamespace()];
    const { port } = ground;
    const { table } = await deployDatabase(ground.access, { namespace, snapshot: 'none' });
    const shared = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3' };
    const csi = { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-00123456789abcdef' };
    await port.create(kinds.namespace, { metadata: { name: other } });
    await port.create(kinds.volume, {
      metadata: { name: other, labels: { 'topology.kubernetes.io/zone': 'us-east-1a' } },
      spec: { ...shared, csi, capacity: { storage: '1Gi' }, claimRef: { namespace: other, name: 'forgotten' } },
    });
    await port.create(kinds.claim, {
      metadata: { namespace: other, name: 'forgotten' },
      spec: { ...shared, volumeName: other, resources: { requests: { storage: '1Gi' } } },
    });
    // Velero includes a PV only if its PVC is Bound, which happens after the PV is.
    const isBound = async () =>
      (await port.read(kinds.claim, { namespace: other, name: 'forgotten' }))?.status?.phase === 'Bound';
    await waitFor('the forgotten PVC', isBound, { timeoutMs: 60_000 });
    expect((await takeBackup(port, namespace, [namespace, other], {}, 300)).phase).toBe('PartiallyFailed');
    await loseNamespace(port, namespace);

    const { result } = await ground.restore({ backup: 'latest', namespaces: [namespace] });

    expect(result).toMatchObject({ status: 'recovered' });
    expect(await readOrders(podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' }))).toEqual(table);
  });

  it.each(generated.map((events) => [events]))('keeps the newest writes through %j', async (events) => {
    await runHistory(await createSandboxWorld(sandbox, ground, nextNamespace()), events);
  });
});
