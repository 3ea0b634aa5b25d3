/** A worker with the default settings, behind a proxy that denies calls as Temporal Cloud does and adds latency. */
import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import { Client, Connection } from '@temporalio/client';
import { msToTs } from '@temporalio/common/lib/time.js';
import proto from '@temporalio/proto';
import type { WorkflowBundleOption } from '@temporalio/worker';
import { afterAll, beforeAll, describe, expect, inject, it, type TestContext } from 'vitest';
import { reportDetail } from '../../../activities/runtime/activity-runtime.ts';
import { confirmAttempt } from '../../../activities/runtime/attempt-fence.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import type { Settings } from '../../../config/settings.ts';
import { type HeartbeatSettings, heartbeatTimeoutField, localHeartbeat } from '../../../contracts/heartbeat.ts';
import { recoveryAttributes } from '../../../contracts/recovery/search-attributes.ts';
import { checkTemporalService } from '../../../worker/doctor/check-temporal.ts';
import { createOrchestrator } from '../../../worker/orchestrator.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { listDenied, startCloudProxy } from '../../worlds/cloud-proxy.ts';
import { barrier } from '../engine/ladder-run.ts';
import { MemoryLog } from './memory-log.ts';

const { IndexedValueType } = proto.temporal.api.enums.v1;
const address = inject('temporalAddress');
const patience = { timeout: 60_000 };
let workflowBundle: WorkflowBundleOption;
let admin: Connection;

beforeAll(async () => {
  workflowBundle = await bundledWorkflows(new URL('./call-in-turn.ts', import.meta.url));
  admin = await Connection.connect({ address });
});
afterAll(() => admin.close());

async function connectThroughProxy(
  { onTestFinished }: TestContext,
  fields: HeartbeatSettings & { readonly namespace?: string } = {},
  latencyMs?: number,
) {
  const proxy = await startCloudProxy(address, latencyMs);
  onTestFinished(proxy.close);
  const temporal = { address: proxy.address, taskQueue: `cloud-${randomUUID()}`, ...fields };
  const clusters = { c: { kind: 'eks', context: 'c', region: 'us-east-1', buckets: { artefacts: 'abc' } } };
  const inventory = parseInventory(JSON.stringify({ version: 1, temporal, clusters }), 'rekindle.yaml');
  const settings: Settings = { environment: readEnvironment({}), inventory, codecKeyFile: null };
  const startWorker = async (act: () => Promise<unknown> = async () => {}) => {
    const activities = () => ({ admit: async () => {}, act, waitBriefly: act });
    const worker = await createOrchestrator({ settings, logger: new MemoryLog().logger, activities, workflowBundle });
    const running = worker.run();
    onTestFinished(async () => {
      worker.shutdown();
      await running;
    });
  };
  const start = (workflowType: string) =>
    new Client({ connection: admin }).workflow.start(workflowType, {
      taskQueue: temporal.taskQueue,
      workflowId: randomUUID(),
    });
  const checkAttributes = async () =>
    (await checkTemporalService(settings)).find(({ check }) => check === 'search attributes');
  return { proxy, settings, startWorker, start, checkAttributes };
}

/** Resolves when visibility queries know the attributes, which takes the server a moment. */
async function addAttributes(namespace: string, names: readonly string[], type: number): Promise<void> {
  const searchAttributes = Object.fromEntries(names.map((name) => [name, type]));
  await admin.operatorService.addSearchAttributes({ namespace, searchAttributes });
  const query = names.map((name) => `${name} IS NULL`).join(' AND ');
  await expect.poll(() => admin.workflowService.listWorkflowExecutions({ namespace, query }), patience).toBeDefined();
}

async function createNamespace(): Promise<string> {
  const namespace = `cloud-${randomUUID().slice(0, 8)}.acct`;
  await admin.workflowService.registerNamespace({ namespace, workflowExecutionRetentionPeriod: msToTs('1 day') });
  await expect.poll(() => admin.workflowService.listWorkflowExecutions({ namespace }), patience).toBeDefined();
  return namespace;
}

