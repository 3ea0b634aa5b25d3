import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import type { WorkflowHandle } from '@temporalio/client';
import { afterAll, beforeAll, describe, inject, it } from 'vitest';
import { reportDetail } from '../../../activities/runtime/activity-runtime.ts';
import { confirmAttempt, fenced } from '../../../activities/runtime/attempt-fence.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import { localHeartbeat } from '../../../contracts/heartbeat.ts';
import { createOrchestrator, type Orchestrator } from '../../../worker/orchestrator.ts';
import type { CallOptions } from '../../../workflows/engine/retries.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { barrier } from '../engine/ladder-run.ts';
import { MemoryLog } from './memory-log.ts';

const taskQueue = `stale-${randomUUID()}`;
const changes = new Map<string | undefined, (context: Context) => Promise<unknown>>();
let orchestrator: Orchestrator;
let running: Promise<void>;

beforeAll(async () => {
  const inventory = parseInventory(
    '{version: 1, clusters: {c: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}}}',
    'rekindle.yaml',
  );
  const temporal = { address: inject('temporalAddress'), namespace: 'default', taskQueue, ...localHeartbeat };
  orchestrator = await createOrchestrator({
    settings: { environment: readEnvironment({}), inventory: { ...inventory, temporal }, codecKeyFile: null },
    logger: new MemoryLog().logger,
    activities: () => ({
      change: async () => changes.get(Context.current().info.workflowExecution?.workflowId)?.(Context.current()),
      next: async () => {},
      undo: async () => {},
    }),
    workflowBundle: await bundledWorkflows(new URL('./change-then-undo.ts', import.meta.url)),
  });
  running = orchestrator.run();
});
afterAll(async () => {
  orchestrator.shutdown();
  await running;
});

function start(change: (context: Context) => Promise<unknown>, options: CallOptions = {}): Promise<WorkflowHandle> {
  const workflowId = `stale/${randomUUID()}`;
  changes.set(workflowId, change);
  return orchestrator.temporal.client.workflow.start('changeThenUndo', { taskQueue, workflowId, args: [options] });
}

/** The activities and timers of a run, in order. */
async function listCommands(handle: WorkflowHandle): Promise<string[]> {
  await handle.result();
  const { events } = await handle.fetchHistory();
  return (events ?? []).flatMap(
    ({ activityTaskScheduledEventAttributes: activity, timerFiredEventAttributes: timer }) =>
      timer ? 'wait' : (activity?.activityType?.name ?? []),
  );
}

/** As a frozen worker: sends no heartbeat, and continues when it is released. */
function stall(context: Context, released: Promise<void>): Promise<void> {
  Object.assign(context, { heartbeat: () => {} });
  return released;
}

const tryConfirm = (): Promise<string> => confirmAttempt().then(() => 'confirmed', String);

describe.concurrent('stale attempts', () => {
  it('an attempt that timed out is refused, its successor is not, and only the rollback waits', async ({ expect }) => {
    const [thaw, answered] = [barrier(), barrier()];
    const answers: string[] = [];
    const handle = await start(async (context) => {
      if (context.info.attempt === 1) await stall(context, thaw.wait());
      else {
        thaw.open();
        await answered.wait();
      }
      answers.push(await tryConfirm());
      answered.open();
    });
    expect(await listCommands(handle)).toEqual(['change', 'next', 'wait', 'undo']);
    expect(answers).toEqual([expect.stringContaining('Temporal has given up on attempt 1 of change'), 'confirmed']);
  });

  it('an attempt that confirms up to its start-to-close timeout is refused once its successor starts', async ({
    expect,
  }) => {
    const [successor, answered] = [barrier(), barrier()];
    let answer = '';
    const change = async ({ info }: Context) => {
      if (info.attempt > 1) {
        successor.open();
        return answered.wait();
      }
      // Renews its confirmation for as long as it can.
      await fenced(successor.wait).catch(() => {});
      answer = await tryConfirm();
      answered.open();
    };
    await (await start(change, { startToCloseTimeout: '4 seconds', inFlightMs: 0 })).result();
    expect(answer).toContain('a change was not sent');
  });

  it('nothing starts at once after a cancelled activity has timed out', async ({ expect, onTestFinished }) => {
    const thaw = barrier();
    onTestFinished(thaw.open);
    const handle = await start((context) => stall(context, thaw.wait()));
    await thaw.arrived;
    await handle.cancel();
    expect(await listCommands(handle)).toEqual(['change', 'wait', 'next', 'undo']);
  });

  it('nor after the successor of a timed-out attempt was cancelled', async ({ expect, onTestFinished }) => {
    const [thaw, successor] = [barrier(), barrier()];
    onTestFinished(thaw.open);
    const handle = await start((context) =>
      context.info.attempt === 1 ? stall(context, thaw.wait()) : Promise.race([successor.wait(), context.cancelled]),
    );
    await successor.arrived;
    await handle.cancel();
    expect(await listCommands(handle)).toEqual(['change', 'wait', 'next', 'undo']);
  });

  it('nor after a cancel between a timeout and the retry', async ({ expect, onTestFinished }) => {
    const thaw = barrier();
    onTestFinished(thaw.open);
    const handle = await start((context) => stall(context, thaw.wait()), { retry: { initialInterval: '2 minutes' } });
    await expect.poll(async () => (await handle.describe()).raw.pendingActivities?.[0]?.attempt).toBe(2);
    await handle.cancel();
    expect(await listCommands(handle)).toEqual(['change', 'wait', 'next', 'undo']);
  });

  it('a cancelled attempt is still current and delays nothing; a confirmation keeps its details', async ({
    expect,
  }) => {
    const [started, confirmed] = [barrier(), barrier()];
    let answer = '';
    const options = { heartbeatTimeout: '1 minute' } as const;
    const handle = await start(async (context) => {
      void started.wait();
      await context.cancelled.catch(() => {});
      await stall(context, Promise.resolve());
      reportDetail('waiting for the volume');
      answer = await tryConfirm();
      await confirmed.wait();
      await context.cancelled;
    }, options);
    await started.arrived;
    await handle.cancel();
    await confirmed.arrived;
    const [pending] = (await handle.describe()).raw.pendingActivities ?? [];
    confirmed.open();
    expect(answer).toBe('confirmed');
    expect(String(pending?.heartbeatDetails?.payloads?.[0]?.data)).toBe('"waiting for the volume"');
    expect(await listCommands(handle)).toEqual(['change', 'next', 'undo']);
  });
});
