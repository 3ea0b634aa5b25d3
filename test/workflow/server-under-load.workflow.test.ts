import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { get, type IncomingMessage, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, it, onTestFinished, vi } from 'vitest';
import { progressQuery } from '../../contracts/recovery/messages.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import { type ServerProcess, startServerProcess, writeCallers } from '../worlds/server-process.ts';
import { CliWorld } from './cli/cli-world.ts';

// Servers start several times, which takes long on a busy machine.
vi.setConfig({ testTimeout: 300_000 });

const folder = mkdtempSync(join(tmpdir(), 'rekindle-killed-'));
const tokensFile = join(folder, 'tokens.json');
/** Each with a pace of its own, as a thousand people have. */
const callers = writeCallers(tokensFile, 'admin', 20);
let world: CliWorld;
let server: ServerProcess;

const serve = () =>
  startServerProcess({
    ...world.environment,
    REKINDLE_API_TOKENS: tokensFile,
    REKINDLE_AUDIT_LOG: join(folder, 'audit.jsonl'),
  });

beforeAll(async () => {
  world = await CliWorld.open(inject('temporalAddress'), `killed-${randomBytes(3).toString('hex')}`);
  await world.startWorker();
  server = await serve();
});
afterAll(async () => {
  await server?.kill();
  await world?.close();
  rmSync(folder, { recursive: true });
});

const post = (path: string, body: object, key = '') =>
  fetch(`${server.url}/v1/recoveries/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: { authorization: `Bearer ${callers[0]}`, 'content-type': 'application/json', 'idempotency-key': key },
  });

it('a server that is killed has done what it acknowledged, and another one does the rest, each start once', async () => {
  const pvcs = Array.from({ length: 16 }, (_, index) => `data-${index}`);
  const acknowledged = new Map<string, unknown>();
  const start = async (pvc: string) => {
    const input = { cluster: world.cluster, namespace: world.namespace, pvc, approval: 'required' };
    const answer = await post('volume-rebind', input, pvc);
    const started: unknown = await answer.json();
    expect([answer.status, started]).toEqual([202, { workflowId: expect.any(String), runId: expect.any(String) }]);
    if (acknowledged.has(pvc)) expect(started).toEqual(acknowledged.get(pvc));
    acknowledged.set(pvc, started);
  };
  // Four at a time: sent all at once, they may all be answered before the kill arrives.
  const unsent = pvcs.values();
  const send = async () => {
    for (const pvc of unsent) {
      await start(pvc);
      if (acknowledged.size === 4) await server.kill();
    }
  };
  await Promise.allSettled(Array.from({ length: 4 }, send));
  expect(acknowledged.size).toBeGreaterThanOrEqual(4);
  expect(acknowledged.size).toBeLessThan(pvcs.length);
  server = await serve();
  await Promise.all(pvcs.map(start));
  const count = () => world.client.workflow.count(`RekindleCluster = "${world.cluster}"`);
  await expect.poll(async () => (await count()).count).toBe(pvcs.length);

  const asked = world.client.workflow.getHandle(`volume-rebind/${world.cluster}/${world.namespace}/data-0`);
  const progress = () => asked.query<Progress>(progressQuery);
  await expect.poll(async () => (await progress()).standstill).toBe('awaiting-approval');
  const planHash = (await progress()).plan?.hash;
  const approved = await post(`${encodeURIComponent(asked.workflowId)}/approve`, { planHash });
  expect(approved.status).toBe(200);
  await server.kill();
  expect(await asked.result()).toMatchObject({ status: 'recovered' });
  server = await serve();
});

it('a thousand who follow a recovery each see every event once, and the server still answers', async () => {
  let goOn = () => {};
  const held = new Promise<void>((resolve) => {
    goOn = resolve;
  });
  world.ladder.onClimb = () => held;
  // After a failure the worker could not shut down while its activity is held.
  onTestFinished(goOn);
  const { workflowId } = (await (
    await post('volume-rebind', { cluster: world.cluster, namespace: world.namespace, pvc: 'followed' }, 'followed')
  ).json()) as { workflowId: string };
  const url = `${server.url}/v1/recoveries/${encodeURIComponent(workflowId)}/events`;
  let open = 0;
  const follow = (caller: string) =>
    new Promise<string>((resolve, reject) => {
      get(url, { agent: false, headers: { authorization: `Bearer ${caller}` } }, (answer) => {
        let text = '';
        answer.setEncoding('utf8').once('data', () => {
          open += 1;
        });
        answer.on('data', (part: string) => {
          text += part;
        });
        answer.once('end', () => resolve(text)).once('error', reject);
      }).once('error', reject);
    });
  const all = Promise.all(Array.from({ length: 1_000 }, (_, index) => follow(callers[index % callers.length] ?? '')));
  await expect.poll(() => open).toBe(1_000);
  const headers = { authorization: `Bearer ${callers[0]}` };
  expect((await fetch(`${server.url}/v1/recoveries?cluster=${world.cluster}&limit=1`, { headers })).status).toBe(200);
  goOn();
  const seen = await all;
  const { recoveryId, timeline } = await world.client.workflow.getHandle(workflowId).query<Progress>(progressQuery);
  const expected = timeline.map((_, index) => `${recoveryId}:${index + 1}`);
  for (const text of seen) {
    expect([...text.matchAll(/^event: timeline\nid: (\S+)$/gm)].map(([, id]) => id)).toEqual(expected);
    expect(text).toMatch(/\nevent: end\nid: \S+:end\ndata: .*"recovered".*\n\n$/);
  }
  expect(server.peakMiB()).toBeLessThan(600);
});

it('a server that gets SIGTERM answers the calls that are under way, ends the streams, takes no new connection, and is gone', async () => {
  const input = (pvc: string) => ({ cluster: world.cluster, namespace: world.namespace, pvc, approval: 'required' });
  const { workflowId } = (await (await post('volume-rebind', input('left'), 'left')).json()) as { workflowId: string };
  const headers = { authorization: `Bearer ${callers[0]}` };
  const followed = await fetch(`${server.url}/v1/recoveries/${encodeURIComponent(workflowId)}/events`, { headers });
  const events = followed.body?.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  while (!text.includes('event: progress')) text += (await events?.read())?.value ?? '';
  // The server has the head of this call, and waits for its body.
  const body = JSON.stringify(input('last'));
  const call = request(`${server.url}/v1/recoveries/volume-rebind`, {
    method: 'POST',
    headers: {
      ...{ ...headers, 'content-type': 'application/json', 'content-length': body.length, 'idempotency-key': 'last' },
      expect: '100-continue',
    },
  });
  const answered = once(call, 'response') as Promise<[IncomingMessage]>;
  call.flushHeaders();
  await once(call, 'continue');

  const begun = Date.now();
  const code = server.end();
  const connecting = () => fetch(`${server.url}/healthz`).then(String, ({ cause }) => cause?.code);
  await expect.poll(connecting).toBe('ECONNREFUSED');
  // It throws for a stream that was cut off.
  while ((await events?.read())?.done === false);
  call.end(body);
  const [answer] = await answered;
  expect([answer.statusCode, answer.headers.connection]).toEqual([202, 'close']);
  answer.resume();
  expect(await code).toBe(0);
  // Then Kubernetes would kill it.
  expect(Date.now() - begun).toBeLessThan(30_000);
  const last = world.client.workflow.getHandle(`volume-rebind/${world.cluster}/${world.namespace}/last`);
  expect((await last.describe()).status.name).toBe('RUNNING');
});
