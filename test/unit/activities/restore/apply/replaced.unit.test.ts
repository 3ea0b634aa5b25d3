import { gunzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Kind } from '../../../../../activities/kubernetes/api/kinds.ts';
import { putBackReplaced, removeReplaced, saveReplaced } from '../../../../../activities/restore/apply/replaced.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { holder, lists, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const secret: Kind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
const ref = (name: string) => ({ name, namespace: 'shop' });
const planned = (name: string, action: PlannedObject['action'] = 'recreate'): PlannedObject => ({
  ...{ resource: 'secrets', kind: 'Secret', from: 'shop', namespace: 'shop', name, action },
});

let world: SavedBackup;

beforeEach(() => {
  world = new SavedBackup();
  for (const name of ['a', 'b']) world.cluster.add(secret, { metadata: ref(name), data: { key: `value-of-${name}` } });
});

async function saved(...objects: PlannedObject[]) {
  const input = { cluster: 'prod', lists, ...holder, list: await world.list(objects) };
  return { ...input, saved: await saveReplaced(world.deps, input) };
}

describe('objects that are recreated', () => {
  it('are saved sealed: nobody reads a Secret in the bucket', async () => {
    const { saved: list } = await saved(planned('a'), planned('b', 'update'));
    expect(list.objects).toBe(1);
    const stored = await world.s3.get(list.bucket, list.key);
    expect(stored?.body).not.toContain('value-of');
    expect(stored?.body).not.toContain(Buffer.from('value-of-a').toString('base64'));
  });

  it('travel encrypted in the result when the bucket is down, and can be recreated from there', async () => {
    world.s3.putIfAbsent = () => Promise.reject(new RekindleError('unavailable', 'S3 is down'));
    const input = await saved(planned('a'));
    const document = gunzipSync(Buffer.from(input.saved.inline?.gzipBase64 ?? '', 'base64')).toString();
    expect(document).not.toContain('value-of');
    expect(await removeReplaced(world.deps, input)).toMatch(/1 object: Secret a$/);
    await putBackReplaced(world.deps, input);
    expect(await world.cluster.read(secret, ref('a'))).toMatchObject({ data: { key: 'value-of-a' } });
  });

  it('are not saved, and so never deleted, without a key', async () => {
    const list = await world.list([planned('a')]);
    const deps = { ...world.deps, sealing: () => null };
    await expect(saveReplaced(deps, { cluster: 'prod', lists, ...holder, list })).rejects.toMatchObject({
      code: 'precondition-unmet',
    });
  });

  it('are deleted once, each by the uid that was saved', async () => {
    const input = await saved(planned('a'), planned('b'));
    await world.cluster.remove(secret, ref('b'));
    world.cluster.add(secret, { metadata: ref('b'), data: { key: 'made again meanwhile' } });
    expect(await removeReplaced(world.deps, input)).toMatch(/1 object: Secret a$/);
    expect(world.cluster.has(secret, ref('b'))).toBe(true);
    expect(await removeReplaced(world.deps, input)).toContain('0 objects');
  });

  it('are waited for while a finalizer holds them, and not for ever', async () => {
    const input = await saved(planned('a'));
    world.cluster.remove = async () => true;
    await expect(removeReplaced(world.deps, input)).rejects.toMatchObject({
      code: 'not-yet',
      message: expect.stringContaining('finalizer'),
    });
  });
});

describe('the undo', () => {
  it('makes them again as they were, only where nothing of the name is, and only once', async () => {
    const input = await saved(planned('a'), planned('b'));
    await removeReplaced(world.deps, input);
    world.cluster.add(secret, { metadata: ref('b'), data: { key: 'new' } });
    expect(await putBackReplaced(world.deps, input)).toEqual({
      detail: expect.stringMatching(/1 object: Secret shop\/a$/),
      left: [],
    });
    expect(await world.cluster.read(secret, ref('a'))).toMatchObject({ data: { key: 'value-of-a' } });
    expect(await world.cluster.read(secret, ref('b'))).toMatchObject({ data: { key: 'new' } });
    expect(await putBackReplaced(world.deps, input)).toEqual({
      detail: expect.stringContaining('0 objects'),
      left: [],
    });
  });

  it('names what cannot be made again, and makes the others', async () => {
    const input = await saved(planned('a'), planned('b'));
    await removeReplaced(world.deps, input);
    // The kind is served as long as there is one of it.
    world.cluster.add(secret, { metadata: ref('other') });
    const { create } = world.cluster;
    world.cluster.create = async (kind, object) => {
      if (object.metadata.name === 'a') throw new RekindleError('rejected-by-api', 'Invalid value: "value-of-a"');
      return create.call(world.cluster, kind, object) as Promise<typeof object>;
    };
    expect(await putBackReplaced(world.deps, input)).toEqual({
      detail: expect.stringMatching(/1 object: Secret shop\/b$/),
      left: [expect.stringMatching(/^Secret shop\/a: [\w ]+\(rejected-by-api\)$/)],
    });
  });

  it('names an object whose deletion hangs: it will go once its finalizer does', async () => {
    const input = await saved(planned('a'));
    world.cluster.edit(secret, ref('a'), { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } });
    expect((await putBackReplaced(world.deps, input)).left).toEqual([
      expect.stringMatching(/^Secret shop\/a: .*finalizer/),
    ]);
  });

  it('has nothing to do where nothing was saved', async () => {
    const input = { cluster: 'prod', lists, ...holder, list: await world.list([]), saved: null };
    expect(await putBackReplaced(world.deps, input)).toEqual({ detail: 'nothing was deleted', left: [] });
  });

  it('does not open a list that is not the one that was saved', async () => {
    const input = await saved(planned('a'));
    const forged = { ...input, saved: { ...input.saved, sha256: 'other' } };
    await expect(putBackReplaced(world.deps, forged)).rejects.toMatchObject({ code: 'definitions-damaged' });
  });
});
