import { expect, it } from 'vitest';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import { startBrokenServer } from './broken-server.ts';
import { served } from './served.ts';

const rules = `rules: [
  {name: claim, match: {alertname: ClaimLost}, scenario: volume-rebind,
   input: {cluster: '{{ cluster }}', namespace: '{{ namespace }}', pvc: '{{ pvc }}'}},
  {name: nodes, from: aws, match: {source: aws.ec2, detail.state: terminated}, scenario: node-replacement, input: {cluster: prod}}]`;
const free = {
  describe: async () => {
    throw new ClientError('unknown-recovery', 'none');
  },
};

const labels = { alertname: 'ClaimLost', cluster: 'prod', namespace: 'shop', pvc: 'data-db-0' };
const alert = (changed: object = {}, over: object = {}) => ({
  status: 'firing',
  labels: { ...labels, ...changed },
  annotations: { summary: 'A claim is lost' },
  startsAt: '2026-11-05T04:04:00.123456789+01:00',
  endsAt: '0001-01-01T00:00:00Z',
  generatorURL: 'http://prometheus/graph',
  fingerprint: 'abc123',
  ...over,
});
const notification = (...alerts: unknown[]) => ({
  version: '4',
  groupKey: '{}:{alertname="ClaimLost"}',
  truncatedAlerts: 0,
  status: 'firing',
  receiver: 'rekindle',
  notification_reason: 'new',
  alerts,
});
const event = {
  version: '0',
  id: 'e-1',
  'detail-type': 'EC2 Instance State-change Notification',
  source: 'aws.ec2',
  time: '2026-11-05T03:04:00Z',
  detail: { 'instance-id': 'i-0123456789abcdef0', state: 'terminated' },
};

const webhook = '/v1/alerts/alertmanager';

it('an alert starts what its rule says, for whoever posted it', async () => {
  const { call, done, audited } = served({ alerts: `{${rules}}`, recoveries: free });
  const answered = await call('POST', webhook, 'operator', notification(alert(), alert({ alertname: 'Watchdog' })));
  const workflowId = 'volume-rebind/prod/shop/data-db-0';
  expect([answered.statusCode, answered.json()]).toEqual([
    200,
    {
      alerts: [
        { fingerprint: 'abc123', outcome: 'started', rule: 'claim', workflowId, deferred: false },
        { fingerprint: 'abc123', outcome: 'no-rule', rule: null, workflowId: null, deferred: false },
      ],
    },
  ]);
  expect(done).toMatchObject([
    [
      'start',
      'alerts',
      expect.stringContaining('2026-11-05T03:04:00.123Z'),
      { slug: 'volume-rebind' },
      { approval: 'required', requestedBy: 'jo the operator' },
    ],
  ]);
  expect(audited).toMatchObject([{ action: 'takeAlerts', target: workflowId, outcome: 'done' }]);
  expect((await call('GET', '/metrics', 'viewer')).body).toContain(
    'rekindle_api_alerts_total{source="alertmanager",outcome="started"} 1\n',
  );
});

it('an AWS event starts what its rule says', async () => {
  const { call, done } = served({ alerts: `{${rules}}`, recoveries: free });
  const answered = await call('POST', '/v1/events/aws', 'operator', event);
  expect(answered.json()).toMatchObject({ alerts: [{ outcome: 'started', workflowId: 'node-replacement/prod' }] });
  expect(done).toHaveLength(1);
});

it('only a webhook takes the token as a password, which a browser would send for anybody’s page', async () => {
  const { call } = served({ alerts: `{${rules}}` });
  const password = (token: string) => ({
    authorization: `Basic ${Buffer.from(`alertmanager:${token}`).toString('base64')}`,
  });
  const post = (url: string, token: string, body: object) => call('POST', url, null, body, password(token));
  expect((await post(webhook, 'operator', notification())).statusCode).toBe(200);
  expect((await post(webhook, 'nobody', notification())).statusCode).toBe(401);
  expect((await post('/v1/recoveries/w/pause', 'operator', {})).statusCode).toBe(401);
});

