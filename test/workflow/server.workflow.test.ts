import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { withSession } from '../../client/session.ts';
import { readServerEnvironment } from '../../config/environment/server-environment.ts';
import { reportQuery } from '../../contracts/recovery/messages.ts';
import type { Role } from '../../server/auth/caller.ts';
import { digest } from '../../server/auth/tokens.ts';
import { startServer } from '../../server/main.ts';
import { EntraTenant } from '../worlds/integrations/entra.ts';
import { CliWorld } from './cli/cli-world.ts';

const folder = mkdtempSync(join(tmpdir(), 'rekindle-server-'));
const variables = {
  REKINDLE_SERVER_ADDRESS: '127.0.0.1:0',
  REKINDLE_API_TOKENS: join(folder, 'tokens.json'),
  REKINDLE_AUDIT_LOG: join(folder, 'audit.jsonl'),
};
const tokenOf = (role: Role) => `${role}-`.padEnd(40, '0');
let world: CliWorld;

beforeAll(async () => {
  const tokens = { viewer: tokenOf('viewer'), operator: tokenOf('operator'), approver: tokenOf('approver') };
  writeFileSync(variables.REKINDLE_API_TOKENS, JSON.stringify(tokens), { mode: 0o600 });
  world = await CliWorld.open(inject('temporalAddress'), `served-${randomBytes(3).toString('hex')}`);
  await world.startWorker();
});
afterAll(async () => {
  await world?.close();
  rmSync(folder, { recursive: true });
});

/** A server that lives as long as `work`; each is a new one, as after a crash. */
function served(
  work: (
    call: (role: Role, path: string, body?: unknown, key?: string) => Promise<Response>,
    url: string,
  ) => Promise<void>,
  overrides: object = {},
) {
  return withSession(async (session) => {
    const environment = readServerEnvironment({ ...variables, REKINDLE_ACTOR_KEY: world.actorKeyFile, ...overrides });
    const server = await startServer(session, environment, { tls: null, behindProxy: false });
    try {
      const call = (role: Role, path: string, body?: unknown, key?: string) =>
        fetch(`${server.url}${path}`, {
          ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
          headers: {
            authorization: `Bearer ${tokenOf(role)}`,
            ...(body !== undefined && { 'content-type': 'application/json' }),
            ...(key !== undefined && { 'idempotency-key': key }),
          },
        });
      await work(call, server.url);
    } finally {
      await server.close();
    }
  }, world.settings());
}

it('starts a recovery once for each key, also over a restart, lets it be approved, and tells how it went', async () => {
  const start = '/v1/recoveries/volume-rebind';
  const id = `/v1/recoveries/${encodeURIComponent(world.workflowId)}`;
  const input = { cluster: world.cluster, ...JSON.parse(world.input), approval: 'required' };
  let first: unknown;

  await served(async (call) => {
    expect((await call('viewer', '/readyz')).status).toBe(200);
    const answers = await Promise.all([1, 2].map(() => call('operator', start, input, 'k-1')));
    expect(answers.map(({ status }) => status)).toEqual([202, 202]);
    const [one, other] = await Promise.all(answers.map((answer) => answer.json()));
    expect(other).toEqual(one);
    first = one;
    expect((await call('operator', start, { ...input, reason: 'other' }, 'k-1')).status).toBe(422);
    expect((await call('operator', start, input, 'k-2')).status).toBe(409);

    const asked = await world.untilAsked();
    const { hash: planHash } = (await (await call('viewer', `${id}/plan`)).json()) as { hash: string };
    expect(planHash).toBe(asked.plan?.hash);
    expect((await call('operator', `${id}/approve`, { planHash })).status).toBe(403);
    const followed = call('viewer', `${id}/events`).then((answer) => answer.text());
    expect((await call('approver', `${id}/approve`, { planHash, comment: 'go' })).status).toBe(200);
    await world.handle.result();
    expect(await followed).toMatch(/event: end\nid: \S+:end\ndata: .*"recovered"/);
  });

  await served(async (call, url) => {
    const repeated = await call('operator', start, input, 'k-1');
    expect([repeated.headers.get('idempotency-replayed'), await repeated.json()]).toEqual(['true', first]);
    const report = await (await call('viewer', `${id}/report`)).json();
    expect(report).toMatchObject({
      ...(first as object),
      requestedBy: 'token:operator',
      requesterProof: 'server',
      decisions: [{ actor: 'token:approver', actorProof: 'server' }],
    });
    // Temporal's list follows a moment later.
    const list = async () =>
      (await (await call('viewer', `/v1/recoveries?cluster=${world.cluster}&limit=200`)).json()) as {
        recoveries: unknown[];
      };
    await expect.poll(async () => (await list()).recoveries).toContainEqual(expect.objectContaining(first as object));
    // The console shows it among its reports, and leads to this one.
    const login = {
      method: 'POST',
      body: new URLSearchParams({ token: tokenOf('viewer') }),
      redirect: 'manual',
    } as const;
    const cookie = (await fetch(`${url}/login`, login)).headers.get('set-cookie')?.split(';')[0] ?? '';
    const page = async (path: string) => (await fetch(`${url}${path}`, { headers: { cookie } })).text();
    const index = await page('/reports');
    expect(index).toMatch(/1 of 1.*Recovered/s);
    expect(index).toMatch(/data-column="Recovery time"><span>\d/);
    expect(await page(/href="([^"]+\/report\?run=[^"]+)"/.exec(index)?.[1] ?? '')).toContain('token:approver');
  });

  const audited = readFileSync(variables.REKINDLE_AUDIT_LOG, 'utf8').trimEnd().split('\n');
  expect(audited.map((line) => JSON.parse(line).status).sort()).toEqual([200, 202, 202, 202, 403, 409, 422]);
});

