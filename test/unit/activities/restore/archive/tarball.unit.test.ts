import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { tarArchives } from '../../../../../activities/restore/archive/client.ts';
import { BackupContentCache, readTarball } from '../../../../../activities/restore/archive/read-tarball.ts';
import { formatMember, type Member, tarballOf, tarEnd, tarOf } from '../../../../worlds/restores/tarball.ts';

/** In a shared directory, the spool of another test process has a name for a moment. */
const directory = mkdtempSync(join(tmpdir(), 'rekindle-tarball-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const read = (packed: Buffer, largest?: { unpackedBytes: number; objects: number }) =>
  readTarball(
    tarArchives,
    { file: 'nightly.tar.gz', packed: Readable.from([packed]) },
    { directory, ...(largest && { largest }) },
  );

function secret(name: string, more: object = {}, path = `resources/secrets/namespaces/shop/${name}.json`): Member {
  const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: 'shop' }, ...more };
  return { path, content: JSON.stringify(object) };
}

/** What gives the next member a path that no header has room for. */
function longPath(name: string): Member {
  const record = ` path=${secret(name).path}\n`;
  return { path: 'long', type: 'x', content: `${record.length + 4}${record}` };
}

describe('a tarball', () => {
  it('gives its objects, its digest, and the files that hold none', async () => {
    const cluster = { path: 'resources/namespaces/cluster/shop.json' };
    const namespace = { ...cluster, content: '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"}}' };
    const copy = secret('a', {}, 'resources/secrets/v1-preferredversion/namespaces/shop/a.json');
    const broken = { path: 'resources/secrets/namespaces/shop/b.json', content: '{"metadata":' };
    const packed = tarballOf([secret('a', { data: { key: 'eA==' } }), copy, broken, namespace]);
    const { objects, damaged, content } = await read(packed);
    expect(objects.map(({ resource, namespace: home, name }) => [resource, home, name])).toEqual([
      ['secrets', 'shop', 'a'],
      ['namespaces', null, 'shop'],
    ]);
    expect(objects[0]?.object).toMatchObject({ kind: 'Secret', data: { key: 'eA==' } });
    expect(damaged).toEqual([broken.path]);
    expect(content).toBe(createHash('sha256').update(packed).digest('hex'));
  });

  it('has its objects also in a copy of one, and large ones as they are', async () => {
    const data = { key: 'x'.repeat(3 * 1024 * 1024) };
    const [saved] = (await read(tarballOf([secret('large', { data })]))).objects;
    expect({ ...saved }.object).toMatchObject({ data });
  });

  const hostile: Readonly<Record<string, readonly [members: readonly Member[], why: RegExp]>> = {
    'a path that leads out': [[secret('a', {}, 'resources/secrets/namespaces/../../../etc/a.json')], /never writes/],
    'an absolute path': [[secret('a', {}, '/resources/secrets/namespaces/shop/a.json')], /never writes/],
    'a link': [[{ ...secret('a'), type: '2' }], /symlink/],
    'an object of another name': [[{ ...secret('b'), path: secret('a').path }], /different object: Secret shop\/b/],
    'an object of another namespace': [
      [secret('a', {}, 'resources/secrets/namespaces/blog/a.json')],
      /different object/,
    ],
    'an object of another group': [[secret('a', { apiVersion: 'apps/v1' })], /different object/],
    'an object of another kind': [[secret('a'), secret('b', { kind: 'ConfigMap' })], /different object: ConfigMap/],
    'two objects of one name': [[secret('a'), secret('a', { data: {} })], /twice/],
    'a Secret of another wave': [
      [secret('a', {}, 'resources/secrets.example.org/namespaces/shop/a.json')],
      /different object: Secret shop\/a of v1/,
    ],
    'a path without end': [[longPath('a'.repeat(2_000)), secret('a')], /a path of 2039 characters/],
    'a newer format': [[{ ...formatMember, content: '2.0.0\n' }], /format version "2.0.0"/],
    'an unknown format': [[{ ...formatMember, content: '1.2.0\n' }], /format version "1.2.0"/],
  };

  it.each(Object.entries(hostile))('with %s is refused by name', async (_what, [members, why]) => {
    const refused = read(tarballOf([secret('z'), ...members]));
    await expect(refused).rejects.toMatchObject({ code: 'backup-unreadable', message: expect.stringMatching(why) });
  });

  it.each(Object.entries(hostile))(
    'with %s is refused also while more of it is on its way',
    async (_what, [members]) => {
      const packed = new Readable({ read() {} });
      packed.push(gzipSync(tarOf([formatMember, secret('z'), ...members])));
      const refused = readTarball(tarArchives, { file: 'a', packed }, { directory });
      await expect(refused).rejects.toMatchObject({ code: 'backup-unreadable' });
      expect(packed.destroyed).toBe(true);
    },
  );

  it('whose connection is closed without a word is no damaged one', async () => {
    const packed: Readable = new Readable({ read: () => packed.destroy() });
    const broken = readTarball(tarArchives, { file: 'a', packed }, { directory });
    await expect(broken).rejects.toMatchObject({ code: 'ERR_STREAM_PREMATURE_CLOSE' });
  });

  it.each([
    [
      'that is nested without end',
      `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"},"data":${'['.repeat(1e6)}`,
    ],
    ['whose labels are none', '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","labels":[1]}}'],
    ['whose owners are none', '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","ownerReferences":"b"}}'],
  ])('with an object %s has that as damaged, and the others', async (_what, content) => {
    const { objects, damaged } = await read(tarballOf([secret('z'), { path: secret('a').path, content }]));
    expect([objects.map(({ name }) => name), damaged]).toEqual([['z'], [secret('a').path]]);
  });

  it('that has the same object twice has it once', async () => {
    expect((await read(tarballOf([secret('a'), secret('a')]))).objects).toHaveLength(1);
  });

  const members = [formatMember, secret('a'), secret('b')];
  const whole = tarballOf([secret('a'), secret('b')]);
  it.each([
    ['cut within its gzip', whole.subarray(0, -20), /end of file/],
    ['cut between two members', gzipSync(tarOf(members)), /truncated/],
    ['cut within a member', gzipSync(tarOf(members).subarray(0, -700)), /end/i],
    ['without its format', gzipSync(Buffer.concat([tarOf([secret('a')]), tarEnd])), /no format version/],
    ['no gzip at all', Buffer.from('<html>'), /header check/],
    ['empty', Buffer.alloc(0), /end/],
  ])('%s is refused', async (_what, packed, why) => {
    await expect(read(packed)).rejects.toMatchObject({
      code: 'backup-unreadable',
      message: expect.stringMatching(why),
    });
  });

  it('that unpacks without end is refused before it has filled anything', async () => {
    const bomb = gzipSync(Buffer.alloc(4 * 1024 * 1024));
    const refused = read(bomb, { unpackedBytes: 1024 * 1024, objects: 10 });
    await expect(refused).rejects.toThrow('limit of 1 MiB');
    const many = tarballOf(Array.from({ length: 11 }, (_, index) => secret(`a${index}`)));
    await expect(read(many, { unpackedBytes: 1024 * 1024, objects: 10 })).rejects.toThrow('more than 10 objects');
    const broken = tarballOf(Array.from({ length: 11 }, (_, index) => ({ ...secret(`a${index}`), content: '' })));
    await expect(read(broken, { unpackedBytes: 1024 * 1024, objects: 10 })).rejects.toThrow('more than 10 objects');
  });

  it('whose bytes break off on the way is no damaged one', async () => {
    async function* parts() {
      yield whole.subarray(0, 100);
      throw new Error('reset');
    }
    const packed = Readable.from(parts(), { objectMode: false });
    await expect(readTarball(tarArchives, { file: 'a', packed }, { directory })).rejects.toThrow('reset');
  });
});

