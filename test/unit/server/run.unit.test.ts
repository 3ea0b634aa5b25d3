import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Session } from '../../../client/session.ts';
import { readServerEnvironment } from '../../../config/environment/server-environment.ts';
import { makeAuthority, makeLeaf } from '../../../sandbox/cluster/certificates.ts';
import type { TlsFiles } from '../../../server/auth/tls.ts';
import { startServer } from '../../../server/main.ts';
import { progressOf } from '../client/progress-of.ts';

const token = 'v'.repeat(40);
let folder: string;
let variables: Record<string, string>;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-server-'));
  const tokens = join(folder, 'tokens.json');
  writeFileSync(tokens, JSON.stringify({ viewer: token }), { mode: 0o600 });
  variables = {
    REKINDLE_SERVER_ADDRESS: '127.0.0.1:0',
    REKINDLE_API_TOKENS: tokens,
    REKINDLE_AUDIT_LOG: join(folder, 'audit.jsonl'),
  };
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

const inventoryPath = fileURLToPath(new URL('../../../config/rekindle.example.yaml', import.meta.url));
let askedForReport = () => {};
const session = {
  settings: { inventory: { clusters: {} }, environment: { inventoryPath }, codecKeyFile: null },
  recoveries: {
    temporalAnswers: async () => true,
    describe: async () => ({ status: 'running' }),
    progress: async () => progressOf({ timeline: [{ at: 0, what: 'begun', actor: null }] }),
  },
  history: {
    /** Never answered. */
    report: () => new Promise(() => askedForReport()),
  },
} as unknown as Session;
const started = (over: Record<string, string> = {}, tls: TlsFiles | null = null) =>
  startServer(session, readServerEnvironment({ ...variables, ...over }), { tls, behindProxy: false });

async function ownCertificate(): Promise<TlsFiles> {
  const authority = await makeAuthority('tests');
  const own = await makeLeaf(authority, { commonName: 'rekindle', usages: ['server'], addresses: ['127.0.0.1'] });
  const files = { certFile: join(folder, 'tls.crt'), keyFile: join(folder, 'tls.key'), clientCaFile: null };
  writeFileSync(files.certFile, own.certificate);
  writeFileSync(files.keyFile, own.key, { mode: 0o600 });
  return files;
}

it('listens, lets a recovery be followed, and ends the streams when it ends', async () => {
  const server = await started();
  const headers = { authorization: `Bearer ${token}` };
  expect((await fetch(`${server.url}/readyz`)).status).toBe(200);
  const refused = await fetch(`${server.url}/v1/recoveries/w/pause`, { method: 'POST', headers });
  expect(refused.status).toBe(403);
  const followed = await fetch(`${server.url}/v1/recoveries/w/events`, { headers });
  expect(followed.headers.get('content-type')).toContain('text/event-stream');
  const reader = followed.body?.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  while (!text.includes('event: progress')) text += (await reader?.read())?.value ?? '';
  expect(text).toContain('id: recovery:1\ndata: {"at":0,"what":"begun","actor":null}\n\n');
  const closed = server.close();
  while ((await reader?.read())?.done === false);
  await closed;
  expect(JSON.parse(readFileSync(join(folder, 'audit.jsonl'), 'utf8'))).toMatchObject({
    actor: 'token:viewer',
    action: 'pauseRecovery',
    outcome: 'refused',
    code: 'role-too-low',
  });
});

it.each(['http', 'https'])('ends at once where nobody asks anything, whatever is connected (%s)', async (scheme) => {
  const server = await started({}, scheme === 'https' ? await ownCertificate() : null);
  expect(server.url).toMatch(`${scheme}://`);
  const silent = connect(Number(new URL(server.url).port), '127.0.0.1');
  await once(silent, 'connect');
  // The time for last calls never passes.
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  await server.close();
  silent.destroy();
});

it('cuts off a call that is not answered for 15 s after its end began', async () => {
  const server = await started();
  const asked = new Promise<void>((resolve) => {
    askedForReport = resolve;
  });
  const headers = { authorization: `Bearer ${token}` };
  const call = fetch(`${server.url}/v1/recoveries/w/report`, { headers }).catch(() => 'cut off');
  await asked;
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const closed = server.close();
  await vi.advanceTimersByTimeAsync(14_999);
  const connecting = () => fetch(`${server.url}/healthz`).then(String, ({ cause }) => cause?.code);
  await expect.poll(connecting, { timeout: 30_000 }).toBe('ECONNREFUSED');
  expect(await Promise.race([call, 'under way'])).toBe('under way');
  await vi.advanceTimersByTimeAsync(1);
  expect(await call).toBe('cut off');
  await closed;
});

it.each([
  ['where others would read the tokens', { REKINDLE_SERVER_ADDRESS: '0.0.0.0:8090' }, '--tls-cert'],
  ['for nobody', { REKINDLE_API_TOKENS: '' }, 'REKINDLE_API_TOKENS'],
])('does not listen %s', async (_what, over, expected) => {
  await expect(started(over)).rejects.toThrow(expected);
});
