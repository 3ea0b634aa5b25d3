/** The agent reads etcd's file when it is most likely to be damaged. */

import { afterEach, beforeEach, expect, it } from 'vitest';
import { newestRevision, readKeys } from '../../../../../../activities/etcd/agent/data/bolt-keys.ts';
import { diffKeys } from '../../../../../../activities/etcd/agent/data/rewind.ts';
import { varint } from '../../../../../../activities/etcd/agent/data/varint.ts';
import {
  branchPage,
  etcdFile,
  keyValue,
  leafPage,
  metaPage,
  revisionBytes,
} from '../../../../../worlds/etcd/etcd-file.ts';
import { type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;

beforeEach(() => {
  here = hostFolder();
});
afterEach(() => here.remove());

const pageBytes = 4096;
const put = (name: string, revision: number) => ({ key: revisionBytes(revision), value: keyValue(name) });
const bucketAt = (name: string, root: number, bucket = true) => ({
  key: Buffer.from(name),
  value: Buffer.from([root, ...Array(15).fill(0)]),
  bucket,
});

/** A file with the key `/a` in page 4, and these pages in place of its own. */
function fileWith(...pages: readonly Buffer[]): string {
  const bytes = Buffer.concat([etcdFile([{ key: '/a', revision: 5 }]), Buffer.alloc(2 * pageBytes)]);
  for (const page of pages) page.copy(bytes, page.readUInt8(0) * pageBytes);
  here.write('db', bytes);
  return here.at('db');
}
const keysWith = async (...pages: readonly Buffer[]) => Object.fromEntries(await readKeys(fileWith(...pages), '/'));

function altered(page: Buffer, at: number, value: number): Buffer {
  page.writeUInt32LE(value, at);
  return page;
}

it('a key has its last revision; deleted keys, other prefixes and foreign entries are left out', async () => {
  const deletion = { key: Buffer.concat([revisionBytes(4), Buffer.from('t')]), value: keyValue('/b') };
  const foreign = [
    { ...put('/c', 6), key: Buffer.alloc(8) },
    { ...put('/d', 7), value: Buffer.from('\x12\x02/d') },
  ];
  expect(
    await keysWith(leafPage(4, [put('/a', 1), put('/b', 2), put('/a', 3), deletion, put('other', 5), ...foreign])),
  ).toEqual({ '/a': 3 });
});

it('the keys are those of the bucket "key" alone', async () => {
  const others = [bucketAt('alarm', 5), bucketAt('key', 5, false)];
  expect(await keysWith(leafPage(2, [...others, bucketAt('key', 3)]))).toEqual({ '/a': 5 });
  await expect(keysWith(leafPage(2, others))).rejects.toThrow('no `key` bucket');
});

it('an entry may lie in the page that its own overflows into', async () => {
  const first = leafPage(4, [put('/far', 9)]);
  const both = Buffer.concat([first, first]);
  expect(await keysWith(altered(altered(both, 12, 1), 20, 16 + pageBytes))).toEqual({ '/far': 9 });
});

it.each([
  ['older and first', metaPage(0, 1n, 5n)],
  ['older and second', metaPage(1, 0n, 5n)],
  ['torn', altered(metaPage(1, 9n, 5n), 72, 0)],
  ['of another type', altered(metaPage(1, 9n, 5n), 8, 2)],
])('a meta page that is %s does not count', async (_how, page) => {
  expect(await keysWith(page)).toEqual({ '/a': 5 });
});

it.each([
  ['has another number', altered(leafPage(4, []), 4, 1), 'page 4 is damaged'],
  ['is of no known type', altered(leafPage(4, []), 8, 0x1_0010), 'neither branch nor leaf'],
  ['claims to be gigabytes long', altered(leafPage(4, []), 12, 600_000), 'page 4 is damaged'],
  ['leads back to its parent', branchPage(4, [3]), 'page 3 is reached twice'],
])('a page that %s is an error', async (_how, page, message) => {
  await expect(keysWith(page)).rejects.toThrow(message);
  await expect(newestRevision(fileWith(page))).rejects.toThrow(message);
});

it('a length of 128 takes two bytes', () => {
  expect(varint(Buffer.from([0x80, 0x01]), 0)).toEqual([128, 2]);
});

it('lost objects are named with storage and workloads first, and what the cluster renews by itself last', () => {
  const weighty = 'namespaces persistentvolumes persistentvolumeclaims nodes statefulsets deployments';
  const renewed =
    'events leases masterleases peerserverleases endpointslices services/endpoints ipaddresses ranges controllerrevisions replicasets pods';
  const keys = `${weighty} configmaps secrets ${renewed}`.split(' ');
  for (const listed of [keys, keys.toReversed()]) {
    const now = new Map(listed.map((kind) => [`/registry/${kind}/x`, 1]));
    expect(diffKeys(new Map(), now, '').lost.names).toEqual(keys.map((kind) => `${kind.replace('services/', '')} x`));
  }
});
