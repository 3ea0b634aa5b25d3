import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { PostgresqlServer } from '../../worlds/databases/postgresql-server.ts';
import { readFixture } from '../../worlds/databases/server.ts';

describe.each(['postgresql-oldest', 'postgresql-newest'] as const)('%s', (part) => {
  const server = new PostgresqlServer();
  const isNewest = part === 'postgresql-newest';
  beforeAll(async () => {
    await server.create(part);
    await server.sql('postgres', readFixture('postgresql.sql'));
    if (isNewest) await server.sql('shop', readFixture('postgresql-newest.sql'));
    await server.restart();
  });
  afterAll(() => server.remove());

  it.each(['bounded', 'full'])('passes a %s check after a crash, without a note', async (depth) => {
    const { figures, lines, inRecovery } = await server.check({ depth }, ['', '', '160', 'answer', 'select 42']);
    expect(inRecovery()).toEqual({
      outcome: 'proved',
      detail: expect.stringMatching(/no damage in shop|pages of 1 of/),
    });
    expect(lines.all('sampled').length > 0).toBe(depth === 'bounded');
    expect(figures).toMatchObject({
      'rows shop.sales.orders': 200,
      'rows shop.sales.documents': 2,
      'rows shop.sales.tenants': 3,
      "rows shop.sales.it's; :block \\q $$": 1,
      'rows Kunden = ü.public.Größen': 7,
      'figure answer': 42,
    });
  });

  it('notes in a recovery what a restricted user may not read, unless checks are required', async () => {
    const { outcome, baseline, inRecovery } = await server.check({ PGUSER: 'app' });
    const noted = { outcome: 'proved', notes: [expect.stringMatching(/Kunden.*audit.*tenants/)] };
    expect([inRecovery(), inRecovery(baseline)]).toMatchObject([noted, noted]);
    expect([outcome, inRecovery(null, { isRequired: true }).outcome]).toEqual(['unknown', 'unknown']);
    expect(inRecovery((await server.check()).baseline).outcome).toBe('unknown');
  });

  it('is inconclusive for a user that may read no row', async () => {
    await server.sql('postgres', 'create role guest login');
    expect((await server.check({ PGUSER: 'guest' })).inRecovery().outcome).toBe('unknown');
  });

  it.runIf(isNewest)('notes an expired partition, and fails if most rows went with one', async () => {
    const { baseline } = await server.check();
    await server.sql('shop', 'drop table events_p2025');
    expect((await server.check()).inRecovery(baseline)).toMatchObject({
      outcome: 'proved',
      notes: [expect.stringContaining('events_p2025')],
    });
    await server.sql('shop', 'drop table events_p2026');
    expect((await server.check()).inRecovery(baseline).detail).toMatch(/against .*events has 0 of 300/);
  });

  it.runIf(isNewest)('passes on a standby whose primary has an UNLOGGED table', async () => {
    await server.sql('shop', 'create unlogged table scratch (id int primary key)');
    const standby = new PostgresqlServer();
    onTestFinished(() => standby.remove());
    await standby.create(part, ['pg_basebackup', '-h', server.directory, '-RN', '-c', 'fast']);
    expect((await standby.check()).inRecovery()).toEqual({
      outcome: 'proved',
      detail: expect.stringContaining('standby'),
    });
  });

  it.runIf(isNewest)('waits for a standby whose first connection attempt hangs', { timeout: 240_000 }, async () => {
    const standby = new PostgresqlServer();
    onTestFinished(() => standby.remove());
    await standby.create(part, ['pg_basebackup', '-h', server.directory, '-RN', '-c', 'fast']);
    const path = join(server.directory, `.s.PGSQL.${await server.sql('postgres', 'show port')}`);
    let connections = 0;
    const service = createServer((client) => {
      connections += 1;
      if (connections === 1) client.on('error', () => {}).setTimeout(35_000, () => client.destroy());
      else pipeline(client, connect(path), client, () => {});
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void service.close());
    await once(service, 'listening');
    const user = await server.sql('postgres', 'select current_user');
    const primary = `host=127.0.0.1 port=${service.address().port} user=${user} sslmode=disable connect_timeout=2`;
    await standby.sql('postgres', `alter system set primary_conninfo = '${primary}'`);
    await standby.restart();

    expect((await standby.check()).inRecovery()).toMatchObject({ outcome: 'proved' });
    expect(connections).toBe(2);
  });

  it('fails if rows are lost', async () => {
    const { baseline } = await server.check();
    await server.sql('shop', 'delete from orders where id > 50');
    expect((await server.check()).inRecovery(baseline).outcome).toBe('disproved');
  });
});
