import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, type RequestOptions, request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Session } from '../../../client/session.ts';
import { readServerEnvironment } from '../../../config/environment/server-environment.ts';
import { type KeyedCertificate, makeAuthority, makeLeaf } from '../../../sandbox/cluster/certificates.ts';
import type { TlsFiles } from '../../../server/auth/tls.ts';
import { type RunningServer, startServer } from '../../../server/main.ts';

const folder = mkdtempSync(join(tmpdir(), 'rekindle-client-certificate-'));
const inventoryPath = fileURLToPath(new URL('../../../config/rekindle.example.yaml', import.meta.url));
const session = {
  settings: { inventory: { clusters: {} }, environment: { inventoryPath }, codecKeyFile: null },
} as unknown as Session;
const variables = {
  REKINDLE_SERVER_ADDRESS: '127.0.0.1:0',
  REKINDLE_API_TOKENS: join(folder, 'tokens.json'),
  REKINDLE_AUDIT_LOG: join(folder, 'audit.jsonl'),
};
const name = 'alertmanager.monitoring.svc';
let authority: KeyedCertificate;
let tls: TlsFiles;
let server: RunningServer;

function file(called: string, content: string): string {
  writeFileSync(join(folder, called), content, { mode: 0o600 });
  return join(folder, called);
}

const started = (files: TlsFiles) =>
  startServer(session, readServerEnvironment(variables), { tls: files, behindProxy: false });

beforeAll(async () => {
  authority = await makeAuthority('webhooks');
  const own = await makeLeaf(authority, { commonName: 'rekindle', usages: ['server'], addresses: ['127.0.0.1'] });
  tls = {
    certFile: file('tls.crt', own.certificate),
    keyFile: file('tls.key', own.key),
    clientCaFile: file('ca.crt', authority.certificate),
  };
  file('tokens.json', JSON.stringify({ tokens: [{ name: 'Alertmanager', role: 'operator', certificate: name }] }));
  server = await started(tls);
});
afterAll(async () => {
  await server?.close();
  rmSync(folder, { recursive: true });
});

interface Posted {
  readonly status: number | undefined;
  readonly resumed: boolean;
  /** By which the next connection can take up this one. */
  readonly session: Buffer | undefined;
}

/** Posts a notification without alerts. */
function post(client: KeyedCertificate | null, more: RequestOptions & ConnectionOptions = {}): Promise<Posted> {
  const shown = client === null ? {} : { cert: client.certificate, key: client.key };
  return new Promise((resolve, reject) => {
    const options = { method: 'POST', agent: false, ca: authority.certificate, ...shown, ...more } as const;
    const asked = request(`${server.url}/v1/alerts/alertmanager`, options, (answer) => {
      const resumed = (answer.socket as TLSSocket).isSessionReused();
      answer.resume().once('end', () => resolve({ status: answer.statusCode, resumed, session: ticket }));
    });
    let ticket: Buffer | undefined;
    asked.once('socket', (socket) =>
      socket.on('session', (given: Buffer) => {
        ticket = given;
      }),
    );
    asked.once('error', reject).setHeader('content-type', 'application/json');
    asked.end(JSON.stringify({ version: '4', truncatedAlerts: 0, receiver: 'rekindle', status: 'firing', alerts: [] }));
  });
}

const client = (over: Partial<Parameters<typeof makeLeaf>[1]> = {}, by = authority) =>
  makeLeaf(by, { commonName: 'any', dnsNames: [name], usages: ['client'], ...over });

describe('whoever posts alerts', () => {
  it('proves who it is by a certificate that the token file names', async () => {
    expect((await post(await client())).status).toBe(200);
    expect((await post(await client({ commonName: name, dnsNames: [] }))).status).toBe(200);
    const [line = ''] = readFileSync(variables.REKINDLE_AUDIT_LOG, 'utf8').split('\n');
    expect(JSON.parse(line)).toMatchObject({ actor: 'Alertmanager', role: 'operator', action: 'takeAlerts' });
  });

  it.each<[string, () => Promise<KeyedCertificate | null>]>([
    ['no certificate', async () => null],
    ['one of another authority', async () => client({}, await makeAuthority('webhooks'))],
    ['one that has expired', () => client({ notAfter: new Date(Date.now() - 60_000) })],
    ['one of somebody else', () => client({ dnsNames: ['prometheus.monitoring.svc'] })],
    ['one for every name', () => client({ dnsNames: ['*.monitoring.svc'] })],
    ['one that is only for servers', () => client({ usages: ['server'] })],
  ])('is refused with %s', async (_what, certificate) => {
    expect((await post(await certificate())).status).toBe(401);
  });

  it('is not taken for somebody else because it comes back', async () => {
    for (const shown of [null, await client({}, await makeAuthority('webhooks'))]) {
      const first = await post(shown);
      const again = await post(shown, { session: first.session });
      expect([first.status, again.status, again.resumed]).toEqual([401, 401, true]);
    }
  });

  it('is refused on a connection that has outlived its certificate', async () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const own = await client();
    expect((await post(own, { agent })).status).toBe(200);
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 2 * 365 * 86_400_000 });
    try {
      expect((await post(own, { agent })).status).toBe(401);
    } finally {
      vi.useRealTimers();
      agent.destroy();
    }
  });
});

it('a certificate opens nothing but the webhooks, since a browser shows it for anybody’s page', async () => {
  const { certificate: cert, key } = await client();
  const status = await new Promise((resolve, reject) => {
    const options = { agent: false, ca: authority.certificate, cert, key } as const;
    request(`${server.url}/v1/recoveries`, options, (answer) => resolve(answer.resume().statusCode))
      .once('error', reject)
      .end();
  });
  expect(status).toBe(401);
});

it('does not listen where the token file names certificates that nobody could show', async () => {
  await expect(started({ ...tls, clientCaFile: null })).rejects.toThrow('--client-ca');
  await expect(started({ ...tls, clientCaFile: tls.keyFile })).rejects.toThrow('no certificate');
});
