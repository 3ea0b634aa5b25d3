/** The sandbox's production with its database, saved by the real Velero: restored by each in turn, and once Velero is gone. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../activities/kubernetes/api/port.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { productionDatabase } from '../../../sandbox/seed/production.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { restoreByVelero } from '../../conformance/by-velero.ts';
import { differing } from '../../conformance/compare.ts';
import { livingNamespace } from '../../conformance/living-namespace.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { deployInZone } from '../../worlds/nodes/zone-workloads.ts';
import { loseNamespace } from '../../worlds/restores/claim-volumes.ts';
import {
  deleteNamespace,
  restoreKind,
  restoresOf,
  takeBackup,
  veleroNamespace,
} from '../../worlds/restores/restore-world.ts';
import { ownSandbox } from '../own-sandbox.ts';
import { claimsOf, restoreGround } from './restore-ground.ts';

const own = ownSandbox();
const { sandbox } = own;
const { namespace, name, pod, rows, checksum } = productionDatabase;
const proved = ['restored proved', 'bound proved', 'ready proved', 'consistent proved'];

beforeAll(() => sandbox.up({ extras: ['velero'] }));
afterAll(() => own.dispose());
const ground = restoreGround(sandbox, 'production');
const backup = ground.named('saved');
const namespaces = [namespace];

beforeAll(async () => {
  expect(await takeBackup(ground.port, backup, namespaces)).toMatchObject({ phase: 'Completed' });
});

/** The namespace is deleted, and its PersistentVolume goes after it. */
async function lose(): Promise<void> {
  await deleteNamespace(ground.port, namespace);
  const held = async () =>
    (await ground.port.list<KubernetesObject>(kinds.volume)).filter(
      ({ spec }) => fieldsOf(fieldsOf(spec).claimRef).namespace === namespace,
    );
  await expect.poll(held, { timeout: 240_000 }).toEqual([]);
}

const ready = (count: number) => ({ status: { availableReplicas: count, readyReplicas: count } });

/** What the namespace holds once it works, with the rows that were saved. */
async function working() {
  await expect.poll(() => ground.port.read(kinds.statefulSet, { namespace, name })).toMatchObject(ready(1));
  await expect.poll(() => ground.port.read(kinds.deployment, { namespace, name: 'web' })).toMatchObject(ready(2));
  const database = podDatabase(sandbox.context, { cluster: 'prod', namespace, name: pod });
  expect(await readOrders(database)).toEqual({ rows, checksum });
  return livingNamespace(ground.port, namespace);
}

it('restores a database, and rolls it back, while the zone of its backup is cordoned', async () => {
  const moved = ground.named('moved');
  const wanted = { backup: moved, namespaces: [moved] };
  const database = () => podDatabase(sandbox.context, { cluster: 'prod', namespace: moved, name: 'db-0' });
  const deploy = () => deployDatabase(ground.access, { namespace: moved, snapshot: 'none' });
  const { table } = await deployInZone(ground.access, 'us-east-1a', deploy);
  await takeBackup(ground.port, moved, [moved]);
  await loseNamespace(ground.port, moved);

  await deployInZone(ground.access, 'us-east-1c', async () => {
    const { result, report } = await ground.restore(wanted);
    expect(result).toMatchObject({ status: 'recovered' });
    expect(report.plan.warnings.join()).toContain('its volume is created in us-east-1c');
    await writeOrders(database(), 150);

    const rollback = await ground.start({ ...wanted, asOf: new Date().toISOString() });
    await approveWhenAsked(rollback, 120_000);
    expect((await ground.ended(rollback)).result).toMatchObject({ status: 'recovered' });
    expect(await readOrders(database())).toEqual(table);
  });
});

it('a restore of our own ends as one by Velero: the objects, the PersistentVolume and the rows', async () => {
  await lose();
  const restore = ground.named('by-velero');
  expect(await restoreByVelero(ground, backup, restore, { title: namespace, namespaces })).toBe('Completed');
  const theirs = await working();

  await lose();
  const run = await ground.restore({ backup, namespaces, engine: 'direct' });
  expect(claimsOf(run), JSON.stringify(run.result)).toEqual(proved);
  expect(await restoresOf(ground.port, run.recoveryId)).toEqual([]);
  expect(theirs.objects.size).toBeGreaterThan(8);
  const ours = await working();
  expect(differing(theirs.objects, ours.objects)).toEqual([]);
  expect(ours.made).toEqual(theirs.made);
});

async function comesBackFromTheBucket(): Promise<void> {
  await lose();
  const run = await ground.restore({ backup: 'latest', namespaces });
  expect(claimsOf(run), JSON.stringify(run.result)).toEqual(proved);
  await working();
}

it('it comes back while Velero’s server is dead, and its namespace is held by the finalizers of its Restores', async () => {
  await sandbox.break('velero-down');
  await ground.port.remove(kinds.namespace, { name: veleroNamespace });
  await comesBackFromTheBucket();
  const held = await ground.port.read(kinds.namespace, { name: veleroNamespace });
  expect(held?.metadata.deletionTimestamp).toBeDefined();
});

it('it comes back once that namespace is gone', async () => {
  for (const { metadata } of await ground.port.list(restoreKind, { namespace: veleroNamespace }))
    await ground.port.patch<KubernetesObject>(restoreKind, metadata, { metadata: { finalizers: null } });
  await deleteNamespace(ground.port, veleroNamespace);
  await comesBackFromTheBucket();
});
