import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { msToTs, tsToMs } from '@temporalio/common/lib/time.js';
import { afterAll, beforeAll, expect, inject, it, onTestFinished } from 'vitest';
import { listDesiredSchedules } from '../../client/schedules/desired-schedules.ts';
import { findAffectedStarts } from '../../config/daylight-saving.ts';
import { parseInventory } from '../../config/load.ts';
import { runRekindle } from '../sandbox/cli/run-rekindle.ts';

const from = Date.UTC(2027, 0, 1);
let connection: Connection;
let client: Client;

beforeAll(async () => {
  connection = await Connection.connect({ address: inject('temporalAddress') });
  client = new Client({ connection });
});
afterAll(() => connection.close());

function createInventory(schedule: object, cluster = 'prod'): string {
  const schedules = { 'config-backup': schedule };
  const described = { kind: 'eks', context: 'c', region: 'us-east-1', buckets: { artefacts: 'abc' }, schedules };
  const shared = { version: 1, temporal: { taskQueue: 'nobody' }, approval: { default: 'automatic' } };
  return JSON.stringify({ ...shared, clusters: { [cluster]: described } });
}

/** The local times at which Temporal would start the schedule in 2027. */
async function listLocalStarts(schedule: object, timeZone: string): Promise<string[]> {
  const [wanted] = listDesiredSchedules(parseInventory(createInventory({ ...schedule, timeZone }), 'rekindle.yaml'));
  const handle = await client.schedule.create({
    scheduleId: `dst-${randomUUID()}`,
    spec: wanted?.options.spec ?? {},
    action: { type: 'startWorkflow', workflowType: 'none', taskQueue: 'nobody' },
    state: { paused: true },
  });
  onTestFinished(() => handle.delete());
  const { startTime } = await connection.workflowService.listScheduleMatchingTimes({
    namespace: 'default',
    scheduleId: handle.scheduleId,
    startTime: msToTs(from - 3 * 86_400_000),
    endTime: msToTs(from + 368 * 86_400_000),
  });
  const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  return startTime.map((time) => format.format(tsToMs(time))).filter((time) => time.startsWith('2027'));
}

it.each<[string, string, string[], object?]>([
  ['17 2 * * *', 'Europe/Berlin', ['skipped']],
  ['17 4 * * *', 'Europe/Berlin', []],
  ['0 3 * * *', 'Europe/Berlin', []],
  ['0 2 * * 0', 'Europe/Berlin', ['skipped']],
  ['17 2 * * 1-5', 'Europe/Berlin', []],
  ['17 2 1 * 0', 'Europe/Berlin', []],
  ['17 2 * * *', 'Europe/Berlin', [], { blackouts: [{ from: '12-15', to: '04-01' }] }],
  ['0 */2 * * 0', 'Europe/Berlin', ['skipped']],
  ['30 1 * * *', 'Europe/London', ['skipped']],
  ['30 1 * * *', 'America/New_York', ['repeated']],
  ['0 2 * * *', 'America/Los_Angeles', ['skipped']],
  ['@daily', 'America/Santiago', ['skipped']],
  ['30 23 * * *', 'America/Santiago', ['repeated']],
  ['30 2 * * *', 'Australia/Sydney', ['skipped']],
  ['17 2 * * *', 'Asia/Tokyo', []],
])('predicts what Temporal does with %s in %s', async (cron, timeZone, effects, more = {}) => {
  const { clusters } = parseInventory(createInventory({ cron, timeZone, ...more }), 'rekindle.yaml');
  const schedule = clusters.prod?.schedules['config-backup'];
  if (schedule === undefined) throw new Error('the inventory has no schedule');
  const [local, steady] = [
    await listLocalStarts({ cron, ...more }, timeZone),
    await listLocalStarts({ cron, ...more }, 'UTC'),
  ];
  const actual = steady.flatMap((localTime) => {
    const count = local.filter((time) => time === localTime).length;
    return count === 1 ? [] : [{ effect: count === 0 ? 'skipped' : 'repeated', localTime }];
  });
  expect(actual.map(({ effect }) => effect)).toEqual(effects);
  expect(findAffectedStarts(schedule, from)).toEqual(actual);
});

it.each(['@hourly', '*/15 * * * *', '5 0-23 * * *'])('does not warn about %s, which keeps its interval', (cron) => {
  const { clusters } = parseInventory(createInventory({ cron, timeZone: 'America/New_York' }), 'rekindle.yaml');
  expect(Object.values(clusters.prod?.schedules ?? {}).map((one) => findAffectedStarts(one, from))).toEqual([[]]);
});

it('config check, schedules apply and schedules list warn and succeed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-dst-'));
  const cluster = `dst-${randomUUID()}`;
  const id = `config-backup/${cluster}`;
  const env = {
    REKINDLE_CONFIG: join(folder, 'rekindle.yaml'),
    REKINDLE_CODEC_KEYS: join(folder, 'keys.json'),
    TEMPORAL_ADDRESS: inject('temporalAddress'),
    TEMPORAL_NAMESPACE: 'default',
  };
  const keys = [{ id: 'k1', key: randomBytes(32).toString('base64') }];
  writeFileSync(env.REKINDLE_CODEC_KEYS, JSON.stringify({ keys }), { mode: 0o600 });
  writeFileSync(env.REKINDLE_CONFIG, createInventory({ cron: '17 2 * * *', timeZone: 'Europe/Berlin' }, cluster));
  onTestFinished(async () => {
    rmSync(folder, { recursive: true });
    await client.schedule.getHandle(id).delete();
  });
  for (const command of ['config check', 'schedules apply', 'schedules list']) {
    expect(await runRekindle(env, ...command.split(' '))).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(`schedule ${id}: Temporal skips the run at .* 02:17 .*daylight saving`),
    });
  }
});
