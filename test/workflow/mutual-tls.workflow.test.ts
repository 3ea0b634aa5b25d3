/** A Temporal that only speaks to who has a certificate of its own: an end of TLS before the real server, as a proxy or mesh is one. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer, type Server } from 'node:tls';
import { NativeConnection } from '@temporalio/worker';
import { afterAll, beforeAll, expect, inject, it, onTestFinished } from 'vitest';
import { readEnvironment } from '../../config/environment/environment.ts';
import { readProxy } from '../../config/environment/proxy.ts';
import { loadSettings } from '../../config/settings.ts';
import { type KeyedCertificate, makeAuthority, makeLeaf } from '../../sandbox/cluster/certificates.ts';
import { connectionOptions, toWorkerOptions } from '../../temporal/connection-options.ts';
import { runRekindle } from '../sandbox/cli/run-rekindle.ts';
import { startProxy } from '../worlds/connect-proxy.ts';

let folder: string;
let server: Server;

async function endOfTls(authority: KeyedCertificate): Promise<Server> {
  const own = await makeLeaf(authority, {
    ...{ commonName: 'temporal.example.com', usages: ['server'] },
    dnsNames: ['temporal.example.com'],
  });
  const [host = '', port] = inject('temporalAddress').split(':');
  const listening = createServer(
    { key: own.key, cert: own.certificate, ca: authority.certificate, requestCert: true, ALPNProtocols: ['h2'] },
    (client) => {
      const behind = connect(Number(port), host);
      client.pipe(behind).pipe(client);
      client.on('error', () => behind.destroy());
      behind.on('error', () => client.destroy());
    },
  );
  await new Promise<void>((resolve) => listening.listen(0, '127.0.0.1', resolve));
  return listening;
}

/** What a command reads, with these fields of `temporal.tls`. */
function environmentWith(tls: string, host = '127.0.0.1'): Record<string, string> {
  const { port } = server.address() as AddressInfo;
  const name = host === '127.0.0.1' ? 'serverName: temporal.example.com, ' : '';
  const file = join(folder, 'rekindle.yaml');
  writeFileSync(
    file,
    `{version: 1, temporal: {address: "${host}:${port}", tls: {${name}${tls}}},
      clusters: {tls-alone: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}}}`,
  );
  return { REKINDLE_CONFIG: file };
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-tls-'));
  const authority = await makeAuthority('temporal');
  const client = await makeLeaf(authority, { commonName: 'rekindle', usages: ['client'] });
  writeFileSync(join(folder, 'ca.crt'), authority.certificate);
  writeFileSync(join(folder, 'client.crt'), client.certificate);
  writeFileSync(join(folder, 'client.key'), client.key, { mode: 0o600 });
  server = await endOfTls(authority);
});
afterAll(async () => {
  server?.close();
  rmSync(folder, { recursive: true });
});

it.each([
  ['directly', '127.0.0.1', 0],
  ['through a proxy', 'temporal.example.com', 2],
])(
  'is reached %s by the command line and by workers with the certificate of the inventory',
  async (_how, host, tunnels) => {
    const proxy = await startProxy();
    onTestFinished(proxy.close);
    const environment = {
      ...proxy.env,
      ...environmentWith('caFile: ca.crt, certFile: client.crt, keyFile: client.key', host),
    };
    // Other tests leave recoveries on this server that are encrypted with keys of theirs.
    const listed = await runRekindle(environment, 'list', '--cluster', 'tls-alone', '-o', 'json');
    expect(listed.code, listed.stderr).toBe(0);
    expect(JSON.parse(listed.stdout)).toEqual([]);
    const { temporal } = loadSettings(readEnvironment(environment)).inventory;
    const connection = await NativeConnection.connect(
      toWorkerOptions(connectionOptions(temporal), readProxy(environment)),
    );
    await expect(connection.workflowService.getSystemInfo({})).resolves.toMatchObject({
      serverVersion: expect.stringMatching(/\d/),
    });
    await connection.close();
    expect(proxy.tunnels).toHaveLength(tunnels);
  },
);

it.each([
  ['without a certificate of our own', 'caFile: ca.crt'],
  ['without its authority', 'certFile: client.crt, keyFile: client.key'],
])('is not reached %s, and the address is named', async (_what, tls) => {
  const environment = environmentWith(tls);
  const listed = await runRekindle(environment, 'list');
  expect(listed.code).toBe(1);
  expect(listed.stderr).toContain('127.0.0.1:');
  expect(listed.stderr).toContain('unreachable');
});
