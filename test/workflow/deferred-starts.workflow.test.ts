import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, inject, it, onTestFinished } from 'vitest';
import { findScenario } from '../../client/cli/read-input.ts';
import { readActorSigner } from '../../client/recoveries/actor-signer.ts';
import { openSession } from '../../client/session.ts';
import { readServerEnvironment } from '../../config/environment/server-environment.ts';
import { alertsSchema } from '../../config/schema/alerts.ts';
import { DeferredStarter } from '../../server/alerts/deferred-starter.ts';
import { DeferredStarts, type DeferredSummary } from '../../server/alerts/deferred-starts.ts';
import { validateAlertRules } from '../../server/alerts/rules.ts';
import { StartOnce } from '../../server/api/start-once.ts';
import { digest } from '../../server/auth/tokens.ts';
import { startServer } from '../../server/main.ts';
import { CliWorld } from './cli/cli-world.ts';

const roles = { operator: 'operator', approver: 'approver', outsider: 'operator@elsewhere' } as const;
const getToken = (name: string): string => name.padEnd(40, '0');
const patiently = { timeout: 45_000, interval: 200 };

interface Taken {
  readonly alerts: readonly { readonly outcome: string; readonly deferred: boolean }[];
}

/** An installation of its own on the shared Temporal, with a rule for events and one for alerts. Both recover the same PVC. */
async function openInstallation() {
  const world = await CliWorld.open(inject('temporalAddress'), `deferred-${randomBytes(3).toString('hex')}`);
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-deferred-'));
  const tokens = Object.entries(roles).map(([name, role]) => ({ name, role, sha256: digest(getToken(name)) }));
  writeFileSync(join(folder, 'tokens.json'), JSON.stringify({ tokens }), { mode: 0o600 });
  const input = { cluster: world.cluster, namespace: world.namespace, pvc: 'data-db-0' };
  const rules = [
    { name: 'deleted', from: 'aws', match: { 'detail.event': 'deleteVolume' }, scenario: 'volume-rebind', input },
    { name: 'lost', match: { alertname: 'Lost' }, scenario: 'volume-rebind', input },
  ];
  const given = world.settings();
  const inventory = { ...given.inventory, alerts: alertsSchema.parse({ rules }) };
  const session = await openSession({ ...given, inventory });
  const { client, recoveries } = session;
  const signer = readActorSigner(world.actorKeyFile, world.ladder.actorKeys);
  const stops: (() => Promise<void>)[] = [];
  onTestFinished(async () => {
    await Promise.all(stops.map((stop) => stop()));
    await session.close();
    await world.close();
    rmSync(folder, { recursive: true });
  });

  async function serve({ signing = true } = {}) {
    const auditFile = join(folder, `${randomUUID()}.jsonl`);
    const environment = readServerEnvironment({
      REKINDLE_SERVER_ADDRESS: '127.0.0.1:0',
      REKINDLE_API_TOKENS: join(folder, 'tokens.json'),
      REKINDLE_AUDIT_LOG: auditFile,
      ...(signing && { REKINDLE_ACTOR_KEY: world.actorKeyFile }),
    });
    const server = await startServer(session, environment, { tls: null, behindProxy: false });
    let closed: Promise<void> | undefined;
    const stop = (): Promise<void> => (closed ??= server.close());
    stops.push(stop);
    const call = async <T>(path: string, body?: unknown, caller: keyof typeof roles = 'operator', status = 200) => {
      const answer = await fetch(`${server.url}${path}`, {
        headers: { authorization: `Bearer ${getToken(caller)}`, 'content-type': 'application/json' },
        ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
      });
      expect(answer.status).toBe(status);
      return (await answer.json()) as T;
    };
    return {
      stop,
      call,
      url: server.url,
      sendEvent: async (id: string) => (await call<Taken>('/v1/events/aws', createEvent(id))).alerts[0],
      listDeferred: async (caller?: keyof typeof roles) =>
        (await call<{ deferredStarts: DeferredSummary[] }>('/v1/deferred-starts', undefined, caller)).deferredStarts,
      listAudited: (action: string) =>
        readFileSync(auditFile, 'utf8')
          .split('\n')
          .filter((line) => line.includes(`"action":"${action}"`)),
    };
  }

  /** One pass of a server whose clock is `minutes` ahead. */
  async function startDue(minutes: number, inForce = validateAlertRules(inventory)) {
    const result = { started: [] as string[], problems: [] as string[] };
    await new DeferredStarter({
      deferred: new DeferredStarts(client, recoveries, inventory, inForce, signer),
      recoveries,
      starts: new StartOnce(client, recoveries, signer),
      onStarted: ({ workflowId }) => result.started.push(workflowId),
      onProblem: (message) => result.problems.push(message),
      now: () => Date.now() + minutes * 60_000,
    }).startDue();
    return result;
  }

  async function cancelRun(): Promise<void> {
    await world.untilAsked();
    await world.handle.cancel();
    await world.handle.result().catch(() => {});
  }

  const getRunId = async (): Promise<string> => (await world.handle.describe()).runId;
  return { world, recoveries, serve, startDue, cancelRun, getRunId };
}

function createEvent(id: string) {
  const detail = { result: 'deleted', event: 'deleteVolume' };
  return { id, source: 'aws.ec2', 'detail-type': 'EBS Volume Notification', time: '2020-11-05T03:04:00Z', detail };
}

