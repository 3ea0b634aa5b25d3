/** Payloads follow `webhookMessage` and `newTestAlert` of grafana/alerting, and `StateToPostableAlert` of grafana/grafana. */
import { expect, it } from 'vitest';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import { served } from './served.ts';

// The rule does not match on `alertname`, so Grafana's renamed alerts would fit it.
const alerts = `{rules: [{name: pvc, match: {rekindle: 'true'}, scenario: volume-rebind,
  input: {cluster: prod, namespace: shop, pvc: data-db-0}}]}`;

const describe = () => Promise.reject(new ClientError('unknown-recovery', 'none'));

function createPayload(labels: object, annotations: object | null = {}, status = 'firing') {
  const alert = {
    status,
    labels: { alertname: 'PVC lost', grafana_folder: 'Platform', rekindle: 'true', ...labels },
    annotations,
    startsAt: '2026-12-04T13:12:07.92607674+01:00',
    endsAt: '0001-01-01T00:00:00Z',
    ...{ generatorURL: '', silenceURL: '', dashboardURL: '', panelURL: '' },
    fingerprint: '57c6d9296de2ad39',
    values: null,
    valueString: "[ metric='foo' labels={instance=bar} value=10 ]",
  };
  return {
    ...{ receiver: 'rekindle', status, alerts: [alert], externalURL: 'https://grafana.example.com/' },
    ...{ groupLabels: {}, commonLabels: alert.labels, commonAnnotations: {}, groupKey: '{}:{}' },
    ...{ version: '1', truncatedAlerts: 0, orgId: 1, title: '[FIRING:1]', message: '**Firing**' },
    state: status === 'firing' ? 'alerting' : 'ok',
  };
}

async function post(body: object, headers: object = { authorization: 'Bearer operator' }) {
  const { call, done } = served({ alerts, recoveries: { describe } });
  const answer = await call('POST', '/v1/alerts/alertmanager', null, body, headers);
  const starts = (done as string[][]).filter(([action]) => action === 'start').length;
  return { status: answer.statusCode, alert: answer.json().alerts?.[0], starts };
}

it.each([
  ['a bearer token', { authorization: 'Bearer operator' }],
  ['basic authentication', { authorization: `Basic ${btoa('grafana:operator')}` }],
  ['a token and an HMAC', { authorization: 'Bearer operator', 'x-grafana-alerting-signature': 'ab'.repeat(32) }],
])('a firing alert with %s starts a recovery', async (_name, headers) => {
  expect(await post(createPayload({}), headers)).toMatchObject({
    status: 200,
    alert: { outcome: 'started' },
    starts: 1,
  });
});

it('an alert is a service for four-eyes approval', async () => {
  const { call, done } = served({ alerts, recoveries: { describe } });
  await call('POST', '/v1/alerts/alertmanager', 'operator', createPayload({}));
  expect((done[0] as unknown[]).at(-1)).toMatchObject({ requesterAccount: { issuer: 'service' } });
});

it('an HMAC alone is refused', async () => {
  const headers = { 'x-grafana-alerting-signature': 'ab'.repeat(32) };
  expect(await post(createPayload({}), headers)).toMatchObject({ status: 401, starts: 0 });
});

it.each([
  ['test', { ...createPayload({ alertname: 'TestAlert', instance: 'Grafana' }), receiver: '' }],
  ['test', createPayload({ instance: 'Grafana' })],
  ['no-data', createPayload({ alertname: 'DatasourceNoData', rulename: 'PVC lost' })],
  ['no-data', { ...createPayload({ alertname: 'DatasourceNoData' }), version: '4' }],
  ['no-data', createPayload({}, { grafana_state_reason: 'NoData' })],
  ['query-error', createPayload({ alertname: 'DatasourceError', rulename: 'PVC lost' })],
  ['query-error', createPayload({}, { grafana_state_reason: 'Error, KeepLast' })],
])('a %s alert is accepted and starts nothing (%#)', async (ignored, body) => {
  expect(await post(body)).toMatchObject({ status: 200, alert: { outcome: 'no-rule', ignored }, starts: 0 });
});

it.each([null, { grafana_state_reason: 'MissingSeries' }])(
  'a resolved alert with the annotations %j starts nothing',
  async (annotations) => {
    const resolved = createPayload({}, annotations, 'resolved');
    expect(await post(resolved)).toMatchObject({ status: 200, alert: { outcome: 'resolved' }, starts: 0 });
  },
);
