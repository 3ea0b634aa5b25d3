import { describe, expect, it } from 'vitest';
import type { Progress } from '../../../../contracts/recovery/progress.ts';
import { progressOf } from '../../client/progress-of.ts';
import { browserOf } from './browser-of.ts';

const id = 'volume-rebind/prod/shop/data';
const address = `/recoveries/${encodeURIComponent(id)}`;
const browser = (over: Parameters<typeof browserOf>[0] = {}) => browserOf(over, address);

const asked: Progress = progressOf({
  workflowId: id,
  standstill: 'awaiting-approval',
  plan: {
    hash: 'a'.repeat(64),
    summary: 'bind a new volume',
    recoveryPoint: { seconds: 60, basis: 'snap-1', losses: ['order 7'] },
    preconditions: [],
    warnings: ['<b>bold</b>'],
    recoveryTimeSeconds: 60,
    steps: [
      {
        id: 's',
        title: 'Delete',
        target: 'claim data',
        effect: 'delete',
        undo: null,
        expectedSeconds: 1,
        pointOfNoReturn: null,
      },
    ],
  },
});

describe('the console', () => {
  it('shows the notes of a result, and offers an operator a dry run of the recovery that it advises', async () => {
    const input = { cluster: 'prod', zone: 'us-east-1c' };
    const result = {
      status: 'partial',
      problems: [],
      notes: ['<b>old</b>'],
      nextActions: [{ scenario: 'zone-evacuation', input }],
    };
    const recoveries = {
      progress: async () => progressOf({ workflowId: id, result }),
      describe: async () => ({ status: 'completed' }),
    };
    const { open, send, logIn, csrf, done } = browser({ recoveries });
    await logIn('viewer');
    expect((await open(address)).body).not.toContain('name="advised"');
    await logIn('operator');
    const { body } = await open(address);
    expect(body).toContain('&lt;b&gt;old');
    const advised = /name="advised" value="([^"]+)"/.exec(body)?.[1] ?? '';
    await send('/start/zone-evacuation', { csrf: await csrf(), key: 'k', advised });
    expect(done.at(-1)?.slice(-2)).toMatchObject([{ slug: 'zone-evacuation' }, { ...input, dryRun: true }]);
  });

  it('offers an operator one undo for all the PVCs of a result', async () => {
    const run = '00000000-0000-7000-8000-000000000001';
    const undo = ['vol-1', 'vol-2'].map((volumeId) => ({
      scenario: 'volume-rebind',
      input: { cluster: 'prod', volumeId },
    }));
    const recoveries = {
      progress: async () =>
        progressOf({ workflowId: id, recoveryId: run, result: { status: 'recovered', summary: '', undo } }),
      describe: async () => ({ status: 'completed' }),
    };
    const { open, send, logIn, done } = browser({ recoveries });
    const readForms = async () => (await open(address)).body.match(/action="\/start\/undo".*?<\/form>/gs) ?? [];
    await logIn('viewer');
    expect(await readForms()).toEqual([]);
    await logIn('operator');
    const forms = await readForms();
    expect(forms).toHaveLength(1);
    const fields = [...forms[0].matchAll(/name="([^"]+)" value="([^"]+)"/g)].map((match) => match.slice(1));
    await send('/start/undo', Object.fromEntries(fields));
    expect(done.at(-1)?.slice(-2)).toMatchObject([
      { slug: 'undo' },
      { cluster: 'prod', recovery: id, run, dryRun: true },
    ]);
  });

  it('leads whoever is not logged in to the login, and back to the page of the notification', async () => {
    const { open, logIn } = browser();
    const { statusCode, headers } = await open(address);
    expect([statusCode, headers.location]).toEqual([303, `/login?next=${encodeURIComponent(address)}`]);
    expect((await logIn('viewer')).headers.location).toBe(address);
  });

  it('shows what a plan destroys and loses, and sends the approval of exactly that plan', async () => {
    const { open, send, logIn, csrf, done, audited } = browser({ recoveries: { progress: async () => asked } });
    await logIn('approver');
    const page = (await open(address)).body;
    expect(page).toMatch(/order 7.*What is deleted.*Delete: claim data.*&lt;b&gt;bold/s);
    expect(page).toContain(`name="planHash" value="${'a'.repeat(64)}"`);
    expect(page).toContain(`<a href="https://temporal.example.com/${id}" rel="noreferrer">Temporal</a>`);
    const answer = await send(`${address}/act`, {
      csrf: await csrf(),
      verb: 'approve',
      planHash: 'a'.repeat(64),
      comment: 'go\r\non',
    });
    expect([answer.statusCode, answer.headers.location]).toEqual([303, address]);
    const approval = { actor: 'jo the approver', comment: 'go\non', decision: 'approve', planHash: 'a'.repeat(64) };
    expect(done).toContainEqual(['approve', asked, approval]);
    expect(audited).toMatchObject([
      { action: 'approveRecovery', target: id, actor: 'jo the approver', outcome: 'done' },
    ]);
  });

  it('offers and does no more than the role of the token', async () => {
    const { open, send, logIn, csrf, done, audited } = browser({ recoveries: { progress: async () => asked } });
    await logIn('viewer');
    expect((await open(address)).body).not.toContain('value="approve"');
    const refused = await send(`${address}/act`, { csrf: await csrf(), verb: 'approve', planHash: 'a'.repeat(64) });
    expect(refused.statusCode).toBe(403);
    expect(done).toEqual([]);
    expect(audited).toMatchObject([{ action: 'approveRecovery', outcome: 'refused', code: 'role-too-low' }]);
  });

  it('keeps to the clusters of a role, and logs whoever is refused', async () => {
    const { open, send, logIn, csrf, done, audited } = browser({ recoveries: { progress: async () => asked } });
    await logIn('viewer approver@staging');
    expect((await open(address)).body).not.toContain('value="approve"');
    const act = { verb: 'approve', planHash: 'a'.repeat(64) };
    expect((await send(`${address}/act`, { csrf: await csrf(), ...act })).statusCode).toBe(403);
    expect((await send(`${address}/act`, act, { cookie: '' })).headers.location).toMatch(/^\/login/);
    expect(audited).toMatchObject([
      { action: 'approveRecovery', outcome: 'refused', role: 'viewer, approver@staging', code: 'role-too-low' },
      // Its form is not even read.
      { action: 'steerRecovery', outcome: 'refused', actor: null, code: 'caller-unknown' },
    ]);
    expect(done).toEqual([]);
    await logIn('admin@staging');
    expect((await open(address)).statusCode).toBe(403);
  });

  it('starts a scenario by a dry run, and for real only what that has planned', async () => {
    const planned = progressOf({
      workflowId: 'w',
      plan: asked.plan,
      result: { status: 'planned', planHash: 'a'.repeat(64), summary: 's' },
    });
    const recoveries = { progress: async () => planned, describe: async () => ({ status: 'completed' }) };
    const { open, send, logIn, csrf, done } = browser({ recoveries });
    await logIn('operator');
    const fields = { 'input.cluster': 'prod', 'input.namespace': 'shop', 'input.pvc': 'data', 'input.zone': '' };
    const first = await send('/start/volume-rebind', { csrf: await csrf(), key: 'k', ...fields });
    const input = { cluster: 'prod', namespace: 'shop', pvc: 'data', requestedBy: 'jo the operator' };
    expect(done.at(-1)).toMatchObject([
      'start',
      'tokens jo the operator',
      'k',
      { slug: 'volume-rebind' },
      { ...input, dryRun: true },
    ]);
    const page = (await open(String(first.headers.location))).body;
    const kept = /name="kept" value="([^"]+)"/.exec(page)?.[1] ?? '';
    await send('/start/volume-rebind', { csrf: await csrf(), key: 'k2', kept });
    expect(done.at(-1)).toMatchObject([
      'start',
      'tokens jo the operator',
      'k2',
      {},
      { ...input, dryRun: false, planHash: 'a'.repeat(64) },
    ]);
    const forged = await send('/start/volume-rebind', {
      csrf: await csrf(),
      key: 'k3',
      kept: `${kept.slice(0, -8)}AAAAAAAA`,
      ...fields,
    });
    expect(forged.statusCode).toBe(403);
  });

  it('names the fields of a form that are wrong', async () => {
    const { send, logIn, csrf } = browser();
    await logIn('operator');
    const { statusCode, body } = await send('/start/volume-rebind', {
      csrf: await csrf(),
      key: 'k',
      'input.cluster': 'prod',
    });
    expect(statusCode).toBe(400);
    expect(body).toContain('<strong>pvc</strong>');
  });
});

