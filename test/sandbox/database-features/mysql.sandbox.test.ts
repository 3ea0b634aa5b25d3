import { truncateSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mariadb } from '../../../sandbox/controllers/servers/sql.ts';
import { DatabaseServer, password, readFixture } from '../../worlds/databases/server.ts';

// Debian has one series of MariaDB, and conda-forge has none.
describe.each(['mysql-oldest', 'mysql-newest', 'mariadb'] as const)('%s', (part) => {
  const server = new DatabaseServer('mysql');
  const client = part === 'mariadb' ? 'mariadb' : 'mysql';
  const sql = (text: string) => server.run(client, ['--user=root'], text);
  const getPath = (name: string) => join(server.directory, name);
  const listOptions = () => [
    '--no-defaults',
    `--user=${userInfo().username}`,
    `--basedir=${server.prefix}`,
    `--datadir=${getPath('data')}`,
    '--innodb-use-native-aio=OFF',
  ];
  const start = (...options: readonly string[]) =>
    server.start(
      `${client}d`,
      [...listOptions(), '--skip-networking', '--loose-mysqlx=OFF', '--server-id=2', ...options],
      () => sql('select 1'),
    );
  const checkAs = (MYSQL_USER: string) =>
    server.check({ MYSQL_RANDOM_ROOT_PASSWORD: 'yes', MYSQL_USER, MYSQL_PASSWORD: password });

  beforeAll(async () => {
    await server.install(part);
    server.env.MYSQL_UNIX_PORT = getPath('mysqld.sock');
    const [program, ...args] =
      part === 'mariadb'
        ? mariadb.install(server.prefix, getPath('data'))
        : ['mysqld', ...listOptions(), '--initialize-insecure'];
    await server.run(program, args);
    await start();
    await sql(`${readFixture('mysql.sql')} flush tables; insert into legacy values (2, 'b');`);
    await server.crash();
    await start('--sql-mode=ANSI,NO_BACKSLASH_ESCAPES');
    await sql('set global sql_select_limit = 2');
  });
  afterAll(() => server.remove());

  it.each(['bounded', 'full'])('passes a %s check after a crash, without a note', async (depth) => {
    const { figures, inRecovery } = await server.check({ depth });
    expect(inRecovery()).toEqual({ outcome: 'proved', detail: expect.any(String) });
    expect(figures).toMatchObject({
      'rows shop.orders': 3,
      'rows shop.events': 2,
      'rows shop.merged': 2,
      "rows 顧客.it's `größe": 1,
    });
  });

  it("passes with the application's user, who may not see the replica status", async () => {
    expect(await checkAs('app')).toMatchObject({ outcome: 'proved', notes: [expect.stringContaining('replication')] });
  });

  it('notes in a recovery what a restricted user may not read, and reads it with the advised options file', async () => {
    const { outcome, next, inRecovery } = await checkAs('clerk');
    expect(inRecovery()).toEqual({
      outcome: 'proved',
      detail: expect.stringContaining('3 rows in 1 table'),
      notes: expect.arrayContaining([expect.stringContaining('shop.events'), expect.stringContaining('shop.legacy')]),
    });
    expect([outcome, next]).toEqual(['unknown', expect.stringContaining('defaultsFile')]);
    writeFileSync(getPath('check.cnf'), '[client]\nuser=root\n');
    expect((await server.check({}, ['', getPath('check.cnf'), '160'])).outcome).toBe('proved');
  });

  it('notes stopped replication only if it had stopped before the loss', async () => {
    const healthy = await server.check();
    await sql(
      `change ${part === 'mysql-newest' ? 'replication source to source_host' : 'master to master_host'} = '127.0.0.1'`,
    );
    const { outcome, baseline, inRecovery } = await server.check();
    expect([outcome, inRecovery(healthy.baseline).outcome]).toEqual(['disproved', 'disproved']);
    expect(inRecovery(baseline)).toMatchObject({ outcome: 'proved', notes: [expect.stringContaining('Running No')] });
  });

  it('fails on a damaged table', async () => {
    await sql('flush tables');
    truncateSync(getPath('data/shop/legacy.MYD'), 5);
    expect(await checkAs('app')).toMatchObject({
      outcome: 'disproved',
      detail: expect.stringContaining('shop.legacy'),
      baseline: null,
    });
  });
});
