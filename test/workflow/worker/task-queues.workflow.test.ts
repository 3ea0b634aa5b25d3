import { afterAll, beforeAll, expect, it } from 'vitest';
import { Recoveries } from '../../../client/recoveries/recoveries.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import type { Settings } from '../../../config/settings.ts';
import type { Slug } from '../../../contracts/catalogue.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { connectClient, type TemporalClient } from '../../../temporal/client.ts';
import { createOrchestrator, polledQueues } from '../../../worker/orchestrator.ts';
import { type StartableScenario, scenarios } from '../../../workflows/scenarios/index.ts';
import { startTemporal, type TemporaryTemporal } from '../../worlds/temporary-temporal.ts';
import { MemoryLog } from './memory-log.ts';

let server: TemporaryTemporal;
let temporal: TemporalClient;

function settingsWith(queues: string): Settings {
  const clusters = ['a', 'b', 'c'].map(
    (name) => `${name}: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}`,
  );
  const text = `{version: 1, temporal: {address: "${server.address}", ${queues}}, clusters: {${clusters}}}`;
  return { environment: readEnvironment({}), inventory: parseInventory(text, 'rekindle.yaml'), codecKeyFile: null };
}

function start({ inventory }: Settings, slug: Slug, cluster: string, more = {}) {
  const scenario = scenarios.find((one) => one.slug === slug) as StartableScenario;
  return new Recoveries(temporal.client, inventory.temporal).start(scenario, { cluster, ...more });
}

beforeAll(async () => {
  // The order holds within a partition.
  server = await startTemporal([
    'matching.enableFairness=true',
    'matching.numTaskqueueReadPartitions=1',
    'matching.numTaskqueueWritePartitions=1',
  ]);
  temporal = await connectClient(settingsWith(''));
});
afterAll(async () => {
  await temporal?.close();
  await server?.stop();
});

it('a worker for some clusters runs their recoveries, and does not poll the shared queue', async () => {
  const settings = settingsWith('ownQueues: [a, b]');
  const admitRecovery = () => Promise.reject(new RekindleError('invalid-input', 'taken'));
  const { logger } = new MemoryLog();
  const worker = await createOrchestrator({
    settings,
    logger,
    clusters: ['a', 'b'],
    activities: () => ({ admitRecovery }),
  });
  const running = worker.run();
  try {
    const recoveries = new Recoveries(temporal.client, settings.inventory.temporal);
    for (const cluster of ['a', 'b']) {
      const { workflowId } = await start(settings, 'node-replacement', cluster);
      expect(await recoveries.result(workflowId)).toMatchObject({ message: 'taken' });
    }
    expect([await recoveries.workers('rekindle/b'), await recoveries.workers('rekindle')]).toEqual([1, 0]);
  } finally {
    worker.shutdown();
    await running;
  }
});

it('without clusters a worker polls every queue; a cluster without a queue, and a queue without a cluster, are refused', () => {
  const { inventory } = settingsWith('ownQueues: [a]');
  expect(polledQueues(inventory.temporal)).toEqual(['rekindle', 'rekindle/a']);
  expect(() => polledQueues(inventory.temporal, ['a', 'c'])).toThrow(/got "c".*: a\)/);
  expect(() => settingsWith('ownQueues: [d]')).toThrow(/ownQueues/);
});

it('a backlog of volumes keeps neither the etcd nor the volume of another cluster waiting', async () => {
  const settings = settingsWith('taskQueue: backlog');
  for (let n = 0; n < 30; n += 1) await start(settings, 'volume-rebind', 'a', { namespace: 'n', pvc: `v${n}` });
  const volume = await start(settings, 'volume-rebind', 'b', { namespace: 'n', pvc: 'v' });
  const etcd = await start(settings, 'etcd-restore', 'c');
  const { workflowService } = temporal.connection;
  const queue = { namespace: 'default', taskQueue: { name: 'backlog' } };
  const backlog = async () =>
    Number(
      (await workflowService.describeTaskQueue({ ...queue, taskQueueType: 1, reportStats: true })).stats
        ?.approximateBacklogCount,
    );
  await waitFor('the backlog', async () => (await backlog()) >= 32, { timeoutMs: 30_000 });
  const poll = () =>
    temporal.connection.withDeadline(Date.now() + 30_000, () => workflowService.pollWorkflowTaskQueue(queue));
  const first: unknown[] = [];
  while (first.length < 5) first.push((await poll()).workflowExecution?.workflowId);
  expect(first[0]).toBe(etcd.workflowId);
  expect(first).toContain(volume.workflowId);
});
