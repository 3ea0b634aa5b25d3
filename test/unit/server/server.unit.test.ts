import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../client/recoveries/client-error.ts';
import { description, operations } from '../../../server/api/routes/operations.ts';
import { AuditLog } from '../../../server/auth/audit-log.ts';
import { roles } from '../../../server/auth/caller.ts';
import { progressOf } from '../client/progress-of.ts';
import { reportOf } from '../client/reports/html/report-of.ts';
import { served } from './api/served.ts';

const id = 'volume-rebind%2Fprod%2Fa%2Fb';
const hash = 'a'.repeat(64);
const key = { 'idempotency-key': 'k-1' };
const claim = { cluster: 'prod', namespace: 'a', pvc: 'b' };
const urlOf = (path: string) => path.replace('{workflowId}', id);

it('the published description is up to date: `npm run schema`', () => {
  const file = new URL('../../../config/rekindle.openapi.json', import.meta.url);
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(JSON.parse(JSON.stringify(description())));
});

describe('who may call', () => {
  it.each(operations.map((one) => [one.method, one.path, one] as const))(
    '%s %s: only who reaches its role',
    async (method, path, one) => {
      const { call, done, audited } = served();
      expect((await call(method, urlOf(path), null)).statusCode).toBe(401);
      expect((await call(method, urlOf(path), 'nobody')).statusCode).toBe(401);
      for (const role of roles.slice(0, roles.indexOf(one.role))) {
        const refused = await call(method, urlOf(path), role, method === 'POST' ? {} : undefined);
        expect(refused.statusCode).toBe(403);
        expect(refused.json()).toMatchObject({ code: 'role-too-low', status: 403 });
      }
      expect(done).toEqual([]);
      const expected = one.changes ? 2 + roles.indexOf(one.role) : 0;
      expect(audited.map(({ outcome }) => outcome)).toEqual(Array(expected).fill('refused'));
      if (one.path.endsWith('/events')) return;
      expect([401, 403]).not.toContain((await call(method, urlOf(path), one.role)).statusCode);
    },
  );

  it('nothing but health is answered without a token, not even what routes there are', async () => {
    const { call } = served();
    expect((await call('GET', '/healthz', null)).statusCode).toBe(200);
    expect((await call('GET', '/readyz', null)).statusCode).toBe(200);
    for (const url of ['/v1', '/v1/none', '/healthz/x']) expect((await call('GET', url, null)).statusCode).toBe(401);
    expect((await call('POST', '/healthz', null)).statusCode).toBe(401);
    expect((await call('GET', '/v1/none', 'viewer')).json()).toMatchObject({ status: 404, code: 'route-unknown' });
  });
});

/** A line that would begin a header, or an entry of the log. */
const forged = '\r\nset-cookie: rekindle=forged\r\n{"outcome":"done","action":"approveRecovery"}';

it('a text of a caller adds no header to an answer (header injection)', async () => {
  const { server, call } = served({ recoveries: { start: async () => {} } });
  const encoded = encodeURIComponent(forged);
  const answers = [
    await call('GET', `/v1/recoveries/${encoded}`, 'viewer'),
    await call('GET', `/v1/${encoded}`, 'viewer'),
    await call('GET', `/v1/recoveries?cluster=${encoded}`, 'viewer'),
    await call('POST', '/v1/recoveries/volume-rebind', 'operator', { ...claim, namespace: forged }, key),
    await server.inject(`/login?next=/${encoded}`),
    await server.inject(`/recoveries/${encoded}`),
  ];
  for (const { headers } of answers) {
    expect(headers['set-cookie']).toBeUndefined();
    expect(JSON.stringify(headers)).not.toMatch(/\\[rn]/);
  }
});