describe('a page of the console', () => {
  it('may load nothing from elsewhere and run nothing that stands in it (CSP)', async () => {
    const { open, logIn } = browser({ recoveries: { progress: async () => asked } });
    await logIn('approver');
    for (const url of [
      '/',
      address,
      '/start/etcd-restore',
      '/reports',
      '/readiness',
      '/runbook',
      '/login',
      '/nothing',
    ]) {
      const { headers, body, statusCode } = await open(url);
      if (statusCode === 401) continue;
      expect(headers['content-security-policy']).toMatch(/^default-src 'none'.*frame-ancestors 'none'$/);
      expect(headers['content-security-policy']).not.toContain('unsafe');
      expect(body).not.toMatch(/<style|<script(?! src="\/console\.js")| style=| on\w+=/);
    }
  });

  it('takes no form of another site, nor of another session (CSRF)', async () => {
    const { send, logIn, csrf, done } = browser({ recoveries: { progress: async () => asked } });
    const other = browser();
    await Promise.all([logIn('approver'), other.logIn('approver')]);
    const act = { verb: 'approve', planHash: 'a'.repeat(64) };
    const refused = [
      await send(`${address}/act`, act),
      await send(`${address}/act`, { ...act, csrf: await other.csrf() }),
      await send(`${address}/act`, { ...act, csrf: await csrf() }, { 'sec-fetch-site': 'cross-site' }),
    ];
    expect(refused.map(({ statusCode }) => statusCode)).toEqual([403, 403, 403]);
    expect(done).toEqual([]);
  });

  it('never takes up a session that somebody brought along (session fixation)', async () => {
    const { open, send, logIn, cookie } = browser();
    await logIn('viewer');
    const before = cookie();
    await logIn('approver');
    expect(cookie()).not.toBe(before);
    // What was there before the login did not grow with it.
    expect((await open('/', { cookie: before })).body).toContain('jo the viewer');
    expect((await open('/', { cookie: 'rekindle=chosen-by-somebody' })).statusCode).toBe(303);
    const left = cookie();
    const page = (await open('/')).body;
    await send('/logout', { csrf: /name="csrf" value="([^"]+)"/.exec(page)?.[1] ?? '' });
    expect((await open('/', { cookie: left })).statusCode).toBe(303);
  });

  it('lets nobody guess tokens: after ten wrong ones not even the right one is looked at (brute force)', async () => {
    const { logIn } = browser();
    const wrong = [];
    for (let attempt = 1; attempt <= 11; attempt += 1) wrong.push((await logIn(`guess ${attempt}`)).statusCode);
    expect(wrong).toEqual([...Array(10).fill(401), 429]);
    const right = await logIn('admin');
    expect([right.statusCode, right.headers['set-cookie']]).toEqual([429, undefined]);
  });

  it('sends nobody elsewhere after the login', async () => {
    for (const next of ['//evil.example', 'https://evil.example', '/\\evil.example', '/a\r\nset-cookie: x=1']) {
      expect((await browser().send('/login', { token: 'viewer', next })).headers.location).toBe('/');
    }
  });

  it('a session is no proof for the API, and a token none for a page', async () => {
    const { open, logIn } = browser();
    await logIn('admin');
    expect((await open('/v1/recoveries')).statusCode).toBe(401);
    expect((await browser().open('/', { authorization: 'Bearer admin' })).statusCode).toBe(303);
  });
});
