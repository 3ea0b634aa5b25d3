/** Temporal's own server on PostgreSQL, with its own mTLS and its own authorizer: it wants a certificate and an API key of every caller. */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { loadSettings } from '../../../config/settings.ts';
import { localHeartbeat } from '../../../contracts/heartbeat.ts';
import { makeAuthority, makeLeaf } from '../../../sandbox/cluster/certificates.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { startServerOnPostgres } from '../../../sandbox/temporal/server-on-postgres.ts';
import { connect } from '../../../worker/connect.ts';
import { checkTemporalService } from '../../../worker/doctor/check-temporal.ts';
import type { Logger } from '../../../worker/logger.ts';
import { recoveredProblems } from '../../worlds/claim-problems.ts';
import { databaseWorld, inputOf, lose, workflowIdOf } from '../../worlds/claim-world.ts';
import { openRecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
const namespace = 'secured';
const serverName = 'temporal.example.com';
const file = (name: string) => sandbox.context.path('secrets', name);
const trust = { serverName, caFile: file('ca.crt') };
const tls = { ...trust, certFile: file('client.crt'), keyFile: file('client.key') };
let keySet: Server;
let address: string;

function write(name: string, content: string): string {
  writeFileSync(file(name), content, { mode: 0o600 });
  return file(name);
}

/** Returns the address of the keys that the server is to trust. */
async function issueApiKeys(): Promise<string> {
  const [trusted, stranger] = [await generateKeyPair('RS256'), await generateKeyPair('RS256')];
  const token = new SignJWT({ permissions: ['temporal-system:admin'] })
    .setProtectedHeader({ alg: 'RS256', kid: 'one' })
    .setSubject('rekindle');
  write('api-key', await token.sign(trusted.privateKey));
  write('forged-key', await token.sign(stranger.privateKey));
  const keys = [{ ...(await exportJWK(trusted.publicKey)), kid: 'one', alg: 'RS256' }];
  keySet = createServer((_request, response) => response.end(JSON.stringify({ keys }))).listen(0, '127.0.0.1');
  await once(keySet, 'listening');
  return `http://127.0.0.1:${(keySet.address() as AddressInfo).port}`;
}

/** The sandbox's inventory with these fields of `temporal`. */
function environmentWith(name: string, temporal: object) {
  const inventory = parse(readFileSync(sandbox.context.path('rekindle.yaml'), 'utf8'));
  const path = sandbox.context.path(`${name}.yaml`);
  writeFileSync(path, stringify({ ...inventory, temporal: { address, ...localHeartbeat, ...temporal } }));
  return { TEMPORAL_ADDRESS: address, REKINDLE_CONFIG: path };
}

beforeAll(async () => {
  await sandbox.up();
  const authority = await makeAuthority('temporal');
  const server = await makeLeaf(authority, { commonName: serverName, usages: ['server'], dnsNames: [serverName] });
  const client = await makeLeaf(authority, { commonName: 'rekindle', usages: ['client'] });
  write('client.crt', client.certificate);
  write('client.key', client.key);
  address = await startServerOnPostgres(sandbox.context, {
    certFile: write('server.crt', server.certificate),
    keyFile: write('server.key', server.key),
    clientCaFile: write('ca.crt', authority.certificate),
    keysUrl: await issueApiKeys(),
  });
  // The first time, the server is built from its source.
}, 3_600_000);

afterAll(async () => {
  keySet?.close();
  await own.dispose();
});

const list = (environment: Record<string, string>) =>
  runRekindle({ ...sandbox.env, ...environment, TEMPORAL_NAMESPACE: namespace }, 'list', '-o', 'json');

it('a worker with both recovers a volume, and the command line lists that', async () => {
  const environment = environmentWith('both', { tls, apiKeyFile: file('api-key') });
  const ground = await openRecoveryGround(sandbox, namespace, environment);
  onTestFinished(() => ground.close());
  const access = await openCluster(sandbox.context);
  const world = await databaseWorld(access, namespace);
  await lose(sandbox, world);
  const handle = await ground.start('volumeRebind', workflowIdOf(world), inputOf(world));
  expect(await resultOf(handle)).toMatchObject({ status: 'recovered' });
  expect(await recoveredProblems(access, world, handle.firstExecutionRunId)).toEqual([]);
  const listed = async () => JSON.parse((await list(environment)).stdout);
  await expect.poll(listed).toMatchObject([{ workflowId: handle.workflowId, result: 'recovered' }]);
});

it.each([
  ['without a certificate', { tls: trust, apiKeyFile: file('api-key') }, /unreachable/],
  ['without an API key', { tls }, /denied access/],
  ['with a key that another has signed', { tls, apiKeyFile: file('forged-key') }, /denied access/],
])('the command line is refused %s, and says so', async (_what, temporal, why) => {
  const { code, stdout, stderr } = await list(environmentWith('refused', temporal));
  expect({ code, said: stdout + stderr }).toEqual({ code: 1, said: expect.stringMatching(why) });
});

it('the doctor and a worker name the key that is refused, not an outage', async () => {
  const forged = environmentWith('forged', { tls, apiKeyFile: file('forged-key') });
  const settings = loadSettings(readEnvironment({ ...sandbox.env, ...forged }));
  expect(await checkTemporalService(settings)).toMatchObject([
    { state: 'fail', mend: expect.stringContaining('apiKeyFile') },
  ]);
  const stop = new AbortController();
  const warn = vi.fn(() => stop.abort());
  await expect(connect(settings, { warn } as unknown as Logger, stop.signal)).rejects.toThrow('aborted');
  expect(warn).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('rejected the API key'));
});
