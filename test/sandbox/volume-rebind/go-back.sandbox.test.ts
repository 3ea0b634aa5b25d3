import { expect, it } from 'vitest';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase, snapshotVolume } from '../../../sandbox/seed/workloads.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { deleteSnapshotsOf, retainDeleted } from '../../worlds/restores/retention-rules.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { provedClaims, rebindGround } from './rebind-ground.ts';

const sandbox = sharedSandbox();
const ground = rebindGround('rebind-go-back');
const allProved = ['restored', 'bound', 'ready', 'consistent'];
const timeout = 900_000;
const addressOf = (namespace: string) =>
  podDatabase(ground.access.context, { cluster: 'prod', namespace, name: 'db-0' });

async function recoverWithApproval(input: Parameters<typeof ground.start>[0]) {
  const handle = await ground.start(input);
  const getStandstill = async () => (await handle.query(progressQuery)).standstill;
  await expect.poll(getStandstill, { timeout: 180_000, interval: 1_000 }).toBe('awaiting-approval');
  await approveWhenAsked(handle, 180_000);
  return ground.ended(handle);
}

it('a deleted volume comes back with the rows written after its last snapshot', { timeout }, async (test) => {
  const namespace = ground.namespace('undelete');
  const deleteRule = await retainDeleted(sandbox, namespace, 'EBS_VOLUME');
  test.onTestFinished(async () => void (await deleteRule()));
  const database = await deployDatabase(ground.access, { namespace });
  const [claim] = database.claims;
  const latest = await writeOrders(addressOf(namespace), 250);
  await ground.loseVolume(namespace, claim.name);

  const ended = await ground.recover({ namespace, pvc: claim.name });

  expect(ended.result.status).toBe('recovered');
  expect(provedClaims(ended)).toEqual(allProved);
  expect(ended.report.times.recoveryPointSeconds).toBe(0);
  expect(await ground.handleOf(claim.volumeName)).toBe(claim.handle);
  expect(await ground.rows(database)).toEqual(latest);

  const newest = await writeOrders(addressOf(namespace), 300);
  await ground.loseEverything(namespace, claim.name, claim.volumeName);
  expect((await ground.recover({ namespace, pvc: claim.name })).result.status).toBe('recovered');
  expect(await ground.rows(database)).toEqual(newest);
});

it('asOf brings back the state before a table was dropped, and then an earlier one', { timeout }, async () => {
  const namespace = ground.namespace('as-of');
  const database = await deployDatabase(ground.access, { namespace });
  const [{ name: pvc, handle }] = database.claims;
  const first = new Date().toISOString();
  const beforeDrop = await writeOrders(addressOf(namespace), 250);
  const good = await snapshotVolume(ground.access, namespace, pvc, handle);
  const asOf = new Date().toISOString();
  await query(addressOf(namespace), 'DROP TABLE orders');
  const bad = await snapshotVolume(ground.access, namespace, pvc, handle);
  await snapshotVolume(ground.access, namespace, pvc, handle);

  const early = await ground.recover({ namespace, pvc, asOf: '2020-01-01T00:00:00Z' });
  expect(early.result).toMatchObject({ status: 'refused', reason: 'as-of-too-early' });
  const ended = await recoverWithApproval({ namespace, pvc, asOf });

  expect(ended.result.status).toBe('recovered');
  expect(ended.report.plan?.warnings.join('\n')).toMatch(new RegExp(`selects ${good} .*next restore point is ${bad}`));
  expect(await ground.rows(database)).toEqual(beforeDrop);
  expect((await ground.access.cloud.volume(handle))?.State).toBe('available');

  expect((await recoverWithApproval({ namespace, pvc, asOf: first })).result.status).toBe('recovered');
  expect(await ground.rows(database)).toEqual(database.table);
});

it('asOf chooses among snapshots that were all deleted', { timeout }, async (test) => {
  const namespace = ground.namespace('binned');
  const deleteRule = await retainDeleted(sandbox, namespace, 'EBS_SNAPSHOT');
  test.onTestFinished(async () => void (await deleteRule()));
  const database = await deployDatabase(ground.access, { namespace });
  const [{ name: pvc, handle }] = database.claims;
  const beforeDrop = await writeOrders(addressOf(namespace), 250);
  await snapshotVolume(ground.access, namespace, pvc, handle);
  const asOf = new Date().toISOString();
  await query(addressOf(namespace), 'DROP TABLE orders');
  await snapshotVolume(ground.access, namespace, pvc, handle);
  await deleteSnapshotsOf(sandbox, handle);

  const ended = await recoverWithApproval({ namespace, pvc, asOf });

  expect(ended.result.status).toBe('recovered');
  expect(ended.report.times.recoveryPointSeconds).toBeGreaterThan(0);
  expect(await ground.rows(database)).toEqual(beforeDrop);
});

it('both PVCs of a pod go back in one recovery, with one approval and one restart, also a second time', {
  timeout,
}, async () => {
  const namespace = ground.namespace('both');
  const database = await deployDatabase(ground.access, { namespace, twoClaims: true });
  const asOf = new Date(Date.now() + 1_000).toISOString();
  await new Promise((resolve) => setTimeout(resolve, 1_500));
  for (const { name: pvc } of database.claims) {
    const before = await Promise.all(database.claims.map(({ volumeName }) => ground.handleOf(volumeName)));
    await writeOrders(addressOf(namespace), 250);
    const { result, report } = await recoverWithApproval({ namespace, pvc, asOf });

    expect(result, JSON.stringify(result)).toMatchObject({
      status: 'recovered',
      summary: expect.stringContaining('together with'),
    });
    expect(report.plan?.approvalBecause).not.toContain('inconsistent');
    const ids = report.steps.map(({ id }) => id);
    expect(ids.slice(-3)).toEqual(['swap-volume-object', 'start-workload', 'wait-ready']);
    expect(ids.filter((id) => id.startsWith('hold-'))).toHaveLength(1);
    for (const { volumeName } of database.claims) expect(before).not.toContain(await ground.handleOf(volumeName));
    expect(await ground.rows(database)).toEqual(database.table);
  }
});