it('a text of a caller adds no line to the audit log, nor changes one (log injection)', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-audit-'));
  try {
    const log = new AuditLog(join(folder, 'audit.jsonl'));
    const { server, call, audited } = served();
    await call('POST', `/v1/recoveries/${encodeURIComponent(forged)}/approve`, 'approver', { planHash: hash });
    await call('POST', `/v1/recoveries/${id}/approve`, 'approver', { planHash: hash, comment: forged });
    await call('POST', '/v1/recoveries/volume-rebind', 'operator', { ...claim, reason: forged }, key);
    const act = { url: `/start/${encodeURIComponent(forged)}`, payload: forged };
    await server.inject({ method: 'POST', ...act, headers: { 'content-type': 'application/x-www-form-urlencoded' } });
    for (const entry of audited) log.write(entry);
    log.close();
    const lines = readFileSync(join(folder, 'audit.jsonl'), 'utf8').trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line).outcome)).toEqual(['refused', 'done', 'done', 'refused']);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

describe('starting', () => {
  it('records who called as who asked', async () => {
    const { call, done, audited } = served();
    const started = await call('POST', '/v1/recoveries/volume-rebind', 'operator', claim, key);
    expect([started.statusCode, started.json()]).toEqual([202, { workflowId: 'w', runId: 'run' }]);
    expect(done).toMatchObject([
      ['start', 'tokens jo the operator', 'k-1', {}, { ...claim, requestedBy: 'jo the operator' }],
    ]);
    expect(audited).toMatchObject([
      { actor: 'jo the operator', action: 'start-volume-rebind', target: 'w', outcome: 'done' },
    ]);
  });

  it.each([
    ['somebody else as the requester', { ...claim, requestedBy: 'root' }, key, 400, 'invalid-input'],
    ['an unknown field', { ...claim, pvcc: 'b' }, key, 400, 'invalid-input'],
    ['a cluster that the inventory lacks', { ...claim, cluster: 'prodd' }, key, 400, 'unknown-cluster'],
    ['no key', claim, {}, 400, 'request-key-missing'],
    [
      'a field that is written twice',
      '{"cluster":"prod","cluster":"dr"}',
      { ...key, 'content-type': 'application/json' },
      400,
      'request-unreadable',
    ],
    [
      'a body in Latin-1',
      Buffer.from('{"cluster":"prod","namespace":"production","pvc":"data-db-0","reason":"gelöscht"}', 'latin1'),
      { ...key, 'content-type': 'application/json' },
      400,
      'request-unreadable',
    ],
    ['a million brackets', '['.repeat(1e6), { ...key, 'content-type': 'application/json' }, 400, 'request-unreadable'],
    ['another type of body', 'cluster=prod', { ...key, 'content-type': 'text/plain' }, 415, 'request-unreadable'],
    [
      'a body beyond the limit',
      `"${'x'.repeat(1024 * 1024)}"`,
      { ...key, 'content-type': 'application/json' },
      413,
      'request-unreadable',
    ],
  ])('with %s starts nothing', async (_what, body, headers, status, code) => {
    const { call, done, audited } = served();
    const refused = await call('POST', '/v1/recoveries/volume-rebind', 'operator', body, headers);
    expect(refused.headers['content-type']).toContain('application/problem+json');
    expect(refused.json()).toMatchObject({ status, code });
    expect(refused.statusCode).toBe(status);
    expect(done).toEqual([]);
    expect(audited).toMatchObject([{ outcome: 'refused', status, code }]);
  });

  it('of an unknown scenario names those that there are', async () => {
    const refused = await served().call('POST', '/v1/recoveries/volume-rebnd', 'operator', claim, key);
    expect(refused.json().detail).toContain('volume-rebind');
  });
});

