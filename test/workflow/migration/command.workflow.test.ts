/** `rekindle migrate`, and the migration at a worker's start. The earlier release is the test scenario without its history marker. */
import { Worker } from '@temporalio/worker';
import { afterEach, beforeEach, expect, inject, it } from 'vitest';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import {
  createEventLister,
  defineMigratingWorker,
  migrateWaitingRuns,
} from '../../../worker/migration/migrating-worker.ts';
import { awaitsApproval, progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { CliWorld } from '../cli/cli-world.ts';
import { MemoryLog } from '../worker/memory-log.ts';

let world: CliWorld;
beforeEach(async () => {
  world = await CliWorld.open(inject('temporalAddress'));
});
afterEach(() => world.close());

async function migrate(...args) {
  const { code, stdout } = await world.rekindle('migrate', '-o', 'json', ...args);
  return [code, ...JSON.parse(stdout).map(({ status }) => status)];
}

/** Returns the progress that the release with this marker showed. */
async function upgradeWaitingRun(marker) {
  await world.startWorker(undefined, {
    create: ({ workflowBundle: { code }, ...options }) =>
      Worker.create({ ...options, workflowBundle: { code: code.replaceAll(/history-version-\d+/g, marker) } }),
  });
  await world.start('--approval', 'required');
  const progress = await progressUntil(world.handle, 'the plan', awaitsApproval);
  await world.stopWorker();
  const Migrating = defineMigratingWorker(createEventLister(world.client));
  await world.startWorker(undefined, { create: (options) => Migrating.create(options) });
  return progress;
}

it('exits 0 if there is no run', async () => {
  expect(await migrate()).toEqual([0]);
});

it('migrates a waiting run once, and its plan can still be approved', async () => {
  const { plan, timeline, runId } = await upgradeWaitingRun('history-version-2');
  await expect.poll(() => migrate('--dry-run'), { timeout: 60_000 }).toEqual([0, 'pending']);
  expect(await migrate()).toEqual([0, 'migrated']);
  await expect.poll(migrate, { timeout: 60_000 }).toEqual([0]);
  const migrated = [...timeline, { what: 'Migrated from an earlier release' }];
  // The steps of a real earlier release have no labels, and a migration adds none.
  const steps = plan.steps.map(({ label: _label, ...step }) => step);
  expect(await world.handle.query(progressQuery)).toMatchObject({
    plan: { ...plan, steps },
    runId,
    timeline: migrated,
  });
  await world.rekindle('approve', world.workflowId, '--plan', plan.hash);
  expect(await world.handle.result()).toMatchObject({ status: 'recovered' });
});

it('an approval migrates the run too', async () => {
  const { plan } = await upgradeWaitingRun('history-version-2');
  expect(await world.rekindle('approve', world.workflowId, '--plan', plan.hash)).toMatchObject({ code: 0 });
  expect(await world.handle.result()).toMatchObject({ status: 'recovered' });
});

it('a starting worker migrates the runs of its own task queues', async () => {
  await upgradeWaitingRun('history-version-2');
  await migrateWaitingRuns(world.client, ['another'], new MemoryLog().logger);
  await expect.poll(() => migrate('--dry-run'), { timeout: 60_000 }).toEqual([0, 'pending']);
  await migrateWaitingRuns(world.client, [world.taskQueue], new MemoryLog().logger);
  await expect.poll(() => migrate('--dry-run'), { timeout: 60_000 }).toEqual([0]);
});

it('exits 1 for the run of a later release, and leaves it running', async () => {
  await upgradeWaitingRun('history-version-99');
  await expect.poll(migrate, { timeout: 60_000 }).toEqual([1, 'blocked']);
  expect((await world.handle.describe()).status.name).toBe('RUNNING');
});
