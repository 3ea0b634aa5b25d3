/** Databases that are too large to read at once, on volumes that load slowly. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cancelUpdate, progressQuery, reportQuery } from '../../../contracts/recovery/messages.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { inputOf, lose, workflowIdOf } from '../../worlds/claim-world.ts';
import { damagePage, largeDatabaseWorld } from '../../worlds/large-database.ts';
import { openNoticeInbox } from '../../worlds/notice-inbox.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { openRecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const patience = { timeout: 120_000, interval: 500 };
let [access, ground, inbox] = [];

beforeAll(async () => {
  await sandbox.up();
  access = await openCluster(sandbox.context);
  inbox = await openNoticeInbox(sandbox.context.path('signing'));
  const own = withInventory(sandbox, 'large', (inventory) => ({
    ...inventory,
    notifications: inbox.notifications,
    clusters: { ...inventory.clusters, prod: { ...inventory.clusters.prod, requireDataChecks: ['required'] } },
  }));
  ground = await openRecoveryGround(own, 'large');
});
afterAll(async () => {
  await ground?.close();
  await dispose();
});

async function recover(world, options = {}) {
  await world.snapshot();
  await lose(sandbox, world);
  await sandbox.break('aws-sizes', { speed: world.namespace === 'required' ? '1000' : '0.01' });
  const handle = await ground.start('volumeRebind', workflowIdOf(world), { ...inputOf(world), ...options });
  const result = await resultOf(handle).finally(() => sandbox.heal('aws-sizes'));
  const scanId = /rekindle show (\S+)`/.exec(result.notes)?.[1];
  return {
    result,
    report: await handle.query(reportQuery),
    scan: scanId && ground.temporal.client.workflow.getHandle(scanId),
  };
}

const rekindle = async (...args) => (await runRekindle(ground.temporal.env, ...args)).stdout;

it('is recovered by its sample, and the later scan finds a damaged page and notifies', async () => {
  const world = await largeDatabaseWorld(access, 'damaged');
  damagePage(world.file, 40);
  const { result, report, scan } = await recover(world, { initializationRateMiBps: 200 });
  expect(result).toMatchObject({
    status: 'recovered',
    notes: [expect.stringMatching(/sampled 1.*A full scan follows/)],
  });
  expect(report.plan.initialization).toEqual({ sizeGiB: 2, largestGiB: 2, billedGiB: 2, seconds: 11 });
  const volumeId = await world.getVolumeId();
  expect(await access.cloud.volume(volumeId)).toMatchObject({ VolumeInitializationRate: 200 });
  await expect.poll(() => rekindle('show', scan.workflowId), patience).toMatch(/\d+%\s+initialized/);
  expect(await rekindle('list')).toContain('consistency-check');
  expect(inbox.bodies).toEqual([]);

  await access.front.finishInitialization(volumeId);
  expect(await resultOf(scan)).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining('history cannot be read') }],
  });
  expect(await scan.query(reportQuery)).toMatchObject({ reason: `follows ${workflowIdOf(world)}` });
  await expect.poll(() => inbox.bodies, patience).toEqual([expect.stringContaining('history cannot be read')]);
});

it('waits for the full scan where the inventory requires checks', async () => {
  const world = await largeDatabaseWorld(access, 'required');
  damagePage(world.file, 40);
  const { result, scan } = await recover(world);
  expect(result).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining('history cannot be read') }],
  });
  expect(scan).toBeUndefined();
});

it('resumes a scan of 500 GiB after the worker is killed, and ends it on a cancel', async () => {
  const world = await largeDatabaseWorld(access, 'huge', { sizeGiB: 500 });
  const { result, scan } = await recover(world);
  expect(result.status).toBe('recovered');
  await access.front.finishInitialization(await world.getVolumeId());
  const listReaders = async () =>
    (await world.sql("select pid from pg_locks where relation = 'history'::regclass")).flat();
  await expect.poll(listReaders, patience).toHaveLength(1);
  const readers = await listReaders();

  await ground.worker().kill();
  await ground.startWorker();
  await expect.poll(() => rekindle('show', scan.workflowId), patience).toMatch(/of\s+the\s+server's\s+512\d+\s+MiB/);
  expect(await listReaders()).toEqual(readers);
  expect((await scan.query(progressQuery)).result).toBeNull();

  await scan.executeUpdate(cancelUpdate, { args: [{ actor: 'operator' }] });
  expect(await resultOf(scan)).toMatchObject({ status: 'cancelled' });
  await expect.poll(listReaders, { timeout: 20_000 }).toEqual([]);
});
