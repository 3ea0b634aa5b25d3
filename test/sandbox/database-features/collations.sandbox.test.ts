/** PostgreSQL after an image update: the data was created with ICU 75, and the server runs with ICU 78. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { PostgresqlServer } from '../../worlds/databases/postgresql-server.ts';

const server = new PostgresqlServer();
const check = (database: string) => server.check({}, [database, '', '160']);
const names = `create table names (id int, name varchar(40));
  insert into names select n, nullif(initcap(md5((n % 900)::text)), initcap(md5('1'))) from generate_series(1, 2000) n;`;
// Unicode 16 added this digit. ICU 75 does not know it, and sorts it after every letter.
const newDigit = `insert into names values (0, U&'\\+010D40');`;
const databases = {
  unused: `${names} create index on names (name collate "C"); create index on names (name varchar_pattern_ops);`,
  sorted: `${names} create index on names (name desc nulls last, id); create index on names (lower(name)) where id > 5;
    create index on names (name collate "de-x-icu"); create index on names using hash (name);
    create extension citext; create table users (name citext primary key); insert into users values ('a'), ('B'), ('c');`,
  unsorted: `${names} ${newDigit} create index plain on names (name); create index second on names ((id * 0), name desc);
    create index pinned on names (name collate unicode);`,
  custom: `${names} create function fold(text) returns text immutable language plpgsql as 'begin return lower($1); end';
    create index folded on names (fold(name)); create table ranges (name text) partition by range (name);`,
};
let beforeUpdate: Awaited<ReturnType<typeof check>>;

beforeAll(async () => {
  await server.create('postgresql-icu75', [
    'initdb',
    '-N',
    '-E',
    'UTF8',
    '--locale=C',
    '--locale-provider=icu',
    '--icu-locale=en',
  ]);
  for (const [name, statements] of Object.entries(databases)) {
    await server.sql('postgres', `create database ${name}`);
    await server.sql(name, statements);
  }
  beforeUpdate = await check('custom');
  await server.install('postgresql-icu78');
  await server.restart();
});
afterAll(() => server.remove());

it('ignores unused collations and an unrefreshed template', async () => {
  expect(await check('unused')).toMatchObject({
    outcome: 'proved',
    notes: [expect.stringContaining('unused.default')],
  });
  await server.sql('unused', 'alter database unused refresh collation version');
  expect((await check('unused')).inRecovery()).toEqual({ outcome: 'proved', detail: expect.any(String) });
});

it('notes a new version under which every index is still in order', async () => {
  const notes = [expect.stringMatching(/de-x-icu.*4 indexes.*REINDEX/)];
  expect((await check('sorted')).inRecovery()).toEqual({ outcome: 'proved', detail: expect.any(String), notes });
});

it('fails on indexes that are out of order, until its advice is followed', async () => {
  const { outcome, detail, baseline } = await check('unsorted');
  expect([outcome, baseline]).toEqual(['disproved', null]);
  for (const index of ['plain', 'second', 'pinned']) expect(detail).toMatch(new RegExp(`out of order.*${index}`));
  await server.sql(
    'unsorted',
    'reindex database; alter database unsorted refresh collation version; alter collation unicode refresh version',
  );
  expect((await check('unsorted')).inRecovery()).toEqual({ outcome: 'proved', detail: expect.any(String) });
});

it('fails on an order that it cannot check, unless the version had changed before the loss', async () => {
  const { outcome, baseline, inRecovery } = await check('custom');
  expect([outcome, inRecovery().outcome, inRecovery(beforeUpdate.baseline).outcome]).toEqual(
    Array(3).fill('disproved'),
  );
  expect(inRecovery(baseline)).toMatchObject({ outcome: 'proved', notes: [expect.stringMatching(/ranges.*folded/)] });
});
