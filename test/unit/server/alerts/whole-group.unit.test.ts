import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { fetchTruncatedAlerts, notificationSchema } from '../../../../server/alerts/alertmanager.ts';

const alert = (fingerprint: string, alertname = 'ClaimLost') => ({
  fingerprint,
  labels: { alertname, pvc: fingerprint },
  annotations: {},
  startsAt: '2026-11-05T04:04:00.000+01:00',
  endsAt: '2026-11-05T04:09:00.000+01:00',
  status: { state: 'active', silencedBy: [], inhibitedBy: [] },
  receivers: [{ name: 'rekindle.dr' }],
});
const notification = notificationSchema.parse({
  version: '4',
  truncatedAlerts: 1,
  receiver: 'rekindle\\.dr',
  groupLabels: { alertname: 'ClaimLost' },
  alerts: [{ ...alert('a1'), status: 'firing' }],
});

let server: Server | undefined;
afterEach(() => new Promise((resolve) => (server === undefined ? resolve(null) : server.close(resolve))));

/** An Alertmanager that gives one answer; `asked` is what it was asked for. */
async function alertmanager(status: number, body: string, headers = {}) {
  const asked: URL[] = [];
  server = createServer((request, response) => {
    asked.push(new URL(request.url ?? '', 'http://alertmanager'));
    response.writeHead(status, { connection: 'close', ...headers }).end(body);
  });
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/prefix/`, asked };
}

it('the alerts of the group that did not come are asked of Alertmanager', async () => {
  const { url, asked } = await alertmanager(200, JSON.stringify([alert('a1'), alert('a2'), alert('a3', 'Watchdog')]));
  expect(await fetchTruncatedAlerts({ url }, notification)).toEqual([
    {
      source: 'alertmanager',
      fingerprint: 'a2',
      startsAt: '2026-11-05T03:04:00.000Z',
      resolved: false,
      labels: new Map(Object.entries({ alertname: 'ClaimLost', pvc: 'a2' })),
    },
  ]);
  expect(asked.map(({ pathname }) => pathname)).toEqual(['/prefix/api/v2/alerts']);
  expect(Object.fromEntries(asked[0]?.searchParams ?? [])).toEqual({
    active: 'true',
    silenced: 'false',
    inhibited: 'false',
    receiver: 'rekindle\\.dr',
  });
});

it.each([
  ['answers with an error', 500, '[]', {}, /status 500/],
  ['answers something else', 200, '<html>', {}, /list of alerts/],
  ['sends somewhere else', 302, '', { location: '/elsewhere' }, /unexpected redirect/],
])('an Alertmanager that %s is a reason to repeat', async (_what, status, body, headers, expected) => {
  const { url } = await alertmanager(status, body, headers);
  await expect(fetchTruncatedAlerts({ url }, notification)).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringMatching(expected),
  });
});
