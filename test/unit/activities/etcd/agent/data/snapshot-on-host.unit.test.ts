/** A snapshot on its way from the bucket into a data folder: what the tools are asked, and what a failure leaves behind. */

import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { S3Region } from '../../../../../../activities/aws/s3/port.ts';
import { dropPreparedData, prepareData } from '../../../../../../activities/etcd/agent/data/restore-data.ts';
import { readRewind } from '../../../../../../activities/etcd/agent/data/rewind.ts';
import {
  checkSnapshot,
  clearScratch,
  downloadSnapshot,
  findKeptSnapshot,
  readSnapshotStatus,
  testRestore,
} from '../../../../../../activities/etcd/agent/data/snapshot-files.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { etcdFile } from '../../../../../worlds/etcd/etcd-file.ts';
import { etcdManifest, type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';
import { record } from '../../../../workflows/scenarios/etcd-restore/members-world.ts';

const { signal } = new AbortController();
const bytes = Buffer.concat([etcdFile([{ key: '/registry/pods/a/b', revision: 90 }]), Buffer.alloc(32)]);
const sha256 = createHash('sha256').update(bytes).digest('hex');
const snapshot = { region: 'us-east-1', bucket: 'b', key: record.key };
const uri = `s3://b/${record.key}`;
const bucketWith = (text: string | null, body = () => Readable.from([bytes])) =>
  ({ getText: async () => text, download: async () => ({ body: body() }) }) as unknown as S3Region;

let here: HostFolder;

beforeEach(() => {
  here = hostFolder();
  here.write('parked/etcd.yaml', etcdManifest(here));
  tool('etcdutl');
});
afterEach(() => here.remove());

/** Notes its arguments, and makes the folders that they name. */
function tool(name: string, exitCode = 0): void {
  const script = `#!/bin/sh
echo "$*" >> ${here.at('calls')}
for word in "$@"; do case "$word" in
  --data-dir=*) mkdir -p "\${word#*=}/member" ;;
  --wal-dir=*) mkdir -p "\${word#*=}" ;;
esac; done
echo '{"revision": 90}'
exit ${exitCode}
`;
  here.write(name, script, 0o755);
}
const calls = () => here.read('calls').replaceAll(`${here.at()}/`, '').trim().split('\n');

describe('a download', () => {
  const download = (store: S3Region, digest = sha256, until = signal) =>
    downloadSnapshot(store, snapshot, digest, here.at('db'), until);
  const breaking = (code: string) =>
    bucketWith(
      null,
      () =>
        new Readable({
          read() {
            this.destroy(Object.assign(new Error('broken'), { code }));
          },
        }),
    );

  it('can be read by the agent alone, and is removed when its digest differs', async () => {
    expect(await download(bucketWith(null))).toBe(bytes.length);
    expect(statSync(here.at('db')).mode & 0o777).toBe(0o600);
    await expect(download(bucketWith(null), 'other')).rejects.toMatchObject({
      details: { uri, digest: sha256, recorded: 'other' },
    });
    expect(here.has('db')).toBe(false);
  });

  it.each([
    ['ECONNRESET', 'unavailable'],
    ['ENOSPC', 'restore-failed'],
  ])('that ends with %s is %s', async (cause, code) => {
    await expect(download(breaking(cause))).rejects.toMatchObject({ code, cause: { code: cause } });
    expect(here.has('db')).toBe(false);
  });

  it('ends with its activity', async () => {
    await expect(download(bucketWith(null), sha256, AbortSignal.abort())).rejects.toMatchObject({ name: 'AbortError' });
  });
});

describe('a check', () => {
  const check = (text: string | null) => checkSnapshot(here.host, bucketWith(text), snapshot, signal);

  it.each([
    [null, 'no-etcd-snapshot'],
    ['{', 'snapshot-broken'],
  ])('with the record %j ends as %s', async (text, code) => {
    await expect(check(text)).rejects.toMatchObject({ code, message: expect.stringContaining(uri) });
  });

  it('needs room for the file, its trial and a reserve', async () => {
    await expect(check(JSON.stringify({ ...record, serviceAccountKey: null, bytes: 1e9 * 2 ** 20 }))).rejects.toThrow(
      /need 2000000256 MiB .* only \d{3,8} MiB/,
    );
  });

  it('keeps no file unless a restore follows', async () => {
    await check(JSON.stringify({ ...record, serviceAccountKey: null, sha256 }));
    expect(findKeptSnapshot(here.host, sha256)).toBeNull();
  });

  it('asks etcdutl, believes its exit code, and removes the trial', async () => {
    here.write('db', bytes);
    await testRestore(here.host, here.at('db'), here.at('scratch'), signal);
    expect(here.has('scratch/trial')).toBe(false);
    tool('etcdutl', 1);
    await expect(readSnapshotStatus(here.host, here.at('db'), signal)).rejects.toMatchObject({
      code: 'snapshot-broken',
    });
    expect(calls()).toEqual(['snapshot restore db --data-dir=scratch/trial', 'snapshot status db --write-out=json']);
  });
});

describe('a restore beside the data', () => {
  const initialCluster = ['a', 'b'].map((name) => ({ name, peerUrl: `https://${name}` }));
  const input = { recoveryId: 'r1', workflowId: 'w', snapshot, sha256, initialCluster, tokenKey: 't', bumpRevision: 5 };
  const prepare = (change = {}) =>
    prepareData(here.host, bucketWith('the-token\n'), { ...input, ...change }, new TestPace());

  it('bumps the revision and marks it compacted, so that no watcher keeps stale objects', async () => {
    expect(await prepare()).toMatchObject({ bytes: bytes.length, seconds: 0 });
    expect(calls()).toEqual([
      'snapshot restore etcd/rekindle-r1/snapshot.db --data-dir=etcd/rekindle-r1/restored --name=prod-1 ' +
        '--initial-cluster=a=https://a,b=https://b --initial-cluster-token=the-token ' +
        '--initial-advertise-peer-urls=https://127.0.0.1:2 --bump-revision=5 --mark-compacted',
    ]);
  });

  it('is repeated when its result is gone or another snapshot is wanted, and not once it is in use', async () => {
    const lose = () => rmSync(here.at('etcd/rekindle-r1/restored'), { recursive: true });
    await prepare();
    lose();
    await prepare();
    lose();
    mkdirSync(here.at('etcd/rekindle-r1/before-2026'));
    await prepare();
    expect(calls()).toHaveLength(2);
    await expect(prepare({ sha256: 'a'.repeat(64) })).rejects.toMatchObject({ code: 'snapshot-tampered' });
  });

  it('puts the log on its own disk, and leaves neither half after a failure', async () => {
    here.write(
      'parked/etcd.yaml',
      etcdManifest(here, { flags: { 'wal-dir': here.at('disk/wal') }, hostPaths: { log: here.at('disk') } }),
    );
    const halves = () => ['etcd/rekindle-r1/restored', 'disk/rekindle-r1-log/restored'].map(here.has);
    await prepare();
    expect(halves()).toEqual([true, true]);
    for (const _attempt of [1, 2]) dropPreparedData(here.host, 'r1');
    expect(halves()).toEqual([false, false]);
    tool('etcdutl', 1);
    await expect(prepare()).rejects.toMatchObject({ code: 'restore-failed' });
    expect(halves()).toEqual([false, false]);
  });
});

it('a comparison downloads the snapshot, and asks members for no value and no quorum', async () => {
  tool('etcdctl');
  const compare = (...endpoints: string[]) =>
    readRewind(here.host, bucketWith(null), { snapshot, sha256, endpoints }, new TestPace());
  expect(await compare()).toBeNull();
  expect(await compare('https://a')).toMatchObject({ returning: { names: ['pods a/b'] } });
  expect(calls()).toEqual([
    '--dial-timeout=2s --command-timeout=30s get --keys-only --limit=5000 --consistency=s -w json -- /registry/ /registry0',
  ]);
});

it.runIf(process.platform === 'linux')(
  'an agent clears away the scratch folders of dead agents, and nothing else',
  () => {
    const staying = [String(process.pid), 'a99999999', '99999999a'];
    for (const name of [...staying, '99999999']) here.write(`scratch/${name}/db`, '');
    clearScratch(here.host);
    expect(readdirSync(here.at('scratch')).sort()).toEqual(staying.sort());
    rmSync(here.at('scratch'), { recursive: true });
    expect(() => clearScratch(here.host)).not.toThrow();
  },
);
