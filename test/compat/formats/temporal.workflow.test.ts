import { randomUUID } from 'node:crypto';
import { Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker } from '@temporalio/worker';
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished } from 'vitest';
import { listDesiredSchedules } from '../../../client/schedules/desired-schedules.ts';
import { Schedules } from '../../../client/schedules/schedules.ts';
import { parseInventory } from '../../../config/load.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { failureConverterPath } from '../../../temporal/data-converter.ts';
import { builtWorkflows } from '../../../worker/workflow-bundle.ts';
import { holdingsQuery } from '../../../workflows/services/lease/messages.ts';
import { loadFixtures, releases } from './fixtures.ts';
import { decodeLeaseState, decodeScheduleMemo } from './readers/temporal.ts';

const address = inject('temporalAddress');
let client: Client;

beforeAll(async () => {
  client = new Client({ connection: await Connection.connect({ address }) });
});
afterAll(() => client.connection.close());

/** Creates the schedule of a new cluster with this memo. */
async function createSchedule(memo: Record<string, unknown>) {
  const name = `formats-${randomUUID().slice(0, 8)}`;
  const inventoryWith = (cron: string) => {
    const schedules = { 'config-backup': { cron } };
    const cluster = { kind: 'eks', context: name, region: 'us-east-1', buckets: { artefacts: 'artefacts' }, schedules };
    const inventory = {
      approval: { default: 'automatic' },
      temporal: { taskQueue: 'unpolled' },
      clusters: { [name]: cluster },
    };
    return parseInventory(JSON.stringify(inventory), 'rekindle.yaml');
  };
  const [wanted] = listDesiredSchedules(inventoryWith('0 0 1 7 *'));
  if (wanted === undefined) throw new Error('the inventory has no schedule');
  const handle = await client.schedule.create({ ...wanted.options, memo });
  onTestFinished(() => handle.delete());
  const schedules = new Schedules(client, inventoryWith('0 0 1 7 *').temporal);
  await waitFor('the schedule is listed', async () => (await schedules.list()).some(({ id }) => id === wanted.id), {
    timeoutMs: 60_000,
  });
  return { name, handle, schedules, changed: listDesiredSchedules(inventoryWith('0 0 2 7 *')) };
}

describe.each(releases)('release %s', (release) => {
  it('its schedule is updated by `schedules apply`', async () => {
    const [memo = {}] = await Promise.all(
      loadFixtures(release, 'schedule').map((one) => decodeScheduleMemo(one, release)),
    );
    expect({ version: 1, ...memo }).toEqual({
      version: 1,
      madeBy: 'rekindle schedules apply',
      scenario: 'config-backup',
      cluster: 'prod',
    });
    const { name, handle, schedules, changed } = await createSchedule(memo);
    expect(await schedules.apply(changed, [name])).toEqual([{ id: handle.scheduleId, done: 'updated' }]);
  });

  it('its lease state starts the lease', async () => {
    const [state] = await Promise.all(
      loadFixtures(release, 'lease-state').map((one) => decodeLeaseState(one, release)),
    );
    expect(state).toEqual({ cluster: 'prod', holdings: [] });
    const connection = await NativeConnection.connect({ address });
    onTestFinished(() => connection.close());
    const taskQueue = randomUUID();
    const worker = await Worker.create({
      connection,
      taskQueue,
      workflowBundle: { codePath: builtWorkflows },
      dataConverter: { failureConverterPath },
    });
    const lease = await client.workflow.start('clusterLease', { taskQueue, workflowId: taskQueue, args: [state] });
    onTestFinished(async () => void (await lease.terminate()));
    expect(await worker.runUntil(lease.query(holdingsQuery))).toEqual([]);
  });
});

it('a schedule of a newer release is listed, and neither updated nor deleted', async () => {
  const { name, handle, schedules, changed } = await createSchedule({ version: 2, madeBy: 'rekindle schedules apply' });
  const before = (await handle.describe()).spec;
  const refusal = {
    code: 'format-unsupported',
    message: `schedule ${handle.scheduleId}: schedule format version 2 is not supported (this release reads version 1); upgrade Rekindle`,
  };
  await expect(schedules.apply(changed, [name])).rejects.toMatchObject(refusal);
  await expect(schedules.apply([], [name])).rejects.toMatchObject(refusal);
  expect((await handle.describe()).spec).toEqual(before);
});