it('events during a run and its cooldown get one recovery afterwards, with approval and requester proof', async () => {
  const { world, recoveries, serve, startDue, cancelRun, getRunId } = await openInstallation();
  await world.startWorker();
  const [one, two] = [await serve(), await serve()];
  expect(await one.sendEvent('first')).toMatchObject({ outcome: 'started', deferred: false });
  const { plan } = await world.untilAsked();
  expect(await two.sendEvent('first')).toMatchObject({ outcome: 'under-way', deferred: false });
  expect(await one.sendEvent('second')).toMatchObject({ outcome: 'under-way', deferred: true });
  await one.call(
    `/v1/recoveries/${encodeURIComponent(world.workflowId)}/approve`,
    { planHash: plan?.hash },
    'approver',
  );
  expect(await world.handle.result()).toMatchObject({ status: 'recovered' });
  expect(await two.sendEvent('third')).toMatchObject({ outcome: 'cooling-down', deferred: true });
  await two.call('/v1/events/aws', createEvent('not-allowed'), 'outsider', 422);

  await expect
    .poll(() => two.listDeferred(), patiently)
    .toMatchObject([{ workflowId: world.workflowId, rule: 'deleted', requestedBy: 'operator', problem: null }]);
  expect(await two.listDeferred('outsider')).toEqual([]);
  expect((await world.rekindle('list', '-c', world.cluster)).stderr).toContain(
    `${world.workflowId} has a deferred start`,
  );
  expect(await startDue(10)).toEqual({ started: [], problems: [] });

  await recoveries.start(findScenario('volume-rebind'), {
    cluster: world.cluster,
    ...JSON.parse(world.input),
    approval: 'required',
  });
  const manual = await getRunId();
  expect(await startDue(16)).toEqual({ started: [], problems: [] });
  expect(await one.sendEvent('fourth')).toMatchObject({ outcome: 'under-way', deferred: true });
  await cancelRun();
  await expect.poll(() => two.listDeferred(), patiently).toHaveLength(2);
  await Promise.all([one.stop(), two.stop()]);

  const passes = await Promise.all([startDue(16), startDue(16)]);
  expect(passes.flatMap(({ started, problems }) => [...started, ...problems])).toEqual([world.workflowId]);
  expect(await getRunId()).not.toBe(manual);
  await cancelRun();
  expect(await recoveries.report(world.workflowId)).toMatchObject({ requesterProof: 'server' });

  const last = await getRunId();
  expect(await (await serve()).sendEvent('third')).toMatchObject({ deferred: false });
  expect(await startDue(60)).toEqual({ started: [], problems: [] });
  expect(await getRunId()).toBe(last);
});

it('a restarted server starts what was deferred, and does not vouch for an unsigned record', async () => {
  const { world, recoveries, serve, startDue, cancelRun, getRunId } = await openInstallation();
  const before = await serve({ signing: false });
  await before.sendEvent('first');
  const first = await getRunId();
  expect(await before.sendEvent('second')).toMatchObject({ deferred: true });
  await expect.poll(() => before.listDeferred(), patiently).toHaveLength(1);
  await before.stop();
  // No worker has processed the run, so no cooldown follows.
  await world.handle.terminate();
  expect(await startDue(0, [])).toEqual({
    started: [],
    problems: [expect.stringContaining('rule deleted was removed')],
  });

  const after = await serve();
  await world.startWorker();
  await expect
    .poll(() => after.listAudited('startDeferred'), patiently)
    .toEqual([expect.stringContaining(world.workflowId)]);
  expect(await getRunId()).not.toBe(first);
  await cancelRun();
  expect(await recoveries.report(world.workflowId)).toMatchObject({ requesterProof: 'claimed' });
  await expect.poll(() => after.listDeferred(), patiently).toEqual([]);
});

it('200 flapping alerts from two senders start one recovery and defer one', async () => {
  const { world, serve, getRunId } = await openInstallation();
  const [one, two] = [await serve(), await serve()];
  const send = async ({ call }: typeof one, status: string, startsAt: string) => {
    const alerts = Array.from({ length: 200 }, (_, index) => ({
      ...{ status, startsAt, fingerprint: index.toString(16) },
      labels: { alertname: 'Lost', node: `node-${index}` },
    }));
    return (await call<Taken>('/v1/alerts/alertmanager', { version: '4', receiver: 'r', alerts })).alerts;
  };
  const answers = await Promise.all([one, two].map((server) => send(server, 'firing', '2020-11-05T03:04:00Z')));
  expect(answers.flat().filter(({ outcome }) => outcome === 'started')).toHaveLength(1);
  expect(answers.flat().filter(({ deferred }) => deferred)).toEqual([]);
  const { runId, startTime } = await world.handle.describe();

  for (const [index, server] of [one, two].entries()) {
    const flapped = await send(server, 'firing', new Date(startTime.getTime() + index + 1).toISOString());
    expect(flapped).toMatchObject(Array(200).fill({ outcome: 'under-way', deferred: true }));
  }
  await expect.poll(() => one.listDeferred(), patiently).toHaveLength(1);
  expect(await getRunId()).toBe(runId);
  const listed = await world.rekindleWith({ REKINDLE_SERVER: one.url, REKINDLE_TOKEN: getToken('operator') }, 'list');
  expect(listed.stderr).toContain(`${world.workflowId} has a deferred start`);
});
