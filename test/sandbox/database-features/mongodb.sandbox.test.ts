import { dirname } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { DatabaseServer, freePort, password, readFixture } from '../../worlds/databases/server.ts';

// Each has the shell of its official image.
describe.each([
  ['mongodb-oldest', 'mongo'],
  ['mongodb-newest', 'mongosh'],
] as const)('%s with %s', (part, shell) => {
  const server = new DatabaseServer('mongodb');
  const evaluate = (code: string) =>
    server.run(shell, ['--quiet', '--norc', '--port', server.env.MONGODB_PORT_NUMBER, '--eval', code, 'admin']);
  const asRoot = (code: string) => evaluate(`db.auth('root', '${password}');\n${code}`);

  beforeAll(async () => {
    await server.install(part);
    if (shell === 'mongosh')
      server.env.PATH += `:${dirname((await ensurePart('mongosh')).path)}:${dirname(process.execPath)}`;
    server.env.MONGOSH_FORCE_DISABLE_TELEMETRY_FOR_TESTING = '1';
    const port = String(await freePort());
    server.env = { ...server.env, MONGODB_PORT_NUMBER: port, MONGODB_ROOT_PASSWORD: password };
    const args = ['--auth', '--dbpath', server.directory, '--bind_ip', '127.0.0.1', '--port', port, '--nounixsocket'];
    await server.start('mongod', args, () =>
      evaluate(`db.createUser({ user: 'root', pwd: '${password}', roles: ['root'] })`),
    );
    await asRoot(readFixture('mongodb.js'));
  });
  afterAll(() => server.remove());

  it('passes without a note, and counts documents instead of views or buckets', async () => {
    const { figures, inRecovery } = await server.check({ depth: 'bounded' });
    expect(inRecovery()).toEqual({ outcome: 'proved', detail: expect.any(String) });
    expect(figures).toMatchObject({ 'rows shop.orders': 200, 'rows kunden.größe 1': 7 });
    expect(figures['rows shop.readings']).toBe(shell === 'mongosh' ? 300 : undefined);
    expect(Object.keys(figures).join()).not.toMatch(/recent|views|buckets|profile/);
    const earlier = { ...figures, 'rows shop.system.views': 2, 'rows shop.system.buckets.readings': 1 };
    const baseline = {
      recordedAt: '2026-01-01T00:00:00Z',
      checks: [{ namespace: 'shop', name: 'db', figures: earlier }],
    };
    expect(inRecovery(baseline).outcome).toBe('proved');
  });

  it('notes in a recovery what a restricted user may not read, and reads it with the advised role', async () => {
    const check = () => server.check({ depth: '', MONGODB_ROOT_USER: 'clerk' });
    const { next, inRecovery } = await check();
    expect(inRecovery()).toEqual({
      outcome: 'proved',
      detail: expect.stringContaining('200 documents'),
      notes: [expect.stringContaining('shop.log')],
    });
    expect(next).toContain('readAnyDatabase');
    await asRoot("db.grantRolesToUser('clerk', ['readAnyDatabase'])");
    expect((await check()).outcome).toBe('proved');
  });

  it("misses lost documents with the application's user, and not those with a TTL", async () => {
    const check = () => server.check({ depth: '', MONGODB_ROOT_USER: 'app' });
    const { outcome, baseline } = await check();
    expect(outcome).toBe('proved');
    await asRoot("for (const name of ['visits', 'orders']) db.getSiblingDB('shop')[name].deleteMany({})");
    expect((await check()).inRecovery(baseline)).toMatchObject({
      outcome: 'disproved',
      detail: expect.stringMatching(/: shop.orders has 0 of 200 rows$/),
    });
  });

  it('reports a missing password as a failed login', async () => {
    expect((await server.check({ depth: '', MONGODB_ROOT_PASSWORD: '' })).detail).toContain('login failed');
  });
});