describe('what is kept of tarballs', () => {
  it('has no name on disk, and no text that anybody could read', async () => {
    const text = 'a text that is nowhere else';
    const { objects } = await read(tarballOf([secret('a', { note: text })]));
    expect(readdirSync(directory)).toEqual([]);
    const open = readdirSync('/proc/self/fd').flatMap((descriptor) => {
      const path = `/proc/self/fd/${descriptor}`;
      return statSync(path, { throwIfNoEntry: false })?.isFile() ? [readFileSync(path)] : [];
    });
    expect(open.length).toBeGreaterThan(0);
    expect(open.some((bytes) => bytes.includes(text))).toBe(false);
    expect(objects[0]?.object.note).toBe(text);
  });

  it('is read once for a version, by all who ask at once', async () => {
    const kept = new BackupContentCache(tarArchives, { directory });
    const opened = [0, 1, 2].map(() => ({ body: Readable.from([tarballOf([secret('a')])]), version: 'v1' }));
    const contents = await Promise.all(opened.map((file) => kept.read('nightly', file)));
    expect(new Set(contents).size).toBe(1);
    expect(opened.map(({ body }) => body.destroyed)).toEqual([true, true, true]);
    expect(kept.find(contents[0]?.content ?? '')).toBe(contents[0]);
  });

  it('is a bounded number, and what was dropped can still be read by whoever holds it', async () => {
    const kept = new BackupContentCache(tarArchives, { directory });
    const names = ['a', 'b', 'c', 'd'];
    const all = [];
    for (const name of names)
      all.push(await kept.read(name, { body: Readable.from([tarballOf([secret(name)])]), version: name }));
    expect(all.map(({ content }) => kept.find(content) !== null)).toEqual([false, true, true, true]);
    expect(all[0]?.objects[0]?.object.metadata.name).toBe('a');
  });
});
