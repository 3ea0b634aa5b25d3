/** How far the data of a stopped member goes, by its own log: of several members the one with the highest commit has everything. */
import { readdir, readlink } from 'node:fs/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { opensAsDatabase, readKeys } from '../../../../../../activities/etcd/agent/data/bolt-keys.ts';
import { readLogOwner, readRaftLog } from '../../../../../../activities/etcd/agent/data/raft-log.ts';
import { readSurvivingData } from '../../../../../../activities/etcd/agent/data/survivor.ts';
import { etcdFile } from '../../../../../worlds/etcd/etcd-file.ts';
import { etcdManifest, type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
beforeEach(() => {
  here = hostFolder();
});
afterEach(() => here.remove());

function varint(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) | 128, ...varint(Math.floor(value / 128))];
}
const number = (field: number, value: number) => [field << 3, ...varint(value)];
const bytes = (field: number, content: readonly number[]) => [(field << 3) | 2, ...varint(content.length), ...content];

/** A record as etcd frames it: its length, and above it the padding to eight bytes. */
function frame(type: number, data: readonly number[]): Buffer {
  const record = [...number(1, type), ...number(2, 77_777), ...bytes(3, data)];
  const padding = (8 - (record.length % 8)) % 8;
  const head = Buffer.alloc(8);
  head.writeBigUInt64LE(BigInt(record.length) | (padding === 0 ? 0n : BigInt(128 + padding) << 56n));
  return Buffer.concat([head, Buffer.from(record), Buffer.alloc(padding)]);
}
const metadata = (member: number, cluster: number) => frame(1, [...number(1, member), ...number(2, cluster)]);
const entry = (term: number, index: number, size = 3) =>
  frame(2, [...number(1, 0), ...number(2, term), ...number(3, index), ...bytes(4, Array(size).fill(9))]);
const state = (term: number, commit: number) => frame(3, [...number(1, term), ...number(2, 1), ...number(3, commit)]);
const checksum = frame(4, []);

/** Segments are allocated ahead. */
const segment = (index: number, ...frames: readonly Buffer[]) =>
  here.write(`wal/${String(index).padStart(4, '0')}.wal`, Buffer.concat([...frames, Buffer.alloc(4_096)]));
const read = () => readRaftLog(here.at('wal'));

describe('the log of a member', () => {
  it('goes as far as its last entry and its highest commit, over all segments', async () => {
    segment(0, checksum, metadata(7, 9), entry(2, 1), state(2, 1), entry(2, 300, 5_000), state(2, 290));
    segment(1, checksum, metadata(7, 9), state(3, 280), entry(3, 301));
    expect(await read()).toEqual({ term: 3, lastIndex: 301, commitIndex: 290 });
  });

  it('ends where a later entry took the place of others', async () => {
    segment(0, entry(2, 10), entry(2, 11), entry(4, 10), checksum, metadata(7, 9));
    expect(await read()).toEqual({ term: 4, lastIndex: 10, commitIndex: 0 });
  });

  it.runIf(process.platform === 'linux')('is closed after each reading, as the database is', async () => {
    segment(0, metadata(7, 9));
    here.write('db', etcdFile([]));
    await Promise.all([
      read(),
      readLogOwner(here.at('wal')),
      opensAsDatabase(here.at('db')),
      readKeys(here.at('db'), '/'),
    ]);
    const open = await Promise.all(
      (await readdir('/proc/self/fd')).map((one) => readlink(`/proc/self/fd/${one}`).catch(() => '')),
    );
    expect(open.filter((path) => path.startsWith(here.at()))).toEqual([]);
  });

  it('is none without segments, or where nothing is written in them', async () => {
    expect(await read()).toBeNull();
    here.write('wal/0.tmp', entry(1, 1));
    expect(await read()).toBeNull();
    segment(0);
    expect(await read()).toBeNull();
  });

  it('says whose it is in its newest segment', async () => {
    segment(0, checksum, metadata(7, 9));
    segment(1, checksum, metadata(128, 70_000), entry(1, 1));
    expect(await readLogOwner(here.at('wal'))).toEqual({ memberId: '128', clusterId: '70000' });
  });

  it.each<[string, readonly Buffer[]]>([
    ['begins with other records', [checksum, entry(1, 1), entry(1, 2), metadata(7, 9)]],
    ['names one id alone', [frame(1, number(1, 7))]],
    ['names other fields', [frame(1, [...number(3, 7), ...number(4, 9)])]],
    ['has an id without end', [frame(1, [8, ...Array(11).fill(255), 1, ...number(2, 9)])]],
    ['is empty', []],
  ])('says nothing of whose it is where it %s', async (_how, frames) => {
    segment(0, ...frames);
    expect(await readLogOwner(here.at('wal'))).toBeNull();
  });

  it('is nobody’s where there is none', async () => {
    expect(await readLogOwner(here.at('wal'))).toBeNull();
  });
});

describe('the data of a stopped member can be used', () => {
  const db = etcdFile([{ key: '/registry/a', revision: 5 }]);
  const log = Buffer.concat([entry(2, 8), state(2, 7), Buffer.alloc(64)]);
  beforeEach(() => {
    here.write('parked/etcd.yaml', etcdManifest(here));
    here.write('etcd/member/snap/db', db);
    here.write('etcd/member/wal/0.wal', log);
  });

  it('with its log and a database that opens, and is told with the member’s name', async () => {
    const found = { term: 2, lastIndex: 8, commitIndex: 7, member: 'prod-1' };
    expect(await readSurvivingData(here.host)).toEqual(found);
    const elsewhere = {
      flags: { 'wal-dir': '/log/wal' },
      hostPaths: { log: here.at('disk') },
      mountPaths: { log: '/log' },
    };
    here.write('parked/etcd.yaml', etcdManifest(here, elsewhere));
    expect(await readSurvivingData(here.host)).toBeNull();
    here.write('disk/wal/0.wal', Buffer.concat([entry(2, 9), Buffer.alloc(64)]));
    expect(await readSurvivingData(here.host)).toMatchObject({ lastIndex: 9 });
  });

  it.each([
    ['database is damaged', 'etcd/member/snap/db', Buffer.alloc(20_000, 7)],
    ['database ends early', 'etcd/member/snap/db', db.subarray(0, 8_192)],
    ['log is empty', 'etcd/member/wal/0.wal', Buffer.alloc(64)],
  ])('not where its %s', async (_what, file, content) => {
    here.write(file, content);
    expect(await readSurvivingData(here.host)).toBeNull();
  });
});
