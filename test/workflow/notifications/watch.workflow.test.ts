import { randomUUID } from 'node:crypto';
import { Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker } from '@temporalio/worker';
import { afterAll, beforeAll, expect, inject, it, vi } from 'vitest';
import { listDesiredSchedules } from '../../../client/schedules/desired-schedules.ts';
import { Schedules } from '../../../client/schedules/schedules.ts';
import { parseInventory } from '../../../config/load.ts';
import { localHeartbeat, resolveHeartbeat } from '../../../contracts/heartbeat.ts';
import { notificationsWorkflowId } from '../../../contracts/notifications/contract.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { activityInputs } from '../../../worker/activity-inputs.ts';
import { withDirectActivities } from '../../../worker/direct/activities.ts';
import { authenticityInterceptor } from '../../../worker/interceptors/authenticity.ts';
import { failureInterceptor } from '../../../worker/interceptors/failure.ts';
import { heartbeatInterceptor } from '../../../worker/interceptors/heartbeat.ts';
import { incidentOf } from '../../../workflows/services/readiness-alerts/findings.ts';
import { LookedAt } from '../../unit/workflows/services/readiness/looked-at.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { PagerDutyService } from '../../worlds/integrations/pagerduty.ts';
import { Receiver } from '../../worlds/receivers.ts';
import { NotifiedLadder } from './notified-ladder.ts';

// Four looks, each with dozens of questions.
vi.setConfig({ testTimeout: 300_000 });

const cluster = 'prod';
const taskQueue = `watch-${randomUUID()}`;
const ladder = new NotifiedLadder();
const world = new LookedAt(['shop']);
let lastDrill = new Date();
/** Whether somebody has removed Velero, which no repeat brings back. */
let removed = false;
let connection: Connection;
let native: NativeConnection;
let client: Client;
let schedules: Schedules;
let stop: () => Promise<void>;
let slow: Receiver;
let down: Receiver;
let failing: Receiver;
let pager: Receiver;

beforeAll(async () => {
  const address = inject('temporalAddress');
  [slow, down, failing] = (await Promise.all([1, 2, 3].map(() => new Receiver().start()))) as [
    Receiver,
    Receiver,
    Receiver,
  ];
  const secret = ladder.secret('signing', 's'.repeat(32));
  const channels = Object.entries({ slow, down, failing }).map(([name, { url }]) => ({ name, url }));
  pager = await new Receiver().start();
  ladder.tell({
    channels: [
      ...channels.map((channel) => ({ kind: 'webhook' as const, ...channel, secret })),
      { kind: 'pagerduty', name: 'pager', url: pager.url, routingKey: secret },
    ],
  });
  [connection, native] = await Promise.all([Connection.connect({ address }), NativeConnection.connect({ address })]);
  client = new Client({ connection });
  const answer = (name: string) => (input: object) => world.answer(name, [input], {});
  const names = Object.values(activityInputs).flatMap((system) => Object.keys(system));
  const worker = await Worker.create({
    connection: native,
    taskQueue,
    workflowBundle: await bundledWorkflows(new URL('./watch-workflows.ts', import.meta.url)),
    interceptors: {
      activity: [
        heartbeatInterceptor(resolveHeartbeat(localHeartbeat)),
        failureInterceptor,
        authenticityInterceptor(false),
      ],
    },
    activities: withDirectActivities({
      ...Object.fromEntries(names.map((name) => [name, answer(name)])),
      sendNotification: ladder.activities().sendNotification,
      async readBackupStanding(input: object) {
        if (removed) throw new RekindleError('velero-not-installed', 'there is no Velero');
        return world.answer('readBackupStanding', [input], {});
      },
      // EKS: nobody asks agents on hosts.
      readControlPlane: async (input: object) => ({
        ...((await world.answer('readControlPlane', [input], {})) as object),
        kind: 'eks',
      }),
      async admitRecovery(input: object) {
        const admitted = (await world.answer('admitRecovery', [input], {})) as { settings: object };
        return { ...admitted, settings: { ...admitted.settings, notifications: ladder.notifications } };
      },
      findEarlierDrills: async () => ({
        drills: [{ status: 'recovered', startedAt: lastDrill.toISOString() }],
        skipped: [],
      }),
    }),
  });
  const running = worker.run();
  stop = async () => {
    worker.shutdown();
    await running;
  };
  const inventory = parseInventory(
    `{version: 1, temporal: {taskQueue: ${taskQueue}}, approval: {default: automatic}, clusters: {${cluster}: {
      kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc},
      schedules: {readiness: {every: 1d}, recovery-drill: {every: 90d, input: {drillCluster: dr, backup: latest}}}},
      dr: {kind: eks, context: d, region: us-east-1, buckets: {artefacts: abc}}}}`,
    'rekindle.yaml',
  );
  schedules = new Schedules(client, inventory.temporal);
  await schedules.apply(
    listDesiredSchedules(inventory).filter(({ scenario }) => scenario === 'readiness'),
    [],
  );
});
afterAll(async () => {
  await client?.schedule.getHandle(`readiness/${cluster}`).delete();
  await stop?.();
  await native?.close();
  await connection?.close();
  await Promise.all([slow, down, failing, pager].map((receiver) => receiver?.stop()));
  ladder.remove();
});

/** Now, instead of once a day. */
async function look(): Promise<unknown> {
  const workflowId = await schedules.trigger(`readiness/${cluster}`);
  return client.workflow.getHandle(workflowId ?? '').result();
}

it('people hear once that a cluster could not be recovered, that a drill is overdue, and that all is well, by every channel', async () => {
  expect(await look()).toEqual({ notReady: false, drillOverdue: false });
  expect(slow.requests).toEqual([]);

  slow.answer = () => ({ status: 200, afterMs: 3_000 });
  failing.answer = (count) => ({ status: count <= 2 ? 500 : 200 });
  await down.stop();
  removed = true;
  lastDrill = new Date('2026-01-01');
  for (const _day of [1, 2]) expect(await look()).toEqual({ notReady: true, drillOverdue: true });
  const findings = ['readiness', 'drill'];
  await expect.poll(() => new PagerDutyService().enqueue(...pager.told).open).toEqual(findings);
  removed = false;
  lastDrill = new Date();
  expect(await look()).toEqual({ notReady: false, drillOverdue: false });
  await down.start();

  const incident = client.workflow.getHandle(notificationsWorkflowId(incidentOf(cluster)));
  expect(await incident.result()).toEqual({});
  for (const receiver of [slow, down, failing]) {
    expect(receiver.told).toMatchObject([
      { type: 'cluster.readiness', data: { urgent: true, title: expect.stringContaining('namespace shop') } },
      { type: 'cluster.drill', data: { lines: [expect.stringContaining('2026-01-01'), expect.any(String)] } },
      { type: 'cluster.ready', data: { urgent: false } },
    ]);
  }
  expect(slow.requests).toHaveLength(3);
  const { pages, open } = new PagerDutyService().enqueue(...pager.told);
  expect([pages, open]).toEqual([findings, []]);
});
