/** The days after a rollback, with the commands that Rekindle prints. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { listRbac } from '../../../config/rbac.ts';
import { attachClusterPolicy } from '../../../sandbox/aws/parts.ts';
import { applyObjects } from '../../../sandbox/cluster/apply-objects.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { type Ground, openGround } from '../../apps/ground.ts';
import { makeUnique } from '../../apps/installation.ts';
import { record } from '../../worlds/recordings.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const [sandbox, namespace, pvc] = [sharedSandbox(), makeUnique('undo'), 'data-db-0'];
const patience = { timeout: 120_000, interval: 500 };
let ground: Ground;
beforeAll(async () => {
  ground = await openGround(sandbox);
  await applyObjects(sandbox.kubeconfigPath, 'prod', listRbac(['cleanup'], null));
  await attachClusterPolicy(sandbox.context, 'prod', 'cleanup');
});
afterAll(() => Promise.all([ground.close(), removeNamespace(ground.prod, namespace)]));

const database = () => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
const listPvs = async () =>
  (await ground.prod.api.list(resources.volumes)).items.filter(({ spec }) => spec.claimRef?.namespace === namespace);
const cleanUp = (status, age = '0s') => run(status, `cleanup -n ${namespace} -c prod --older-than ${age}`);

async function run(status, command) {
  const ran = await ground.recover(...command.replace(/^rekindle /, '').split(' '));
  expect(ran.status, JSON.stringify(ran.result)).toBe(status);
  return ran;
}

async function backUp() {
  const name = makeUnique(namespace);
  await plainBackup(ground.prod, name, { includedNamespaces: [namespace] });
  await expect
    .poll(() => ground.prod.cloud.snapshots({ 'tag:velero.io/backup': name }), patience)
    .toMatchObject([{ State: 'completed' }]);
}

it('rolls back, undoes that, cleans up after a backup, and recovers again', { timeout: 900_000 }, async () => {
  const { api, cloud } = ground.prod;
  const { table, claims } = await deployDatabase(ground.prod, { namespace, snapshot: 'none' });
  await backUp();
  const newer = await writeOrders(database(), 150);

  await run('recovered', `recover namespace ${namespace} -c prod --as-of now`);
  expect(await readOrders(database())).toEqual(table);
  const excluded = (await listPvs()).filter(({ metadata }) => metadata.labels?.['velero.io/exclude-from-backup']);
  expect(excluded).toMatchObject([{ status: { phase: 'Released' } }]);
  const { handle: discarded, volume } = await whenBound(api, namespace, pvc);

  await run('recovered', `undo namespace-restore/prod/${namespace}`);
  record('undo.json', (await ground.rekindle('show', `undo/prod/namespace-restore/${namespace}`, '-o', 'json')).stdout);
  expect(await readOrders(database())).toEqual(newer);
  await expect.poll(() => cloud.volume(discarded), patience).toMatchObject({ State: 'available' });
  expect((await cleanUp('nothing-to-do')).result.notes.join()).toMatch(
    new RegExp(`${discarded}[^:]*GiB[^:]*: the PVC has no usable backup`),
  );

  await backUp();
  expect((await cleanUp('nothing-to-do', '7d')).result.notes.join()).toContain('younger than 7 days');
  const reused = { metadata: { name: namespace }, spec: { ...volume.spec, claimRef: { namespace, name: 'analysis' } } };
  await api.create(resources.volumes, reused);
  expect((await cleanUp('recovered')).result.notes.join()).toContain(`PV ${namespace} is in use again`);
  expect(await cloud.volume(discarded)).toMatchObject({ State: 'available' });

  await api.delete(resources.volumes, reused.metadata);
  await expect.poll(listPvs, patience).toHaveLength(1);
  const { asked, plan } = await cleanUp('recovered');
  expect([asked, plan.recoveryPoint.losses]).toEqual([true, [expect.stringContaining(discarded)]]);
  await expect.poll(() => cloud.volume(discarded), patience).toBeUndefined();
  expect(await listPvs()).toMatchObject([
    { spec: { persistentVolumeReclaimPolicy: 'Delete', csi: { volumeHandle: claims[0].handle } } },
  ]);

  // Without an undo, the old volume still has its Released PV.
  await writeOrders(database(), 10);
  await run('recovered', `recover namespace ${namespace} -c prod --as-of now`);
  await backUp();
  await expect.poll(() => cloud.volume(claims[0].handle), patience).toMatchObject({ State: 'available' });
  await cleanUp('recovered');
  record('cleanup.json', (await ground.rekindle('show', 'cleanup/prod', '-o', 'json')).stdout);
  await expect.poll(() => cloud.volume(claims[0].handle), patience).toBeUndefined();
  await expect.poll(listPvs, patience).toMatchObject([{ spec: { persistentVolumeReclaimPolicy: 'Delete' } }]);

  await sandbox.break('volume-deleted', { namespace, pvc });
  expect((await run('recovered', `recover pvc ${pvc} -n ${namespace} -c prod`)).result.undo).toBeUndefined();
  expect(await readOrders(database())).toEqual(newer);
});

it('deletes the snapshot of a move to another zone, and keeps those of backups', { timeout: 600_000 }, async () => {
  const { api, cloud } = ground.prod;
  await backUp();
  const rows = await writeOrders(database(), 10);
  const old = await cloud.volume((await whenBound(api, namespace, pvc)).handle);
  const listSnapshots = async () =>
    (await cloud.snapshots({ 'volume-id': old.VolumeId })).map(({ SnapshotId }) => SnapshotId);
  const backups = await listSnapshots();
  const zone = old.AvailabilityZone.replace(/.$/, (letter) => (letter === 'a' ? 'b' : 'a'));

  await run('recovered', `recover pvc ${pvc} -n ${namespace} -c prod --zone ${zone} --force`);
  expect(backups).toHaveLength(1);
  expect((await listSnapshots()).length).toBeGreaterThan(1);
  await backUp();
  await expect.poll(() => cloud.volume(old.VolumeId), patience).toMatchObject({ State: 'available' });
  await cleanUp('recovered');

  expect(await listSnapshots()).toEqual(backups);
  await expect.poll(() => cloud.volume(old.VolumeId), patience).toBeUndefined();
  expect(await readOrders(database())).toEqual(rows);
});
