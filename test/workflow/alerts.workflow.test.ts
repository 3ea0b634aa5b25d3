import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { type Session, withSession } from '../../client/session.ts';
import { readServerEnvironment } from '../../config/environment/server-environment.ts';
import { alertsSchema } from '../../config/schema/alerts.ts';
import type { Settings } from '../../config/settings.ts';
import { AlertStarts } from '../../server/alerts/alert-starts.ts';
import { notificationSchema, toAlertSignals } from '../../server/alerts/alertmanager.ts';
import { DeferredStarts } from '../../server/alerts/deferred-starts.ts';
import { matchAlert } from '../../server/alerts/match-alert.ts';
import { validateAlertRules } from '../../server/alerts/rules.ts';
import { StartOnce } from '../../server/api/start-once.ts';
import { startServer } from '../../server/main.ts';
import { CliWorld } from './cli/cli-world.ts';

const folder = mkdtempSync(join(tmpdir(), 'rekindle-alerts-'));
const variables = {
  REKINDLE_SERVER_ADDRESS: '127.0.0.1:0',
  REKINDLE_API_TOKENS: join(folder, 'tokens.json'),
  REKINDLE_AUDIT_LOG: join(folder, 'audit.jsonl'),
};
const tokens = { operator: 'operator-'.padEnd(40, '0'), approver: 'approver-'.padEnd(40, '0') };
let world: CliWorld;

beforeAll(async () => {
  writeFileSync(variables.REKINDLE_API_TOKENS, JSON.stringify(tokens), { mode: 0o600 });
  world = await CliWorld.open(inject('temporalAddress'), `alerted-${randomBytes(3).toString('hex')}`);
  await world.startWorker();
});
afterAll(async () => {
  await world?.close();
  rmSync(folder, { recursive: true });
});

/** The settings of the world, with a rule for lost claims. */
function settings(): Settings {
  const given = world.settings();
  const input = { cluster: '{{ cluster }}', namespace: '{{ namespace }}', pvc: '{{ persistentvolumeclaim }}' };
  const rule = { name: 'lost-claim', match: { alertname: 'ClaimLost' }, scenario: 'volume-rebind', input };
  return { ...given, inventory: { ...given.inventory, alerts: alertsSchema.parse({ rules: [rule] }) } };
}

/** A server that lives for one call, as if it was killed right after its answer. */
function post(path: string, body: unknown, role: keyof typeof tokens = 'operator'): Promise<unknown> {
  return withSession(async (session) => {
    const server = await startServer(session, readServerEnvironment(variables), { tls: null, behindProxy: false });
    try {
      const answer = await fetch(`${server.url}${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
        headers: { authorization: `Bearer ${tokens[role]}`, 'content-type': 'application/json' },
      });
      expect(answer.status).toBe(200);
      return await answer.json();
    } finally {
      await server.close();
    }
  }, settings());
}

function notification(status: 'firing' | 'resolved', fingerprint: string) {
  const labels = {
    alertname: 'ClaimLost',
    cluster: world.cluster,
    namespace: world.namespace,
    persistentvolumeclaim: 'data-db-0',
  };
  const alert = { status, labels, annotations: {}, startsAt: '2020-11-05T03:04:00Z', fingerprint };
  return { version: '4', truncatedAlerts: 0, receiver: 'rekindle', groupLabels: {}, status, alerts: [alert] };
}

const notify = (...given: Parameters<typeof notification>) => post('/v1/alerts/alertmanager', notification(...given));
const outcome = (expected: string) => ({ alerts: [{ outcome: expected }] });

/** The same alert as `notify` posts it, two hours later. */
async function broughtLater({ settings: { inventory }, recoveries, client }: Session): Promise<unknown[]> {
  const later = () => Date.now() + 2 * 60 * 60_000;
  const [signal] = toAlertSignals(notificationSchema.parse(notification('firing', 'a1')));
  if (signal === undefined) throw new Error('the notification has no alert');
  const wish = matchAlert(signal, validateAlertRules(inventory), [world.cluster], 'token:operator');
  if (wish.kind !== 'start') throw new Error(`the alert asks for nothing: ${wish.kind}`);
  const deferred = new DeferredStarts(client, recoveries, inventory, validateAlertRules(inventory), null);
  const starts = new AlertStarts(recoveries, new StartOnce(client, recoveries), deferred, later);
  return [...(await starts.bring([wish.start], () => {})).values()];
}

it('an alert has its plan prepared once, which waits for a person whatever is posted meanwhile', async () => {
  expect(await notify('firing', 'a1')).toMatchObject({
    alerts: [{ outcome: 'started', rule: 'lost-claim', workflowId: world.workflowId }],
  });
  const { plan } = await world.untilAsked();
  const { runId } = await world.handle.describe();

  expect(await notify('firing', 'a1')).toMatchObject(outcome('under-way'));
  expect(await notify('firing', 'a2')).toMatchObject(outcome('under-way'));
  expect(await notify('resolved', 'a1')).toMatchObject(outcome('resolved'));
  await world.until(({ timeline }) => timeline.some(({ what }) => what.startsWith('Resolved: Alert of ')));
  // The damage is still there, so the second assessment asks again.
  expect(await world.untilAsked()).toMatchObject({ plan: { hash: plan?.hash } });

  const approve = `/v1/recoveries/${encodeURIComponent(world.workflowId)}/approve`;
  await post(approve, { planHash: plan?.hash }, 'approver');
  expect(await world.handle.result()).toMatchObject({ status: 'recovered' });

  expect(await notify('firing', 'a2')).toMatchObject(outcome('cooling-down'));
  expect((await world.handle.describe()).runId).toBe(runId);
  // The alert still fires after the cooldown.
  expect(await withSession(broughtLater, settings())).toMatchObject([{ outcome: 'started' }]);
  expect((await world.handle.describe()).runId).not.toBe(runId);

  const audited = readFileSync(variables.REKINDLE_AUDIT_LOG, 'utf8').trimEnd().split('\n');
  const started = audited.map((line) => JSON.parse(line)).filter(({ target }) => target === world.workflowId);
  expect(started.map(({ action }) => action)).toEqual(['takeAlerts', 'approveRecovery']);
});

it('accepts the webhook of Grafana', async () => {
  const { alerts, ...rest } = notification('firing', 'b1');
  const [alert] = alerts;
  const labels = { ...alert?.labels, persistentvolumeclaim: 'from-grafana', grafana_folder: 'Platform' };
  const extra = { startsAt: '2020-12-04T13:12:07.92607674+01:00', silenceURL: '', values: { B: 1 }, valueString: '' };
  const body = { ...rest, version: '1', orgId: 1, state: 'alerting', alerts: [{ ...alert, ...extra, labels }] };
  const workflowId = world.workflowId.replace('data-db-0', 'from-grafana');
  expect(await post('/v1/alerts/alertmanager', body)).toMatchObject({ alerts: [{ outcome: 'started', workflowId }] });
  await world.client.workflow.getHandle(workflowId).terminate();
});
