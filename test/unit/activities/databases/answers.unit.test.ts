import { describe, expect, it } from 'vitest';
import type { CheckAnswer } from '../../../../activities/databases/contract.ts';
import { evaluateMongodb } from '../../../../activities/databases/mongodb.ts';
import { evaluateMysql } from '../../../../activities/databases/mysql.ts';
import { evaluatePostgresql } from '../../../../activities/databases/postgresql.ts';
import { evaluateRedis } from '../../../../activities/databases/redis.ts';
import { evaluateCommand } from '../../../../activities/databases/run-in-pod.ts';
import { ScriptOutput } from '../../../../activities/databases/script-output.ts';

const told = (text: string) => new ScriptOutput(text.trim().replaceAll(/^ +/gm, '').replaceAll(' | ', '\t'));
const of = ({ findings }: CheckAnswer, question: string) => findings.find((one) => one.question === question);
const without = (text: string, line: RegExp) => text.replace(line, '');

const postgresql = `
  ready | 0
  server-status | 0
  server | 15 | 15.18 | no | no | none | on
  failures-before | 2
  databases-status | 0
  listed | shop
  database | shop | 8199527
  tables | shop | 1
  rows | shop.public.orders | 5000 | 303104 | user | pages
  counted | shop
  amcheck | shop | 0
  failures-after | 2
  figure | newest | 5000`;

describe('a PostgreSQL', () => {
  it('is whole where everything was asked and answered', () => {
    const answer = evaluatePostgresql(told(postgresql));
    expect(answer.findings.filter(({ outcome }) => outcome !== 'proved')).toEqual([]);
    expect(answer).toMatchObject({
      server: 'PostgreSQL 15.18',
      figures: { 'rows shop.public.orders': 5000, 'database shop': 8199527, 'figure newest': 5000 },
    });
  });

  it.each([
    ['that streams', 'yes | yes | streaming', 'proved', undefined],
    ['that has lost its primary', 'yes | yes | none', 'unknown', undefined],
    ['that is none, and replays its log', 'yes | no | none', 'disproved', true],
  ])('as a standby %s', (_title, role, outcome, passing) => {
    const answer = evaluatePostgresql(told(postgresql.replace('no | no | none', role)));
    expect(of(answer, 'role')).toMatchObject({ outcome, ...(passing && { passing }) });
  });

  it.each([
    [
      'tables',
      'rows | shop.public.orders | 5000',
      'unread | shop.public.orders | XX001',
      'disproved',
      'shop.public.orders',
    ],
    [
      'tables',
      'rows | shop.public.orders | 5000',
      'unread | shop.public.orders | 57014',
      'unknown',
      'shop.public.orders',
    ],
    ['tables', 'counted | shop', '', 'unknown', 'tables of shop'],
    ['tables', 'listed | shop', '', 'unknown', 'no database'],
    ['tables', 'tables | shop | 1', 'tables | shop | 2', 'unknown', 'tables of shop'],
    ['tables', 'listed | shop', 'listed | shop\nlisted | closed', 'unknown', 'tables of closed'],
    ['contents', '| user |', '| extension |', 'unknown', 'empty'],
    ['checksums', 'failures-after | 2', 'failures-after | 3', 'disproved', '1 page failed'],
    ['checksums', 'failures-after | 2', '', 'unknown', 'not reported'],
    ['amcheck', 'shop | 0', 'shop | 2\ndamaged | btree index "shop.public.orders_pkey":', 'disproved', 'orders_pkey'],
    ['amcheck', 'shop | 0', 'shop | 1', 'unknown', 'code 1'],
    ['amcheck', 'shop | 0', 'shop | absent', 'not-available', 'not installed'],
    ['invalid-indexes', 'counted | shop', 'counted | shop\ninvalid-index | shop.orders_new', 'unknown', 'orders_new'],
    ['collations', 'counted | shop', 'counted | shop\ncollation | shop', 'disproved', 'collation version'],
    ['collations', 'counted | shop', 'counted | shop\nsort-started | shop', 'disproved', 'could not be checked'],
    [
      'collations',
      'counted | shop',
      'counted | shop\nsort-started | shop\nsort-total | 2\nsorted',
      'disproved',
      'shop',
    ],
    [
      'collations',
      'counted | shop',
      'counted | shop\ncollation | shop.a | unsupported | shop | btree',
      'proved',
      'version',
    ],
    [
      'collations',
      'counted | shop',
      'counted | shop\ncollation | shop.a | unsupported | shop | gin',
      'disproved',
      'shop.a',
    ],
    ['collations', 'counted | shop', 'counted | shop\ncollations-unread | shop', 'unknown', 'shop'],
    ['figures', 'newest | 5000', 'newest | ', 'unknown', 'newest'],
  ])('%s: %s -> %s is %s', (question, line, instead, outcome, detail) => {
    const answer = evaluatePostgresql(told(postgresql.replace(line, instead)));
    expect(of(answer, question)).toMatchObject({ outcome, detail: expect.stringContaining(detail) });
  });

  it('that starts up is waited for', () => {
    const [only] = evaluatePostgresql(told('ready | 1')).findings;
    expect(only).toMatchObject({ outcome: 'disproved', passing: true, decides: true });
  });
});

const mysql = `
  server-status | 0
  server | 10.11.19-MariaDB | 0
  replication-status | 0
  tables-status | 0
  table | shop.orders | InnoDB
  user-tables-status | 0
  check | 0 | 3 | 3 | shop.visits
  database | shop | 67605
  rows | shop.orders | 5000`;

