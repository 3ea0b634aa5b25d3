/** Which members of a tarball are objects, and how they are kept. */

import { tmpdir } from 'node:os';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { isTooDeep } from '../../../../../activities/kubernetes/api/nesting.ts';
import { tarArchives } from '../../../../../activities/restore/archive/client.ts';
import { isKnownFormat, MemberReader, readPath } from '../../../../../activities/restore/archive/member-reader.ts';
import { BackupContentCache } from '../../../../../activities/restore/archive/read-tarball.ts';
import { Spool } from '../../../../../activities/restore/archive/spool.ts';
import { formatMember, tarballOf } from '../../../../worlds/restores/tarball.ts';
import { objectOf } from '../apply/objects-of.ts';

it.each([
  ['./resources/pods/cluster/a.json', 'object'],
  ['resources/./cluster/a.json', 'hostile'],
  ['resources/rolebindings.rbac.authorization.k8s.io/namespaces/shop/CORP\\jo.json', 'object'],
  ['resources/roles.rbac.authorization.k8s.io/namespaces/shop/CORP\\jo/../../a.json', 'hostile'],
  ['more/resources/pods/cluster/a.json', 'passed-over'],
  ['resources/pods/cluster/a.json.old', 'passed-over'],
])('%s is %s', (path, kind) => {
  expect(readPath(path).kind).toBe(kind);
});

it('formats up to 1.1 are known', () => {
  expect(['1.0.0', '1.1.12', 'v1.1.0', '1.1.0-rc', '11.1.0'].filter(isKnownFormat)).toEqual(['1.0.0', '1.1.12']);
});

it.each([
  ['500 lists', `${'['.repeat(500)}1${']'.repeat(500)}`, false],
  ['501 lists', '['.repeat(501) + ']'.repeat(501), true],
  ['501 objects', '{"a":'.repeat(501), true],
  ['siblings', '{},[],'.repeat(501), false],
  ['brackets in a text', JSON.stringify(`"${'['.repeat(1_001)}`), false],
])('nesting is measured in %s', (_what, text, tooDeep) => {
  expect(isTooDeep(Buffer.from(text))).toBe(tooDeep);
});

describe('a member', () => {
  const path = 'resources/secrets/namespaces/shop/a.json';
  const reader = () => new MemberReader(new Spool(tmpdir()), 10);
  const owner = { kind: 'A', name: 'a' };

  it.each([
    [{}, { labels: { a: 'b' }, ownerReferences: [owner] }, false],
    [{ apiVersion: 1 }, {}, true],
    [{ kind: 1 }, {}, true],
    [{}, { annotations: { a: 'b', c: 1 } }, true],
    [{}, { ownerReferences: [owner, { kind: 'A' }] }, true],
    [{}, { ownerReferences: [{ name: 'a' }] }, true],
  ])('with %j and the metadata %j is damaged: %s', (rest, metadata, damaged) => {
    const members = reader();
    const secret = {
      path,
      content: JSON.stringify(objectOf('a', { apiVersion: 'v1', kind: 'Secret', ...rest }, metadata)),
    };
    for (const one of [formatMember, secret])
      members.open({ path: one.path, type: 'file', bytes: 1 })?.(Buffer.from(one.content));
    expect(members.end().damaged).toEqual(damaged ? [path] : []);
  });

  it('is passed over as a folder, and refused unread beyond 16 MiB', () => {
    expect(reader().open({ path: 'resources/', type: 'directory', bytes: 0 })).toBeNull();
    expect(reader().open({ path, type: 'file', bytes: 2 ** 24 })).not.toBeNull();
    expect(() => reader().open({ path, type: 'file', bytes: 2 ** 24 + 1 })).toThrow('too large');
  });
});

it('records leave the memory block by block, and are read back in any order', () => {
  const spool = new Spool(tmpdir());
  spool.flush();
  const records = [...'abcde'].map((letter) => letter.repeat(32 * 1024));
  const places = records.map((record) => spool.append(Buffer.from(record)));
  spool.flush();
  expect(places.map(({ block }) => block)).toEqual([0, 0, 1, 1, 2]);
  expect(places.toReversed().map((one) => spool.read(one).toString())).toEqual(records.toReversed());
});

it('a version is read once, and again after a reading that failed', async () => {
  const kept = new BackupContentCache(tarArchives, { directory: tmpdir() });
  const read = (bytes: Buffer, version: string | null = 'v1') =>
    kept.read('nightly', { body: Readable.from([bytes]), version });
  const [whole, broken] = [tarballOf([]), Buffer.from('<html>')];
  expect(await Promise.allSettled([read(broken), read(whole)])).toMatchObject([
    { reason: { code: 'backup-unreadable', details: { file: 'nightly' } } },
    { reason: { code: 'unavailable' } },
  ]);
  const first = await read(whole);
  expect(await read(broken)).toBe(first);
  expect(await read(whole, null)).toBe(first);
  await expect(read(broken, null)).rejects.toMatchObject({ code: 'backup-unreadable' });
});

it('a discarded spool writes nothing into the file that gets its descriptor next', () => {
  const spool = new Spool(tmpdir());
  spool.append(Buffer.from('late'));
  spool.discard();
  expect(() => spool.flush()).toThrow('discarded');
});
