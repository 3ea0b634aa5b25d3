/** What an inventory may say. Where each problem stands in the file is the matter of `inventory.unit.test.ts`. */
import { readFileSync } from 'node:fs';
import { bech32 } from '@scure/base';
import { describe, expect, it } from 'vitest';
import { inventoryJsonSchema } from '../../../config/json-schema.ts';
import { inventorySchema } from '../../../config/schema.ts';

const inPod = { name: 'n', namespace: 'a', selector: 'app=db' };
const toService = { name: 'n', namespace: 'a', service: 'web', port: 80 };
const rule = { name: 'r', match: { alertname: 'A' }, scenario: 'etcd-backup', input: {} };
const eks = { kind: 'eks', context: 'prod', region: 'us-east-1', buckets: { artefacts: 'some-bucket' } };
const host = { name: 'cp-1' };

const inventory = (change: object) => ({ version: 1, clusters: { prod: eks }, ...change });
const cluster = (change: object) => inventory({ clusters: { prod: { ...eks, ...change } } });
const controlled = (hosts: readonly object[], change = {}) =>
  cluster({ kind: 'self-managed', controlPlane: { hosts }, ...change });
const check = (change: object) => cluster({ consistencyChecks: [change] });
const schedule = (change: object) => cluster({ schedules: { 'cluster-backup': change } });
const policy = (change: object) => cluster({ policies: { backups: { default: change } } });
const alerts = (change: object) => inventory({ alerts: { rules: [rule], ...change } });
const contact = (change: object) => inventory({ contacts: [{ name: 'Jo', ...change }] });
const tls = (change: object) => inventory({ temporal: { tls: change } });
const recipient = (prefix: string, bytes: number) =>
  bech32.encode(prefix, bech32.toWords(new Uint8Array(bytes)), false);
const opens = (...recipients: string[]) => cluster({ configBackup: { recipients } });

it('the published JSON Schema is up to date (npm run schema)', () => {
  const file = new URL('../../../config/rekindle.schema.json', import.meta.url);
  expect(readFileSync(file, 'utf8')).toBe(inventoryJsonSchema());
});

describe('an inventory may say', () => {
  it.each<[string, object]>([
    ['hosts without an instance', controlled([host, { name: 'cp-2' }])],
    [
      'a schedule of etcd-backup where the control plane is ours',
      controlled([host], { schedules: { 'etcd-backup': { every: '6h' } } }),
    ],
    ['a schedule by a cron expression, in a time zone', schedule({ cron: '17 2 * * 1-5', timeZone: 'Europe/Berlin' })],
    ['a schedule by a word', schedule({ cron: '@daily' })],
    ['a leap day', schedule({ cron: '0 0 29 2 *' })],
    ['when Velero takes a backup, also by an interval', policy({ schedule: '@every 6h' })],
    ['the same by a cron expression', policy({ schedule: '17 2 * * *' })],
    ['the same in a time zone', policy({ schedule: 'CRON_TZ=America/New_York 0 3 * * *' })],
    ['the same by an interval with several units', policy({ schedule: '@every 1h30m' })],
    ['a schedule with a start and a step', schedule({ cron: '0/15 * * * *' })],
    ['a retention of 30 years', policy({ ttlHours: 30 * 8_760 })],
    ['a contact with an address alone', contact({ email: 'jo@example.com' })],
    ['a contact with a number alone', contact({ phone: '+49 30 1' })],
    ['a contact with a channel alone', contact({ chat: '#on-call' })],
    ['a client certificate with its key', tls({ certFile: 'a', keyFile: 'b' })],
    ['that the system knows who signs for Temporal', tls({})],
    ['a figure by one query', check({ kind: 'mysql', ...inPod, figures: { orders: 'SELECT max(id) FROM orders' } })],
    ['a port by its name', check({ kind: 'http', ...toService, port: 'web' })],
    ['labels of an alert in an input', alerts({ rules: [{ ...rule, input: { cluster: '{{ cluster }}' } }] })],
    ['an Alertmanager', alerts({ alertmanager: { url: 'http://alertmanager:9093/prefix' } })],
    ['recipients of age, of both kinds of key', opens(recipient('age', 32), recipient('age1pq', 1216))],
  ])('%s', (_what, given) => {
    expect(inventorySchema.safeParse(given).error?.issues).toBeUndefined();
  });
});