it('tells an approval that was sent straight to Temporal apart, and takes none where the inventory demands proof', async () => {
  const approveAsBoss = (planHash = '') =>
    world.rekindle('approve', world.workflowId, '--plan', planHash, '--actor', 'boss@example.com');
  await world.start('--approval', 'required');
  const { plan: claimed } = await world.untilAsked();
  expect(await approveAsBoss(claimed?.hash)).toMatchObject({ code: 0 });
  await world.handle.result();
  expect(await world.handle.query(reportQuery)).toMatchObject({
    decisions: [{ actor: 'boss@example.com', actorProof: 'claimed' }],
  });

  world.ladder.requireProof = true;
  await world.start('--approval', 'required');
  const { plan } = await world.untilAsked();
  const refused = await approveAsBoss(plan?.hash);
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('authenticated approver')]);
  await served(async (_call, server) => {
    // Whoever goes through the server needs neither Temporal nor keys nor an inventory.
    const remote = {
      ...{ REKINDLE_SERVER: server, REKINDLE_TOKEN: tokenOf('approver') },
      ...{ REKINDLE_CONFIG: '/nowhere', REKINDLE_CODEC_KEYS: '/nowhere', TEMPORAL_ADDRESS: '127.0.0.1:1' },
    };
    // It exits while the recovery still waits.
    expect(await world.rekindleWith(remote, 'watch', world.workflowId, '--timeout', '1s')).toMatchObject({ code: 5 });
    const approve = await world.rekindleWith(remote, 'approve', world.workflowId, '--plan', plan?.hash ?? '');
    expect(approve).toMatchObject({ code: 0, stdout: 'approved by token:approver\n' });
    const watched = await world.rekindleWith(remote, 'watch', world.workflowId);
    expect([watched.code, watched.stdout]).toEqual([0, expect.stringContaining('recovered')]);
    const again = await world.rekindleWith(
      remote,
      'start',
      'volume-rebind',
      '-c',
      world.cluster,
      '-i',
      world.input,
      '--dry-run',
      '--wait',
    );
    expect([again.code, again.stderr]).toEqual([0, '']);
    const wrong = await world.rekindleWith(
      { ...remote, REKINDLE_TOKEN: tokenOf('viewer') },
      'cancel',
      world.workflowId,
    );
    expect([wrong.code, wrong.stderr]).toEqual([1, expect.stringContaining('role-too-low')]);
  });
});

it('four-eyes approval follows the signed account across logins, renames and static tokens', async () => {
  Object.assign(world.ladder, { fourEyes: true, requireProof: true });
  const tenant = await EntraTenant.start();
  const tokensFile = join(folder, 'named-tokens.json');
  const entries = {
    unlinked: {},
    'of-jo': { account: { issuer: `entra:${tenant.id}`, subject: 'jo-id' } },
    bot: { service: true },
  };
  const tokens = Object.entries(entries).map(([name, entry]) => ({
    name,
    role: 'admin',
    sha256: digest(name),
    ...entry,
  }));
  writeFileSync(tokensFile, JSON.stringify({ tokens }), { mode: 0o600 });
  const roles = ['approver'];
  const jo = await tenant.issue('2.0', { oid: 'jo-id', preferred_username: 'jo@example.com', roles });
  const renamed = await tenant.issue('1.0', { oid: 'jo-id', upn: 'jo.meyer@example.com', roles });
  const kim = await tenant.issue('1.0', { oid: 'kim-id', upn: 'kim@example.com', roles });
  const input = { cluster: world.cluster, ...JSON.parse(world.input), approval: 'required' };
  const scenario = async (_call: unknown, url: string) => {
    const post = async (token: string, path: string, body: object) => {
      const headers = {
        authorization: `Bearer ${token}`,
        'content-type': 'application/json',
        'idempotency-key': randomBytes(8).toString('hex'),
      };
      const answer = await fetch(`${url}/v1/recoveries/${path}`, {
        method: 'POST',
        headers,
        body: JSON.stringify(body),
      });
      return `${answer.status} ${JSON.stringify(await answer.json())}`;
    };
    const approve = async (token: string) =>
      post(token, `${encodeURIComponent(world.workflowId)}/approve`, {
        planHash: (await world.untilAsked()).plan?.hash,
      });
    const requesterAccount = { issuer: 'service', subject: 'bot' };
    expect(await post(jo, 'volume-rebind', { ...input, requesterAccount })).toMatch(/^400 .*requesterAccount/);
    expect(await post(jo, 'volume-rebind', input)).toMatch(/^202 /);
    for (const token of [jo, renamed, 'of-jo']) expect(await approve(token)).toMatch(/^409 .*another person/);
    for (const token of ['unlinked', 'bot']) expect(await approve(token)).toMatch(/^409 .*cannot verify/);
    expect(await approve(kim)).toMatch(/^200 /);
    await world.handle.result();
    expect(await world.handle.query(reportQuery)).toMatchObject({
      requestedBy: 'jo@example.com',
      decisions: [{ actor: 'kim@example.com', actorProof: 'server' }],
    });
    expect(readFileSync(variables.REKINDLE_AUDIT_LOG, 'utf8')).toContain('"subject":"kim-id"');

    expect(await post('bot', 'volume-rebind', input)).toMatch(/^202 /);
    expect(await approve(jo)).toMatch(/^200 /);
    await world.handle.result();
  };
  await served(scenario, { ...tenant.variables, REKINDLE_API_TOKENS: tokensFile }).finally(() => tenant.stop());
});