describe('steering', () => {
  const comment = 'seen by two';
  it.each([
    ['approve', { planHash: hash, comment }, { planHash: hash, decision: 'approve' }],
    ['reject', { planHash: hash, comment }, { planHash: hash, decision: 'reject' }],
    ['decide', { decision: 'retry', stepId: 'one', comment }, { decision: 'retry', stepId: 'one' }],
    ['pause', { comment }, {}],
    ['resume', { comment }, {}],
    ['cancel', { comment }, {}],
  ])('%s says who called', async (verb, body, sent) => {
    const { call, done, audited } = served();
    const answered = await call('POST', `/v1/recoveries/${id}/${verb}`, 'admin', body);
    expect(answered.json()).toMatchObject({
      workflowId: 'volume-rebind/prod/a/b',
      answer: expect.stringContaining('taken'),
    });
    expect((done[0] as unknown[]).at(-1)).toEqual({ actor: 'jo the admin', comment, ...sent });
    expect(audited).toMatchObject([{ target: 'volume-rebind/prod/a/b', outcome: 'done' }]);
    const forged = await call('POST', `/v1/recoveries/${id}/${verb}`, 'admin', { ...body, actor: 'root' });
    expect(forged.json()).toMatchObject({ code: 'invalid-input', problems: [{ path: 'actor' }] });
    expect(done).toHaveLength(1);
  });

  it('a decision where no step waits for one is refused', async () => {
    const refused = await served().call('POST', `/v1/recoveries/${id}/decide`, 'operator', { decision: 'retry' });
    expect(refused.json()).toMatchObject({ status: 409, code: 'nothing-to-decide' });
  });
});

