/** Backups that unpack to 100 GB, read with the limits that a worker has. A file of its own: it measures the memory of its process. */
import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { tarArchives } from '../../../activities/restore/archive/client.ts';
import { readTarball } from '../../../activities/restore/archive/read-tarball.ts';
import { formatMember, headerOf, tarOf } from '../../worlds/restores/tarball.ts';

const mebibyte = 1024 ** 2;
const unpackedBytes = 100e9;
const directory = mkdtempSync(join(tmpdir(), 'rekindle-bomb-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Gzip streams that follow each other unpack as one, so each piece is packed once. */
const zeros = gzipSync(Buffer.alloc(mebibyte));
const blanks = gzipSync(Buffer.alloc(mebibyte, ' '));

/** Members of so many MiB each, until there are 100 GB of them. */
function* members(mebibytes: number, type: string, pathOf: (index: number) => string): Generator<Buffer> {
  for (let index = 0; index * mebibytes * mebibyte < unpackedBytes; index += 1) {
    const name = `a${index}`;
    const object = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: 'shop' } });
    const header = headerOf({ path: pathOf(index), content: '', type }, mebibytes * mebibyte + 512);
    yield gzipSync(Buffer.concat([header, Buffer.from(object.padEnd(512))]));
    for (let done = 0; done < mebibytes; done += 1) yield blanks;
  }
}

function* onlyZeros(): Generator<Buffer> {
  for (let bytes = 0; bytes < unpackedBytes; bytes += mebibyte) yield zeros;
}

const secret = (index: number) => `resources/secrets/namespaces/shop/a${index}.json`;
const tooLarge = /limit of 6144 MiB/;

const spools = () =>
  readdirSync('/proc/self/fd').filter((descriptor) => {
    try {
      return readlinkSync(`/proc/self/fd/${descriptor}`).startsWith(directory);
    } catch {
      // The one by which the folder was listed.
      return false;
    }
  });

it.each([
  ['objects of 4 GiB', () => members(4_096, '0', secret), /too large for a Kubernetes object/],
  ['extended headers of 4 GiB', () => members(4_096, 'x', secret), /Header exceeds max size/],
  ['files that are no objects', () => members(4_096, '0', (index) => `other/${index}`), tooLarge],
  ['objects of 15 MiB', () => members(15, '0', secret), tooLarge],
  ['zeros', onlyZeros, tooLarge],
])('100 GB of %s are refused, in bounded memory, and keep nothing of the disk', async (_what, content, why) => {
  function* parts() {
    yield gzipSync(tarOf([formatMember]));
    yield* content();
  }
  const packed = Readable.from(parts(), { objectMode: false });
  const refused = readTarball(tarArchives, { file: 'bomb.tar.gz', packed }, { directory });
  await expect(refused).rejects.toMatchObject({ code: 'backup-unreadable', message: expect.stringMatching(why) });
  expect(process.resourceUsage().maxRSS / 1024, 'largest resident set, MiB').toBeLessThan(300);
  expect(spools()).toEqual([]);
});
