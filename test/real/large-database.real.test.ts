import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { frontAdmin } from '../../sandbox/aws/parts.ts';
import { createHistory } from '../worlds/large-database.ts';
import { openNoticeInbox } from '../worlds/notice-inbox.ts';
import { throttlePod } from './lab/cgroups.ts';
import { Database } from './lab/database.ts';
import { lab } from './lab/layout.ts';
import { configureRekindle, describeInventory, recover, rekindle, startWorker, stopWorker } from './lab/rekindle.ts';
import { expectRecovered } from './lab/reports.ts';
import { run } from './lab/run.ts';
import { createSnapshot, deleteVolume } from './lab/volumes.ts';

const database = new Database('large');
const front = frontAdmin(lab);
const inbox = await openNoticeInbox(lab.path('signing'));
const coldBytesPerSecond = 5 * 1024 ** 2;
const shell = (script: string) => database.kubectl('exec', database.pod, '--', 'sh', '-c', `cd "$PGDATA" && ${script}`);

beforeAll(async () => {
  await stopWorker();
  await configureRekindle({ ...describeInventory(), notifications: inbox.notifications }, ['volume-rebind']);
  await Promise.all([database.create('ext4', '8Gi'), startWorker()]);
});

afterAll(async () => {
  await front.setTiming({ dataSpeed: 0 });
  await stopWorker();
  await Promise.all([configureRekindle(), database.delete()]);
});

async function throttle(bytesPerSecond: number): Promise<number> {
  const image = lab.path('volumes', await database.getVolumeId(), 'disk.img');
  const loop = await run(['losetup', '--noheadings', '--output=NAME', '--associated', image]);
  const device = readFileSync(`/sys/block/${basename(loop)}/dev`, 'utf8').trim();
  return throttlePod(await database.get(`pod/${database.pod}`, '.metadata.uid'), device, bytesPerSecond);
}

test('5 GiB on a throttled device are recovered, and the later scan finds a damaged page and notifies', async () => {
  for (const statement of [createHistory(655_360), 'vacuum freeze history', 'checkpoint'])
    await database.sql(statement);
  const file = await database.sql("select pg_relation_filepath('history')");
  await shell(`printf %64s garbage | dd of=${file}.4 bs=8192 seek=1000 conv=notrunc,fsync`);
  const [contents, lost] = [await database.getContents(), await database.getVolumeId()];
  await createSnapshot(lost);
  await deleteVolume(lost);
  await front.setTiming({ dataSpeed: 0.1 });

  const recovery = recover('volume-rebind', { namespace: database.namespace, pvc: database.pvc });
  // It fails until the new pod has its device.
  while ((await Promise.race([recovery, sleep(200)])) === undefined) await throttle(coldBytesPerSecond).catch(() => {});
  const report = await recovery;
  expectRecovered(report);
  expect(report.result.notes).toEqual([expect.stringMatching(/sampled \d, of 51\d\d MiB.*A full scan follows/)]);
  const began = Date.now();
  await shell(`dd if=${file}.1 of=/dev/null bs=1M count=25 iflag=direct`);
  expect(Date.now() - began, 'the device is not throttled').toBeGreaterThan(4_000);
  expect(await database.getContents()).toBe(contents);
  expect(inbox.bodies).toEqual([]);

  await throttle(0);
  await front.finishInitialization(await database.getVolumeId());
  const [, scanId] = /rekindle show (\S+)`/.exec(report.result.notes[0]);
  expect(await rekindle(['watch', scanId, '--timeout=8m', '-o', 'json'], { exitCodes: [3] })).toContain(
    'history cannot be read',
  );
  await expect.poll(() => inbox.bodies).toEqual([expect.stringContaining('history cannot be read')]);
});
