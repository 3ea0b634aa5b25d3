import { beforeEach, describe, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { RestoreDependencies } from '../../../../../activities/restore/archive/dependencies.ts';
import { openSaved } from '../../../../../activities/restore/archive/open-saved.ts';
import { findBackup } from '../../../../../activities/restore/velero/find-backup.ts';
import { veleroKinds } from '../../../../../activities/velero/api/objects.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const configMap: Kind = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const wanted = { backup: 'latest', namespaces: null } as const;
const backupRef = { namespace: 'velero', name: 'nightly' };

let world: SavedBackup;
let deps: RestoreDependencies;
const names = async (more: object = {}) =>
  (await openSaved(deps, { ...place, backup: 'nightly', ...more })).objects.map(({ name }) => name);

beforeEach(() => {
  world = new SavedBackup();
  world.save(kinds.namespace, { metadata: { name: 'shop' } });
  world.save(configMap, { metadata: { name: 'a', namespace: 'shop' } });
  // No server signs an address.
  world.pace.onSleep = () => {};
  deps = { ...world.deps, stores: () => ({ ...lists, prefix: 'prod' }) };
});

describe('a backup whose Velero is gone with its namespace', () => {
  beforeEach(() => world.cluster.remove(veleroKinds.backup, backupRef));

  it('is found and read in the bucket that the inventory names, below its prefix', async () => {
    world.store('prod/');
    const found = await findBackup(deps, { ...place, ...wanted, fromBucket: true });
    expect(found).toMatchObject({ backup: { name: 'nightly', phase: 'Completed' } });
    expect(await names()).toEqual(['shop', 'a']);
  });

  it('is read also where the rights of the worker went with the namespace', async () => {
    world.store('prod/');
    const read = world.cluster.read.bind(world.cluster);
    world.cluster.read = async (kind, ref) => {
      if (ref.namespace === 'velero') throw new RekindleError('forbidden', 'backups.velero.io is forbidden');
      return read(kind, ref);
    };
    expect(await names()).toEqual(['shop', 'a']);
    world.cluster.add(kinds.namespace, { metadata: { name: 'velero' } });
    await expect(names()).rejects.toMatchObject({ code: 'forbidden' });
  });

  it('is not found elsewhere in the bucket', async () => {
    world.store('');
    expect(await findBackup(deps, { ...place, ...wanted, fromBucket: true })).toMatchObject({ backup: null });
    await expect(names()).rejects.toMatchObject({
      code: 'not-found',
      message: expect.stringContaining('s3://artefacts/prod'),
    });
  });

  it('that never ended is refused', async () => {
    world.store('prod/');
    await world.s3.remove(lists.bucket, 'prod/backups/nightly/nightly.tar.gz');
    await expect(names()).rejects.toMatchObject({
      code: 'backup-unreadable',
      message: expect.stringMatching(/did not finish/),
    });
  });
});

describe('a backup that Velero knows', () => {
  const location = (objectStorage: object) =>
    world.cluster.add(veleroKinds.storageLocation, {
      metadata: { namespace: 'velero', name: 'default' },
      spec: { provider: 'aws', objectStorage },
    } as never);

  it('is read in the bucket of its location, whose prefix counts', async () => {
    location({ bucket: lists.bucket, prefix: '/other/' });
    world.store('other/');
    expect(await names()).toEqual(['shop', 'a']);
  });

  it.each([
    ['where the inventory does not name the bucket', () => ({ ...deps, stores: () => null })],
    [
      'where the worker may not read the bucket',
      () => {
        world.s3.getText = () => Promise.reject(new RekindleError('forbidden', 'AccessDenied'));
        return deps;
      },
    ],
    [
      'where another backup of its name lies there',
      () => {
        world.store('prod/');
        world.cluster.edit(veleroKinds.backup, backupRef, { status: { startTimestamp: '2026-01-05T00:00:00Z' } });
        return deps;
      },
    ],
  ])('is read by Velero %s', async (_where, change) => {
    deps = change();
    await expect(names()).rejects.toMatchObject({ code: 'velero-silent' });
  });

  it('is not asked for again by who applies what was approved', async () => {
    location({ bucket: lists.bucket });
    world.store('');
    const { content } = await openSaved(deps, { ...place, backup: 'nightly' });
    world.s3.objects.clear();
    expect(await names({ content })).toEqual(['shop', 'a']);
    await expect(names()).rejects.toBeInstanceOf(RekindleError);
  });

  it('that was swapped since it was approved is refused', async () => {
    location({ bucket: lists.bucket });
    world.store('');
    await expect(names({ content: 'a'.repeat(64) })).rejects.toMatchObject({ code: 'artefact-changed' });
  });
});