describe('a MariaDB or MySQL', () => {
  it('is whole where the last row of every table says OK', () => {
    const answer = evaluateMysql(told(mysql));
    expect(answer.findings.filter(({ outcome }) => outcome !== 'proved')).toEqual([]);
    expect(answer).toMatchObject({ server: 'MariaDB 10.11.19', figures: { 'rows shop.orders': 5000 } });
  });

  const damaged = `check | 0 | 3 | 2 | shop.visits
    answer | shop.orders | check | Warning | InnoDB: Index customer is marked as corrupted
    answer | shop.orders | check | error | Corrupt`;
  const memory = `check | 0 | 3 | 2 | shop.visits
    answer | shop.cache | check | note | The storage engine for the table doesn't support check`;
  it.each([
    ['a damaged table', damaged, 'disproved', 'shop.orders: InnoDB: Index customer'],
    ['a table without an answer', 'check | 0 | 3 | 2 | shop.visits', 'unknown', '1 of 3 tables'],
    ['an engine without a check', memory, 'proved', 'shop.cache'],
    ['a server that went away', 'check | 1 | 2 | 1 | shop.orders', 'disproved', 'while checking shop.orders'],
    ['too little time', 'check | 124 | 2 | 1 | shop.orders', 'unknown', 'timed out'],
    ['no table', 'check | 0 | 0 | 0 | ', 'unknown', 'no table was checked'],
    ['no answer at all', '', 'unknown', 'no table was checked'],
  ])('with %s', (_title, instead, outcome, detail) => {
    const answer = evaluateMysql(told(mysql.replace('check | 0 | 3 | 3 | shop.visits', instead)));
    expect(of(answer, 'tables')).toMatchObject({ outcome, detail: expect.stringContaining(detail) });
  });

  it('that runs to be copied from, or whose replication stands still, is not well', () => {
    const answer = evaluateMysql(
      told(`${mysql.replace('MariaDB | 0', 'MariaDB | 4')}\nreplication | Slave_IO_Running No`),
    );
    expect([of(answer, 'forced-recovery')?.outcome, of(answer, 'replication')?.outcome]).toEqual([
      'disproved',
      'disproved',
    ]);
  });
});

const redis = `
  redis_version | 7.0.15
  loading | 0
  rdb_last_bgsave_status | ok
  aof_enabled | 1
  aof_last_write_status | ok
  role | master
  connected_slaves | 1
  db0 | keys=12,expires=0,avg_ttl=0`;

describe('a Redis or Valkey', () => {
  it('is whole with keys, loaded and saved', () => {
    const answer = evaluateRedis(told(redis));
    expect(answer.findings.filter(({ outcome }) => outcome !== 'proved')).toEqual([]);
    expect(answer.figures).toEqual({ 'keys db0': 12, 'persistent-keys db0': 12 });
  });

  it.each([
    ['loaded', /loading \| 0/, 'loading | 1', 'disproved'],
    ['persistence', /write_status \| ok/, 'write_status | err', 'disproved'],
    ['role', /role \| master/, 'role | slave\nmaster_link_status | down', 'disproved'],
    ['keys', /db0.*/, '', 'unknown'],
  ])('%s: %s -> %s is %s', (question, line, instead, outcome) => {
    expect(of(evaluateRedis(told(redis.replace(line, instead))), question)?.outcome).toBe(outcome);
  });
});

describe('a MongoDB', () => {
  const mongodb = 'server | 7.0 | wiredTiger\nrole | primary\nrows | shop.orders | 3\nread | all\nshell-status | 0';
  it('is asked how many documents there are, never to validate', () => {
    const answer = evaluateMongodb(told(mongodb));
    expect(answer.findings.map(({ outcome }) => outcome)).toEqual(['proved', 'proved', 'proved']);
    expect(of(answer, 'collections')?.detail).toContain('validate was not run');
  });

  it.each([/read \| all/, /rows.*/])('is unknown without %s', (line) => {
    expect(of(evaluateMongodb(told(without(mongodb, line))), 'collections')?.outcome).toBe('unknown');
  });
});

it.each([
  [evaluatePostgresql, 'missing | psql'],
  [evaluatePostgresql, 'ready | 0\nserver-status | 2'],
  [evaluatePostgresql, ''],
  [evaluateMysql, 'missing | mariadb or mysql'],
  [evaluateMysql, 'server-status | 1'],
  [evaluateRedis, 'login-failed | wrong password'],
  [evaluateMongodb, 'login-failed | authentication failed'],
  [evaluateRedis, ''],
  [evaluateMongodb, 'shell-status | 1'],
])('silence is unknown: %o %j', (judge, text) => {
  const { findings, figures } = judge(told(text));
  expect([findings.map(({ outcome, decides }) => [outcome, decides]), figures]).toEqual([[['unknown', true]], {}]);
});

it.each([
  [0, 'orders=12\nsecret output', 'proved', { 'figure orders': 12 }],
  [3, '', 'disproved', {}],
  [127, '', 'unknown', {}],
])('a command that ends with %i', (exitCode, text, outcome, figures) => {
  const answer = evaluateCommand({ kind: 'done', exitCode, text });
  expect(answer).toMatchObject({ findings: [{ outcome }], figures });
  expect(JSON.stringify(answer)).not.toContain('secret');
});
