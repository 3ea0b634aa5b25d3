import { randomUUID } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker } from '@temporalio/worker';
import { expect, inject, it } from 'vitest';
import { minHeartbeatIntervalMs, resolveHeartbeat } from '../../../contracts/heartbeat.ts';
import { approveUpdate, reportQuery } from '../../../contracts/recovery/messages.ts';
import { createDataConverter } from '../../../temporal/data-converter.ts';
import { failureInterceptor } from '../../../worker/interceptors/failure.ts';
import { heartbeatInterceptor, heartbeatTimeoutInterceptor } from '../../../worker/interceptors/heartbeat.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { type LadderHandle, progressUntil } from '../engine/ladder-run.ts';
import { createLargeCluster } from './large-cluster.ts';

/** Half of Temporal's default limits. The server runs with the defaults, and also enforces 2 MiB for each payload. */
const allowed = { events: 25_600, bytes: 25 * 1024 ** 2 };

/** With an approval, so that the cluster is assessed twice. */
async function backUp(activities: object) {
  const address = inject('temporalAddress');
  const taskQueue = `large-backup-${randomUUID()}`;
  const [connection, native] = await Promise.all([
    Connection.connect({ address, channelArgs: { 'grpc.max_receive_message_length': -1 } }),
    NativeConnection.connect({ address }),
  ]);
  const client = new Client({ connection, dataConverter: createDataConverter(null, 'client') });
  const heartbeat = resolveHeartbeat({});
  const module = new URL('./simulated-clock.ts', import.meta.url);
  const worker = await Worker.create({
    ...{ connection: native, taskQueue, activities, dataConverter: createDataConverter(null, 'worker') },
    maxHeartbeatThrottleInterval: minHeartbeatIntervalMs,
    workflowBundle: await bundledWorkflows(module, [fileURLToPath(module)]),
    interceptors: {
      activity: [heartbeatInterceptor(heartbeat), heartbeatTimeoutInterceptor(heartbeat), failureInterceptor],
    },
  });
  try {
    return await worker.runUntil(async () => {
      const args = [{ cluster: 'prod', approval: 'required' }];
      const handle = await client.workflow.start('clusterBackup', { taskQueue, workflowId: taskQueue, args });
      const { plan } = await progressUntil(handle as LadderHandle, ({ standstill }) => standstill !== null);
      const approval = { actor: 'jo', planHash: plan?.hash ?? '', decision: 'approve' } as const;
      await handle.executeUpdate(approveUpdate, { args: [approval] });
      await handle.result();
      const histories = [];
      for (let runId: string | null | undefined = handle.firstExecutionRunId; runId; ) {
        const run = client.workflow.getHandle(taskQueue, runId);
        const { historyLength: events, historySize: bytes = Number.NaN } = await run.describe();
        histories.push({ events, bytes });
        const last = (await run.fetchHistory()).events?.at(-1);
        runId = last?.workflowExecutionContinuedAsNewEventAttributes?.newExecutionRunId;
      }
      return { report: await handle.query(reportQuery), histories };
    });
  } finally {
    await native.close();
    await connection.close();
  }
}

it.each([
  ['ends as recovered', false],
  ['names the one whose snapshot stays pending for more than 24 h', true],
])(
  'a backup of 5,000 volumes stays within Temporal’s limits, and %s',
  { timeout: 240_000 },
  async (_, isOnePending) => {
    const { report, histories } = await backUp(createLargeCluster(5_000, isOnePending));
    for (const { events, bytes } of histories) {
      expect(events).toBeLessThan(allowed.events);
      expect(bytes).toBeLessThan(allowed.bytes);
    }
    expect(report.plan?.preconditions).toContainEqual(
      expect.objectContaining({ name: 'PVCs with a usable copy from any tool', detail: '5000 of 5000 PVCs' }),
    );
    if (!isOnePending) return expect(report.result).toMatchObject({ status: 'recovered' });
    expect(report.result).toMatchObject({
      status: 'partial',
      problems: [
        {
          message: expect.stringMatching(/1 of 20 PVCs unprotected: data-postgres-0 .* still pending after 4 h/),
          next: expect.stringContaining('EC2 is still creating'),
        },
        { message: expect.stringContaining('1 of 5000 snapshots still pending') },
      ],
    });
    const times = report.timeline.map(({ at }) => new Date(at).getTime());
    expect(Math.max(...times) - Math.min(...times)).toBeGreaterThan(28 * 3_600_000);
  },
);