describe('reading', () => {
  it('pages through a list', async () => {
    const all = Array.from({ length: 5 }, (_, index) => ({ workflowId: `w${index}` }));
    const { call } = served({ recoveries: { list: async ({ limit }: { limit: number }) => all.slice(0, limit) } });
    const seen: string[] = [];
    for (let next: string | null = '0'; next !== null; ) {
      const page: { recoveries: { workflowId: string }[]; next: string | null } = (
        await call('GET', `/v1/recoveries?limit=2&cursor=${next}`, 'viewer')
      ).json();
      seen.push(...page.recoveries.map(({ workflowId }) => workflowId));
      next = page.next;
    }
    expect(seen).toEqual(['w0', 'w1', 'w2', 'w3', 'w4']);
  });

  it.each(['limit=0', 'limit=x', 'cluster=a&cluster=b', 'none=1', 'scenario=none', 'cursor=99999'])(
    'refuses ?%s',
    async (query) => {
      expect((await served().call('GET', `/v1/recoveries?${query}`, 'viewer')).json()).toMatchObject({
        code: 'invalid-input',
      });
    },
  );

  it('goes on after the event that a follower has read last (Last-Event-ID)', async () => {
    const timeline = ['begun', 'planned'].map((what) => ({ at: 0, what, actor: null }));
    const result = { status: 'recovered', summary: 'all is well' } as const;
    const progress = async () => progressOf({ timeline, result });
    const { call } = served({ recoveries: { progress, describe: async () => ({ status: 'completed' }) } });
    const follow = (last: object) => call('GET', `/v1/recoveries/${id}/events`, 'viewer', undefined, last);
    const events = async (last: object) => (await follow(last)).body.match(/^(event|id): .*$/gm);
    expect(await events({})).toContain('id: recovery:1');
    expect(await events({ 'last-event-id': 'recovery:1' })).toEqual([
      ...['event: timeline', 'id: recovery:2', 'event: progress', 'id: recovery:2'],
      ...['event: end', 'id: recovery:end'],
    ]);
    expect((await follow({ 'last-event-id': 'recovery:end' })).statusCode).toBe(204);
  });

  it('gives the report as `accept` wishes', async () => {
    const report = (accept: string) =>
      served().call('GET', `/v1/recoveries/${id}/report`, 'viewer', undefined, { accept });
    expect((await report('*/*')).json()).toEqual({ version: 1 });
    expect((await report('text/markdown, application/json;q=0.5')).body).toBe('# Report');
    expect((await report('image/png')).json()).toMatchObject({ status: 406, code: 'format-unavailable' });
  });

  it('gives the report as a page that may load and run nothing', async () => {
    const { call } = served({ recoveries: { report: async () => reportOf() } });
    const page = await call('GET', `/v1/recoveries/${id}/report`, 'viewer', undefined, { accept: 'text/html' });
    expect(page.headers).toMatchObject({
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': expect.stringMatching(/^default-src 'none'/),
    });
    expect(page.body).toMatch(/^<!doctype html>/i);
  });

  it('gives the runbook of one cluster or of all, to read or for tools', async () => {
    const runbook = (query: string, accept = '*/*') =>
      served().call('GET', `/v1/runbook${query}`, 'viewer', undefined, { accept });
    const page = await runbook('?cluster=prod');
    expect(page.headers['content-type']).toBe('text/markdown; charset=utf-8');
    expect(page.body).toMatch(/^# Runbook: prod\n/);
    expect((await runbook('', 'application/json')).json()).toMatchObject({
      clusters: ['prod'],
      inventorySha256: 'a'.repeat(64),
      markdown: expect.stringMatching(/^# Runbook: prod\n/),
    });
    expect((await runbook('?cluster=prd')).json()).toMatchObject({ status: 400, code: 'unknown-cluster' });
  });

  it('tells why a call cannot be done, and nothing of what nobody foresaw', async () => {
    const broken = (error: Error) =>
      served({
        recoveries: {
          describe: async () => {
            throw error;
          },
        },
      });
    const known = await broken(new ClientError('unknown-recovery', 'no recovery "x"')).call(
      'GET',
      '/v1/recoveries/x',
      'viewer',
    );
    expect(known.json()).toMatchObject({ status: 404, code: 'unknown-recovery', detail: 'no recovery "x"' });
    const { call, defects } = broken(new Error('secret'));
    const unforeseen = await call('GET', '/v1/recoveries/x', 'viewer');
    expect([unforeseen.statusCode, unforeseen.body.includes('secret'), defects.length]).toEqual([500, false, 1]);
  });

  it('waits half a minute for a request to come in whole, and no longer', () => {
    expect(served().server.server.requestTimeout).toBe(30_000);
  });

  it('slows down who calls too often, and nobody else', async () => {
    const { call } = served({ burst: 1 });
    const codes = [];
    for (const token of ['viewer', 'viewer', 'admin', 'x', 'x'])
      codes.push((await call('GET', '/v1/recoveries', token)).statusCode);
    expect(codes).toEqual([200, 429, 200, 401, 429]);
  });
});

describe('readiness', () => {
  const ready = { cluster: 'prod', readiness: 'partly', score: 80 } as never;

  it('is that of every cluster, and no older than an hour', async () => {
    const asked: unknown[] = [];
    const { call } = served({
      readiness: async (cluster, { maxAgeMs }) => {
        asked.push([cluster, maxAgeMs]);
        return ready;
      },
    });
    const answered = await call('GET', '/v1/readiness', 'viewer');
    expect([answered.statusCode, answered.json()]).toEqual([
      200,
      { readiness: 'partly', clusters: [ready], pending: [] },
    ]);
    expect(asked).toEqual([['prod', 3_600_000]]);
  });

  it('is no verdict while a cluster is looked at', async () => {
    const answered = await served().call('GET', '/v1/readiness?cluster=prod', 'viewer');
    expect([answered.statusCode, answered.headers['retry-after']]).toEqual([202, '15']);
    expect(answered.json()).toEqual({ readiness: null, clusters: [], pending: ['prod'] });
  });

  it('of a cluster that is not in the inventory is refused', async () => {
    const answered = await served().call('GET', '/v1/readiness?cluster=none', 'viewer');
    expect(answered.json()).toMatchObject({ code: 'unknown-cluster' });
  });
});

describe('backups', () => {
  it('are those of a claim of the namespace that is named with it', async () => {
    const asked: unknown[] = [];
    const found = { cluster: 'prod', points: [] } as never;
    const { call } = served({
      backups: async (question) => {
        asked.push(question);
        return found;
      },
    });
    const answered = await call('GET', '/v1/backups?namespace=shop&claim=data', 'viewer');
    expect([answered.statusCode, answered.json()]).toEqual([200, { clusters: [found], pending: [] }]);
    expect(asked).toEqual([{ cluster: 'prod', namespace: 'shop', claim: 'data' }]);
    expect((await call('GET', '/v1/backups?claim=data', 'viewer')).json()).toMatchObject({ code: 'invalid-input' });
  });

  it('are asked for again while a cluster is looked at', async () => {
    const answered = await served().call('GET', '/v1/backups', 'viewer');
    expect([answered.statusCode, answered.json()]).toEqual([202, { clusters: [], pending: ['prod'] }]);
  });
});