describe('an inventory is refused with', () => {
  it.each<[string, object, string]>([
    ['no cluster', inventory({ clusters: {} }), 'clusters'],
    ['a mapping for an unknown source', cluster({ standbyFor: { prd: {} } }), 'clusters.prod.standbyFor.prd'],
    ['two hosts of one name', controlled([host, host]), 'clusters.prod.controlPlane.hosts.1.name'],
    [
      'a backup of an etcd that AWS keeps',
      cluster({ schedules: { 'etcd-backup': { every: '6h' } } }),
      'clusters.prod.schedules.etcd-backup',
    ],
    ['two times for one schedule', schedule({ cron: '@daily', every: '1d' }), 'clusters.prod.schedules.cluster-backup'],
    ['a schedule without a time', schedule({}), 'clusters.prod.schedules.cluster-backup'],
    [
      'a time zone for an interval',
      schedule({ every: '1d', timeZone: 'UTC' }),
      'clusters.prod.schedules.cluster-backup',
    ],
    [
      'a time zone that is none',
      schedule({ cron: '@daily', timeZone: 'Europe/Bonn' }),
      'clusters.prod.schedules.cluster-backup.timeZone',
    ],
    ...[
      '0 0 30 2 *',
      '* * * *',
      '0 0 1 1 * *',
      '61 * * * *',
      '@every 6h',
      '@never',
      'TZ=UTC 0 3 * * *',
      'x @daily',
      '@daily x',
    ].map((cron): [string, object, string] => [
      `the time ${cron}`,
      schedule({ cron }),
      'clusters.prod.schedules.cluster-backup.cron',
    ]),
    ...['0 0 30 2 *', '@every 0h', '@every 6', '@every 6hm', 'CRON_TZ=Europe/Bonn 0 3 * * *', 'x@every 6h'].map(
      (time): [string, object, string] => [
        `the time ${time} for Velero`,
        policy({ schedule: time }),
        'clusters.prod.policies.backups.default.schedule',
      ],
    ),
    ['a contact whom nobody can reach', contact({}), 'contacts.0'],
    ['a certificate without its key', tls({ certFile: 'a' }), 'temporal.tls'],
    ['a key without its certificate', tls({ keyFile: 'a' }), 'temporal.tls'],
    ...['select 1; drop table a', 'select 1 -- all', 'select 1 /* all', 'delete from a', 'selection'].map(
      (query): [string, object, string] => [
        `the figure "${query}"`,
        check({ kind: 'mysql', ...inPod, figures: { orders: query } }),
        'clusters.prod.consistencyChecks.0.figures.orders',
      ],
    ),
    [
      'a path of no page',
      check({ kind: 'http', ...toService, path: 'health' }),
      'clusters.prod.consistencyChecks.0.path',
    ],
    ['a rule for every alert', alerts({ rules: [{ ...rule, match: {} }] }), 'alerts.rules.0.match'],
    ['two rules of one name', alerts({ rules: [rule, rule] }), 'alerts.rules.1.name'],
    [
      'a function in a template',
      alerts({ rules: [{ ...rule, input: { a: ['{{ upper a }}'] } }] }),
      'alerts.rules.0.input.a.0',
    ],
    [
      'an Alertmanager that is no page',
      alerts({ alertmanager: { url: 'ftp://a.example.com' } }),
      'alerts.alertmanager.url',
    ],
    ...[
      recipient('age', 32).toUpperCase(),
      recipient('age', 33),
      recipient('age1pq', 32),
      recipient('other', 32),
      'age1',
    ].map((text): [string, object, string] => [
      `the recipient ${text.slice(0, 12)} of ${text.length} characters`,
      opens(text),
      'clusters.prod.configBackup.recipients.0',
    ]),
  ])('%s', (_what, given, path) => {
    const { error } = inventorySchema.safeParse(given);
    expect(error?.issues.map((issue) => issue.path.join('.'))).toEqual([path]);
  });
});
