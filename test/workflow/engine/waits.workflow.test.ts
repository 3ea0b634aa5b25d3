import { randomUUID } from 'node:crypto';
import { Client, Connection, type WorkflowHandle } from '@temporalio/client';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { reportDetail } from '../../../activities/runtime/activity-runtime.ts';
import { plain } from '../../../client/cli/render/format.ts';
import { heartbeat, renderProgress } from '../../../client/cli/render/progress.ts';
import { withWaits } from '../../../client/recoveries/pending-waits.ts';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import { onCluster } from '../etcd-restore/on-cluster.ts';
import { barrier, fail, LadderWorld, withLadder } from './ladder-run.ts';

const address = inject('temporalAddress');
const patience = { timeout: 30_000 };
let connection: Connection;

beforeAll(async () => {
  connection = await Connection.connect({ address });
});

afterAll(() => connection?.close());

/** The progress as a client would show it `seconds` from now. */
async function show(handle: WorkflowHandle, seconds = 0) {
  const progress = await handle.query(progressQuery);
  return withWaits(new Client({ connection }), handle, progress, Date.now() + seconds * 1000);
}

it('a wait during the verification is shown in JSON, on a terminal and in a log', async () => {
  const world = new LadderWorld();
  const [held, evidence] = [barrier(), world.evidence()];
  world.evidence = (async () => {
    reportDetail('database shop/db is starting');
    await held.wait();
    return evidence;
  }) as never;
  await withLadder(address, world, async (start) => {
    const handle = await start();
    try {
      await expect
        .poll(async () => (await show(handle)).waits, patience)
        .toMatchObject([{ step: 'Verify', activity: 'check', detail: 'database shop/db is starting' }]);
      const shown = await show(handle);
      const line = 'waiting: Verify: database shop/db is starting';
      expect(renderProgress(shown, Date.now(), plain)).toContain(line);
      expect(heartbeat(shown, Date.now(), plain)).toContain(line);
    } finally {
      held.open();
    }
    await handle.result();
    expect((await show(handle)).waits).toBeUndefined();
  });
});

it('a silent activity is named, and the elapsed time advances while it runs', async () => {
  const world = new LadderWorld();
  const held = barrier();
  world.onClimb = held.wait;
  await withLadder(address, world, async (start) => {
    const handle = await start({ rungs: ['one'] });
    await held.arrived;
    const shown = await show(handle, 600).finally(held.open);
    expect(shown.steps[0]?.detail).toBe('climb is still running');
    expect(shown.elapsedSeconds).toBeGreaterThanOrEqual(600);
    expect(shown.lateSeconds).toBeGreaterThan(0);
    await handle.result();
  });
});

it('an activity that is being retried is shown with its last error', async () => {
  const world = new LadderWorld();
  let isDown = true;
  world.onSave = () => {
    if (isDown) throw fail('unavailable', 'S3 is down');
  };
  await withLadder(address, world, async (start) => {
    const handle = await start({ rungs: ['one'] });
    const detail = expect.stringMatching(/^saveReport is being retried \(attempt \d+, last error: S3 is down\)$/);
    await expect
      .poll(async () => (await show(handle)).waits, patience)
      .toMatchObject([{ state: 'retrying', lastError: 'S3 is down', detail }]);
    isDown = false;
    expect(await handle.result()).toMatchObject({ status: 'recovered' });
  });
});

it('an activity without a worker is named with its task queue', async () => {
  const cluster = `no-agents-${randomUUID()}`;
  await onCluster(cluster, {}, async (handle) => {
    const detail = `no worker has picked up readHostFacts from task queue host/${cluster}/host-one`;
    await expect
      .poll(async () => (await show(handle, 60)).waits, patience)
      .toContainEqual(expect.objectContaining({ state: 'no-worker', detail }));
    await handle.terminate();
  });
});