describe.concurrent('without the operator service', () => {
  it('worker and doctor name the commands for the missing search attributes, and pass once they exist', async (test) => {
    const namespace = await createNamespace();
    const missing = ['RekindlePhase', 'RekindleResult'];
    const present = Object.values(recoveryAttributes).flatMap(({ name }) => (missing.includes(name) ? [] : name));
    await addAttributes(namespace, present, IndexedValueType.INDEXED_VALUE_TYPE_KEYWORD);
    const { proxy, startWorker, checkAttributes } = await connectThroughProxy(test, { namespace }, 0);
    const commands = [
      `\`tcld namespace search-attributes add --namespace ${namespace} --search-attribute RekindlePhase=Keyword --search-attribute RekindleResult=Keyword\``,
      `\`temporal operator search-attribute create --namespace ${namespace} --name RekindlePhase --type Keyword --name RekindleResult --type Keyword\``,
    ];
    const error = await startWorker().catch((thrown) => thrown);
    const finding = await checkAttributes();
    test.expect(error).toMatchObject({ code: 'forbidden', details: { missing } });
    test.expect(finding?.state).toBe('fail');
    for (const command of commands) {
      test.expect(error.next).toContain(command);
      test.expect(finding?.mend).toContain(command);
    }

    await addAttributes(namespace, missing, IndexedValueType.INDEXED_VALUE_TYPE_KEYWORD);
    await startWorker();
    test.expect((await checkAttributes())?.state).toBe('ok');
    test.expect(listDenied(proxy)).toEqual(['ListSearchAttributes', 'AddSearchAttributes']);
  });

  it.for(['TEXT', 'DATETIME', 'KEYWORD_LIST'] as const)(
    'an attribute of the type %s is refused',
    async (type, test) => {
      const namespace = await createNamespace();
      await addAttributes(namespace, ['RekindleCluster'], IndexedValueType[`INDEXED_VALUE_TYPE_${type}`]);
      const { startWorker } = await connectThroughProxy(test, { namespace }, 0);
      await test.expect(startWorker()).rejects.toThrow(/RekindleCluster .* is not of the type Keyword/);
    },
  );
});

describe.concurrent('heartbeats', () => {
  const getTimeout = async () => Context.current().info.heartbeatTimeoutMs;

  it.for([
    ['the default', {}, 20_000, 10_000],
    ['a configured one', { heartbeatTimeoutSeconds: 8 }, 8_000, 8_000],
    ['that of `rekindle run`', localHeartbeat, 2_700, 2_700],
  ] as const)('after its first activity, a workflow and its successors use the timeout: %s', async (row, test) => {
    const [, fields, timeout, brief] = row;
    const { startWorker, start } = await connectThroughProxy(test, fields, 0);
    await startWorker(getTimeout);
    const timeouts = await (await start('callInTurn')).result();
    test.expect(timeouts).toEqual({ first: 2_700, second: timeout, brief, child: timeout, continued: timeout });
  });

  it.for(['1', '9e9', '"20000"', '{'])('the header %s of whoever starts a workflow is ignored', async (text, test) => {
    const { startWorker, settings } = await connectThroughProxy(test, {}, 0);
    await startWorker(getTimeout);
    const payload = { metadata: { encoding: Buffer.from('json/plain') }, data: Buffer.from(text) };
    const workflowId = randomUUID();
    await admin.workflowService.startWorkflowExecution({
      namespace: 'default',
      workflowId,
      requestId: workflowId,
      workflowType: { name: 'actOnly' },
      taskQueue: { name: settings.inventory.temporal.taskQueue },
      header: { fields: { [heartbeatTimeoutField]: payload } },
    });
    test.expect(await new Client({ connection: admin }).workflow.getHandle(workflowId).result()).toBe(2_700);
  });

  it('an activity with the timeout of earlier releases, 2.7 s, outlives it in one attempt', async (test) => {
    const { proxy, startWorker, start } = await connectThroughProxy(test);
    const countHeartbeats = () => proxy.calls.filter(({ method }) => method === 'RecordActivityTaskHeartbeat').length;
    await startWorker(async () => {
      const { info, sleep } = Context.current();
      while (countHeartbeats() < 6) await sleep(100);
      return [info.heartbeatTimeoutMs, info.attempt];
    });
    test.expect(await (await start('actOnly')).result()).toEqual([2_700, 1]);
  });

  it('a cancellation reaches an activity that keeps writing without waiting for the interval', async (test) => {
    // Without the cancellation, the activity completes before the timer's first heartbeat.
    const fields = { heartbeatIntervalSeconds: 30, heartbeatTimeoutSeconds: 90 };
    const { startWorker, start } = await connectThroughProxy(test, fields);
    const writing = barrier();
    await startWorker(async () => {
      reportDetail('writing');
      void writing.wait();
      for (let change = 0; change < 100; change++) {
        await confirmAttempt();
        await Context.current().sleep(200);
      }
    });
    const handle = await start('admitThenAct');
    await writing.arrived;
    await handle.cancel();
    await test.expect(handle.result()).rejects.toMatchObject({ cause: { name: 'CancelledFailure' } });
  });

  it.for([150, 600])('changes are confirmed at a latency of %i ms', async (latencyMs, test) => {
    const { startWorker, start } = await connectThroughProxy(test, {}, latencyMs);
    await startWorker(async () => {
      for (let change = 0; change < 10; change++) {
        await confirmAttempt();
        await Context.current().sleep(150);
      }
      return Context.current().info.attempt;
    });
    test.expect(await (await start('admitThenAct')).result()).toBe(1);
  });
});
