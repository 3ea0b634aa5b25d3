import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { bundleWorkflowCode, NativeConnection, Worker } from '@temporalio/worker';
import { beforeAll, expect, inject, it, onTestFinished } from 'vitest';
import { connectClient } from '../../../temporal/client.ts';
import { defineGuardedWorker } from '../../../worker/guarded-worker.ts';

const [address, namespace] = [inject('temporalAddress'), 'default'];
let workflowBundle: Awaited<ReturnType<typeof bundleWorkflowCode>>;

beforeAll(async () => {
  workflowBundle = await bundleWorkflowCode({
    workflowsPath: fileURLToPath(new URL('clock-workflow.ts', import.meta.url)),
  });
});

/** A run whose worker died after the first task, and that worker's successor. */
async function loseWorker(isGuarded: boolean) {
  const { client, close } = await connectClient({
    inventory: { temporal: { address, namespace } },
    codecKeyFile: null,
  });
  const connection = await NativeConnection.connect({ address });
  onTestFinished(() => Promise.all([close(), connection.close()]));
  const taskQueue = randomUUID();
  const handle = await client.workflow.start('clock', { workflowId: taskQueue, taskQueue });
  const poll = (queue) =>
    client.withDeadline(Date.now() + 3_000, () =>
      client.workflowService.pollWorkflowTaskQueue({ namespace, identity: 'lost', taskQueue: queue }),
    );
  const { taskToken } = await poll({ name: taskQueue, kind: 1 });
  const sticky = { name: `${taskQueue}-sticky`, kind: 2, normalName: taskQueue };
  const stickyAttributes = { workerTaskQueue: sticky, scheduleToStartTimeout: { seconds: 6 } };
  await client.workflowService.respondWorkflowTaskCompleted({ namespace, taskToken, stickyAttributes });
  const Successor = isGuarded ? defineGuardedWorker(async () => (await handle.fetchHistory()).events) : Worker;
  const worker = await Successor.create({ connection, taskQueue, workflowBundle });
  // Temporal uses a sticky queue for some seconds after its last poll.
  await poll(sticky).catch(() => {});
  return { handle, worker };
}

// If the SDK alone keeps the right time, the guard can be deleted.
it.each([
  ['the SDK alone', false],
  ['the guard', true],
])('a query that a signal overtakes during a takeover, with %s: the clock is right: %s', async (_title, isGuarded) => {
  const { handle, worker } = await loseWorker(isGuarded);
  await worker.runUntil(async () => {
    const delayed = handle.query('time');
    await sleep(3_000);
    const sentAt = Date.now();
    await handle.signal('tick');
    await delayed;

    expect((await handle.query('time')) >= sentAt).toBe(isGuarded);
  });
});

it('a run that was terminated before its next task still answers', async () => {
  const { handle, worker } = await loseWorker(true);
  await handle.signal('tick');
  await handle.terminate();

  await expect(worker.runUntil(handle.query('time'))).resolves.toEqual(expect.any(Number));
});
