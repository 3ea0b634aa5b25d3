import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ReadOnlyWorkflowClient } from '../../../client/recoveries/read-only-workflow.ts';
import { readServerEnvironment } from '../../../config/environment/server-environment.ts';
import { alertsSchema } from '../../../config/schema/alerts.ts';
import { recoveryAttributes } from '../../../contracts/recovery/search-attributes.ts';
import { startServer } from '../../../server/main.ts';
import { checkRuns } from '../../../worker/doctor/check-runs.ts';
import { type Clients, openWorld, operator } from './unreadable-world.ts';

/** `rekindle server` with a rule for lost PVCs. A role's token is derived from its name. */
async function serve(team: Clients) {
  const folder = dirname(team.settings.codecKeyFile ?? '');
  const files = { REKINDLE_API_TOKENS: join(folder, 'tokens.json'), REKINDLE_AUDIT_LOG: join(folder, 'audit.jsonl') };
  const tokenOf = (role: string) => `${role}-`.padEnd(40, '0');
  const tokens = { operator: tokenOf('operator'), approver: tokenOf('approver') };
  writeFileSync(files.REKINDLE_API_TOKENS, JSON.stringify(tokens), { mode: 0o600 });
  const input = { cluster: '{{ cluster }}', namespace: '{{ namespace }}', pvc: 'data-db-0' };
  const alerts = alertsSchema.parse({
    rules: [{ name: 'lost', match: { alertname: 'Lost' }, scenario: 'volume-rebind', input }],
  });
  const settings = { ...team.settings, inventory: { ...team.settings.inventory, alerts } };
  const environment = readServerEnvironment({ ...files, REKINDLE_SERVER_ADDRESS: '127.0.0.1:0' });
  const server = await startServer({ ...team, settings }, environment, { tls: null, behindProxy: false });
  onTestFinished(() => server.close());
  const call = async (path: string, body?: unknown, role: keyof typeof tokens = 'operator') => {
    const answer = await fetch(`${server.url}${path}`, {
      ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
      headers: {
        authorization: `Bearer ${tokens[role]}`,
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
    });
    return { status: answer.status, text: await answer.text() };
  };
  const readAudit = (): unknown[] =>
    readFileSync(files.REKINDLE_AUDIT_LOG, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  return { call, readAudit };
}

it('a run that was started with an unknown key affects only itself, and cancel frees its target', async () => {
  const { world, team, connectWithKey, start, findListed } = await openWorld();
  await world.startWorker();
  const healthy = await start(team, { pvc: 'other', approval: 'required' });
  const id = await start(await connectWithKey('laptop'));

  await expect
    .poll(() => findListed(id))
    .toMatchObject({
      status: 'running',
      unreadable: { cause: 'codec-key-missing', detail: expect.stringContaining('"laptop"') },
    });
  await expect.poll(() => findListed(healthy)).toMatchObject({ waitingFor: 'awaiting-approval' });
  expect(await findListed(healthy)).not.toHaveProperty('unreadable');
  expect(await findListed(healthy, null)).toMatchObject({ unreadable: { cause: 'codec-key-missing' } });

  const [listed, shown, watched, findings] = await Promise.all([
    world.rekindle('list', '-c', world.cluster),
    world.rekindle('show', id),
    world.rekindle('watch', id, '--timeout', '1s'),
    checkRuns(world.settings()),
  ]);
  expect(listed.code).toBe(0);
  expect(listed.stdout).toMatch(/data-db-0\s+unreadable \(codec-key-missing\)/);
  expect(listed.stdout).toMatch(/other\s+awaiting-approval/);
  for (const { code, stderr } of [shown, watched]) {
    expect(code).toBe(1);
    expect(stderr).toMatch(/codec-key-missing: .*"laptop".*rekindle terminate volume-rebind/);
    expect(stderr).not.toMatch(/no worker|not a recovery/);
  }
  expect(findings).toMatchObject([{ state: 'fail', found: expect.stringContaining(`${id} is unreadable`) }]);

  const cancelled = await world.rekindle('cancel', id, '--through-temporal');
  expect(cancelled).toMatchObject({ code: 0, stdout: expect.stringMatching(/^terminated: .*changed nothing/) });
  await expect(team.recoveries.report(id)).rejects.toThrow(/terminated by jo@example.com/);
  await expect.poll(() => findListed(id)).toMatchObject({ status: 'terminated', unreadable: {} });
  await start(team);
  expect(await team.recoveries.result(id)).toMatchObject({ status: 'recovered' });
});

it('the server keeps serving despite a run with a damaged payload, and lets an approver terminate it', async () => {
  const { world, team, connectWithKey, start, findListed } = await openWorld();
  await world.startWorker();
  const { call, readAudit } = await serve(team);
  // The id of the workers' key, with other bytes.
  const id = await start(await connectWithKey('k1'));
  const path = `/v1/recoveries/${encodeURIComponent(id)}`;
  const alert = async () => {
    const labels = { alertname: 'Lost', cluster: world.cluster, namespace: world.namespace };
    const alerts = [{ status: 'firing', labels, annotations: {}, startsAt: '2026-11-05T03:04:00Z', fingerprint: 'a1' }];
    const body = { version: '4', truncatedAlerts: 0, receiver: 'r', groupLabels: {}, status: 'firing', alerts };
    return JSON.parse((await call('/v1/alerts/alertmanager', body)).text).alerts[0].outcome;
  };
  await expect.poll(() => findListed(id)).toBeDefined();

  expect(JSON.parse((await call(`/v1/recoveries?cluster=${world.cluster}`)).text).recoveries).toMatchObject([
    { workflowId: id, unreadable: { cause: 'codec-payload-damaged' } },
  ]);
  expect(JSON.parse((await call(path)).text)).toMatchObject({
    code: 'codec-payload-damaged',
    next: expect.stringContaining(`rekindle terminate ${id}`),
  });
  expect(await alert()).toBe('under-way');
  const metrics = (await call('/metrics')).text;
  expect(metrics).toContain(`rekindle_unreadable_recovery{workflow_id="${id}"`);
  expect(metrics).toContain('rekindle_unknown{of="running recoveries"} 0');
  expect(metrics).toContain('rekindle_unknown{of="ended recoveries"} 0');

  expect((await call(`${path}/terminate`, { reason: 'wrong key' })).status).toBe(403);
  expect((await call(`${path}/terminate`, {}, 'approver')).status).toBe(400);
  expect((await call(`${path}/terminate`, { reason: 'wrong key' }, 'approver')).status).toBe(200);
  expect((await call(`${path}/terminate`, { reason: 'wrong key' }, 'approver')).status).toBe(409);
  expect(readAudit()).toContainEqual(
    expect.objectContaining({ action: 'terminateRecovery', target: id, outcome: 'done' }),
  );
  expect((await call(`${path}/events`)).text).toMatch(
    /event: end\n.*\ndata: .*terminated by \S*approver\S*: wrong key/,
  );
  expect(await alert()).toBe('started');
});

it('a client that encrypts with a key that the workers lack sends nothing to a healthy recovery', async () => {
  const { world, team, connectWithKey, start } = await openWorld();
  await world.startWorker();
  const id = await start(team, { approval: 'required' });
  const progress = await world.untilAsked();
  const approval = { ...operator, planHash: progress.plan?.hash ?? '', decision: 'approve' } as const;
  const { steering } = await connectWithKey('next', true);

  const refused = {
    code: 'codec-key-missing',
    message: expect.stringMatching(/nothing was sent: this client .*"next"/),
  };
  await expect(steering.approve(progress, approval)).rejects.toMatchObject(refused);
  await expect(steering.cancel(id, operator)).rejects.toMatchObject(refused);

  await team.steering.approve(progress, approval);
  expect(await team.recoveries.result(id)).toMatchObject({ status: 'recovered' });
});

it('a schedule with an unknown key is listed as unreadable, and the others as usual', async () => {
  const { world, team, connectWithKey } = await openWorld();
  const create = async ({ client }: Clients, scheduleId: string) => {
    const handle = await client.schedule.create({
      scheduleId,
      spec: {},
      memo: { madeBy: 'a test' },
      typedSearchAttributes: [{ key: recoveryAttributes.scenario, value: 'etcd-backup' }],
      action: { type: 'startWorkflow', workflowType: 'etcdBackup', taskQueue: world.taskQueue, args: [{}] },
    });
    onTestFinished(() => handle.delete());
  };
  await create(await connectWithKey('laptop'), `${world.cluster}-a.test`);
  await create(team, `${world.cluster}-b.test`);

  const listCauses = async () =>
    (await team.schedules.list())
      .filter(({ id }) => id.startsWith(world.cluster))
      .map(({ unreadable }) => unreadable?.cause);
  await expect.poll(listCauses).toEqual(['codec-key-missing', undefined]);
});

it('a readiness check that workers cannot decrypt is replaced by a new one', async () => {
  const { world, team, connectWithKey } = await openWorld();
  await world.startWorker();
  const workflowId = `check/${world.cluster}`;
  const input = { cluster: world.cluster };
  const laptop = await connectWithKey('laptop');
  await laptop.client.workflow.start('quickCheck', { workflowId, taskQueue: world.taskQueue, args: [input] });
  await expect.poll(() => team.recoveries.check(workflowId, { waitMs: 0 })).toMatchObject({ state: 'unreadable' });
  const checks = new ReadOnlyWorkflowClient<null, string>(
    team.client,
    team.settings.inventory.temporal,
    team.recoveries,
    {
      workflowType: 'quickCheck',
      workflowId: () => workflowId,
      inputOf: async () => input,
      doing: () => 'check',
      summary: () => 'A check',
    },
  );

  // Each call waits one second, as a scrape of the metrics does.
  await expect
    .poll(() => checks.ask(null, { maxAgeMs: 60_000, deadline: Date.now() }))
    .toBe(`${world.cluster} is fine`);
});
