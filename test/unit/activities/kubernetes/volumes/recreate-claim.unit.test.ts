import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../../../activities/kubernetes/api/objects.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { createClaimOperations } from '../../../../adapters/volume-operations.ts';

const ref = { namespace: 'production', name: 'data' };
const identity = { cluster: 'prod', recoveryId: 'recovery-1', workflowId: 'volume-rebind/prod/production/data' };
const desired: PersistentVolumeClaim = { metadata: ref, spec: { volumeName: 'pvc-1' } };

function world({ finalizers = ['kubernetes.io/pvc-protection'], policy = 'Retain' } = {}) {
  const cluster = new FakeKubernetes();
  const old = cluster.add<PersistentVolumeClaim>(kinds.claim, {
    metadata: { ...ref, finalizers },
    spec: { volumeName: 'pvc-1' },
  });
  cluster.add<PersistentVolume>(kinds.volume, {
    metadata: { name: 'pvc-1' },
    spec: { persistentVolumeReclaimPolicy: policy, claimRef: { ...ref, uid: 'gone' } },
  });
  const pace = new TestPace();
  const activities = createClaimOperations({ clusters: cluster.clusters, pace });
  const recreate = (replaceUid = old.metadata.uid ?? null) =>
    activities.recreateClaim({ ...identity, desired, replaceUid });
  const now = () => cluster.read<PersistentVolumeClaim>(kinds.claim, ref);
  return { cluster, pace, activities, old, recreate, now };
}

describe('a claim that is replaced', () => {
  it('goes, and comes back with the marks of its recovery; a repeat finds it', async () => {
    const { old, recreate, now } = world();
    const made = await recreate();
    expect(made).toMatchObject({ alreadyThere: false });
    expect(made.uid).not.toBe(old.metadata.uid);
    expect((await now())?.metadata.annotations).toMatchObject({ 'rekindle.io/recovery': 'recovery-1' });
    expect(await recreate()).toEqual({ uid: made.uid, alreadyThere: true });
  });

  it('is not deleted while a snapshot of it guards it', async () => {
    const { cluster, recreate } = world({ finalizers: ['snapshot.storage.kubernetes.io/pvc-as-source-protection'] });
    await expect(recreate()).rejects.toMatchObject({
      code: 'not-yet',
      message: expect.stringContaining('finalizer snapshot.storage.kubernetes.io/pvc-as-source-protection'),
    });
    expect(cluster.effects).toEqual([]);
  });

  it('is replaced as soon as its snapshot is done', async () => {
    const { cluster, pace, recreate } = world({ finalizers: ['example.com/busy'] });
    pace.onSleep = () => {
      cluster.edit(kinds.claim, ref, { metadata: { finalizers: [] } });
      pace.onSleep = () => {};
    };
    expect(await recreate()).toMatchObject({ alreadyThere: false });
  });

  it.each<[string, Parameters<typeof world>[0], string | undefined]>([
    ['its deletion would delete the volume', { policy: 'Delete' }, undefined],
    ['it is not the one of the plan', {}, 'another'],
  ])('is left alone where %s', async (_title, there, uid) => {
    const { cluster, recreate } = world(there);
    await expect(recreate(uid)).rejects.toMatchObject({ code: 'drifted' });
    expect(cluster.effects).toEqual([]);
  });
});

describe('its undo', () => {
  const original: PersistentVolumeClaim = { metadata: ref, spec: { volumeName: 'pvc-1' } };

  it('takes the new claim away, and binds the old one to its volume again', async () => {
    const { cluster, activities, recreate, now } = world();
    await recreate();
    expect(await activities.restoreClaim({ ...identity, ...ref, original })).toContain('restored');
    expect((await now())?.metadata.annotations).toBeUndefined();
    const volume = await cluster.read<PersistentVolume>(kinds.volume, { name: 'pvc-1' });
    expect(volume?.spec.claimRef).toEqual(ref);
  });

  it('leaves nothing where there was no claim, and leaves a claim alone that is not its own', async () => {
    const { activities, recreate, now } = world();
    const restore = () => activities.restoreClaim({ ...identity, ...ref, original: null });
    expect(await restore()).toContain('unchanged');
    await recreate();
    expect(await restore()).toContain('is deleted');
    expect(await now()).toBeNull();
  });
});