it('a resolved alert stops nothing: the recovery of its target is assessed again', async () => {
  const { call, done } = served({ alerts: `{${rules}}` });
  const resolved = { status: 'resolved' };
  const body = notification(
    alert({}, resolved),
    alert({ alertname: 'Watchdog' }, resolved),
    alert({ pvc: '' }, resolved),
  );
  const answered = await call('POST', webhook, 'operator', body);
  expect(answered.json()).toMatchObject({ alerts: Array(3).fill({ outcome: 'resolved' }) });
  expect(done).toEqual([
    [
      'reassess',
      'volume-rebind/prod/shop/data-db-0',
      expect.stringMatching(/^Resolved: Alert of 2026-11-05T03:04:00.123Z, /),
    ],
  ]);
});

it.each([
  [
    'an alert that lacks a label',
    notification(alert({ cluster: '' }), alert()),
    'alerts-unusable',
    /^1 alert .*label cluster/,
  ],
  ['a group that was cut', { ...notification(alert()), truncatedAlerts: 7 }, 'alerts-truncated', /omitted 7 alerts/],
  [
    'a group that Grafana truncated',
    { ...notification(alert()), version: '1', truncatedAlerts: 7 },
    'alerts-truncated',
    /Grafana omitted 7 alerts .* Max Alerts/,
  ],
])('%s is refused aloud, after the others were taken', async (_what, body, code, detail) => {
  const { call, done, audited } = served({ alerts: `{${rules}}`, recoveries: free });
  const refused = await call('POST', webhook, 'operator', body);
  expect(refused.json()).toMatchObject({ status: 422, code, detail: expect.stringMatching(detail) });
  expect(done).toHaveLength(1);
  expect(audited).toMatchObject([
    { target: 'volume-rebind/prod/shop/data-db-0', outcome: 'done', code: null },
    { target: null, outcome: 'refused', code },
  ]);
});

it.each([
  ['another version', { ...notification(alert()), version: '3' }],
  ['a payload of the receiver’s own', { text: 'A claim is lost' }],
  ['an alert without a start', notification(alert({}, { startsAt: undefined }))],
])('%s is no notification', async (_what, body) => {
  const { call, done } = served({ alerts: `{${rules}}`, recoveries: free });
  expect((await call('POST', webhook, 'operator', body)).json()).toMatchObject({ status: 400, code: 'invalid-input' });
  expect(done).toEqual([]);
});

it('what was left out and cannot be asked for now is answered as worth repeating, after the others were taken', async () => {
  const alerts = `{alertmanager: {url: '${await startBrokenServer()}'}, ${rules}}`;
  const { call, done } = served({ alerts, recoveries: free });
  const body = { ...notification(alert(), alert({ cluster: '' })), truncatedAlerts: 7 };
  expect((await call('POST', webhook, 'operator', body)).json()).toMatchObject({ status: 503, code: 'unavailable' });
  expect(done).toHaveLength(1);
});

it('what passes is answered with 503, since Alertmanager drops an alert after any 4xx', async () => {
  const away = {
    describe: async () => {
      throw new ClientError('unreachable', 'Temporal is away');
    },
  };
  const { call } = served({ alerts: `{${rules}}`, recoveries: away });
  expect((await call('POST', webhook, 'operator', notification(alert()))).json()).toMatchObject({
    status: 503,
    code: 'unavailable',
  });
  const busy = served({ alerts: `{${rules}}`, recoveries: free, burst: 1 });
  const statuses = [];
  for (const url of [webhook, webhook, '/v1/events/aws']) {
    statuses.push((await busy.call('POST', url, 'operator', notification())).statusCode);
  }
  statuses.push((await busy.call('GET', '/v1/recoveries', 'operator')).statusCode);
  expect(statuses).toEqual([200, 503, 503, 429]);
});
