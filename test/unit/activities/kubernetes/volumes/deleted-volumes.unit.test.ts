import { describe, expect, it } from 'vitest';
import { deleteDrillResources } from '../../../../../activities/drills/clean-up.ts';
import { recoveryAnnotations } from '../../../../../activities/kubernetes/api/annotations.ts';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { finishPvDeletion } from '../../../../../activities/kubernetes/volumes/deleted-volumes.ts';
import { detachStrayVolumes } from '../../../../../activities/kubernetes/volumes/detach-volumes.ts';
import { restorePersistentVolume } from '../../../../../activities/kubernetes/volumes/swap-volume.ts';
import { commitSet } from '../../../../../activities/volume-sets/bind.ts';
import { stopPods } from '../../../../../activities/volume-sets/holds.ts';
import { createNewPv } from '../../../../../activities/volume-sets/new-pv.ts';
import { removeStuckPvs } from '../../../../../activities/volume-sets/stuck-pvs.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { createStuckVolume } from '../../../../worlds/stuck-volume.ts';

function toSet({ pv }, bind = 'swap-pv') {
  const definition = { ...pv, metadata: { name: 'pv', creationTimestamp: '2026-01-01T00:00:00Z' } };
  const pvc = {
    namespace: 'shop',
    name: 'data',
    bind,
    source: { kind: 'ebs-volume', volumeId: 'vol-02' },
    oldPv: { name: 'pv', uid: pv.metadata.uid },
    newPv: { definition, formerPolicy: null },
  };
  return { id: 'shop/data', pvcs: [pvc], holds: [] };
}

describe('the stop of a pod whose volume is deleted', () => {
  it.each([
    ['swap-pv', true],
    ['swap-pv', false],
    ['replace-pvc', true],
    ['replace-pvc', false],
  ])('does not wait for a denied detach (%s, may patch: %s)', async (bind, mayPatch) => {
    const world = createStuckVolume({ mayPatch });
    await stopPods(world, toSet(world, bind));
    expect(world.pace.reports).toEqual([]);
    expect(world.port.has(kinds.attachment, world.attachment)).toBe(!mayPatch);
  });

  it.each([
    ['gets no response', null, 30],
    ['reports an error without the volume', { message: 'context deadline exceeded' }, 0],
  ])('ends if the driver %s', async (_title, detachError, seconds) => {
    const world = createStuckVolume();
    world.port.edit(kinds.attachment, world.attachment, { status: { detachError } });
    await stopPods(world, toSet(world));
    expect(Math.floor((world.pace.now() - world.pace.began()) / 1000)).toBe(seconds);
  });

  it('keeps the finalizers of other controllers', async () => {
    const world = createStuckVolume();
    const finalizers = ['example.com/audit', 'external-attacher/ebs-csi-eks-amazonaws-com'];
    world.port.edit(kinds.attachment, world.attachment, { metadata: { finalizers } });
    await stopPods(world, toSet(world));
    expect((await world.port.read(kinds.attachment, world.attachment)).metadata.finalizers).toEqual([finalizers[0]]);
  });
});

describe('a denied detach is awaited and reported', () => {
  async function expectAwaited(world) {
    const set = toSet(world);
    await expect(stopPods(world, set)).rejects.toThrow('UnauthorizedOperation');
    await expect(createNewPv(world, set, set.pvcs[0], undefined)).rejects.toMatchObject({ code: 'workload-not-quiet' });
    expect(world.port.effects).toEqual([]);
  }

  it.each([
    ['the volume exists', async () => ({ state: 'in-use' })],
    ['EC2 does not answer', () => Promise.reject(new RekindleError('unavailable', 'impaired zone'))],
    ['the worker may not query EC2', () => Promise.reject(new RekindleError('forbidden', 'denied'))],
  ])('if %s', (_title, volume) => expectAwaited({ ...createStuckVolume(), ec2: { volume } }));

  it('if the error names a deleted volume that is not its own', async () => {
    const world = createStuckVolume({ deletedId: 'vol-09' });
    const detachError = { message: 'vol-09: UnauthorizedOperation' };
    world.port.edit(kinds.attachment, world.attachment, { status: { detachError } });
    await expectAwaited(world);
  });
});

describe('a PV that is swapped under an attachment which the worker may not patch', () => {
  async function swap() {
    const world = createStuckVolume({ mayPatch: false });
    const set = toSet(world);
    await expect(createNewPv(world, set, set.pvcs[0], undefined)).rejects.toThrow('the detach is retried');
    return { world, set };
  }

  it('is neither bound nor committed until the attacher has let go, which would detach the new volume', async () => {
    const { world, set } = await swap();
    await expect(commitSet(world, set)).rejects.toMatchObject({ code: 'workload-not-quiet' });
    await world.port.remove(kinds.attachment, world.attachment);
    await createNewPv(world, set, set.pvcs[0], undefined);
    expect((await commitSet(world, set)).pvcs).toHaveProperty(['shop/data', 'committed']);
  });

  it('is reverted by a cancel without a wait', async () => {
    const { port, holder, pv, pace } = (await swap()).world;
    await restorePersistentVolume(port, { ...holder, name: 'pv', original: pv, claim: null }, pace);
    expect((await port.read(kinds.volume, pv.metadata)).spec.csi.volumeHandle).toBe('vol-01');
  });
});

it.each([true, false])('an evacuation does not wait to detach a deleted volume (may patch: %s)', async (mayPatch) => {
  const { port, ec2, pace, holder, attachment } = createStuckVolume({ mayPatch });
  port.edit(kinds.attachment, attachment, { metadata: { annotations: recoveryAnnotations(holder) } });
  const input = { ...holder, volumes: [{ pvName: 'pv', node: 'node-1' }], limitSeconds: 600 };
  await detachStrayVolumes(port, input, pace, ec2);
  expect(pace.reports).toEqual([]);
});

describe('a Released PV whose deleted volume the driver may not delete', () => {
  const recovered = { pvcs: [{ namespace: 'shop', pvc: 'data' }] };

  function release(options = {}) {
    const world = createStuckVolume(options);
    world.port.edit(kinds.volume, world.pv.metadata, {
      metadata: { finalizers: ['external-provisioner.volume.kubernetes.io/finalizer'] },
      spec: { persistentVolumeReclaimPolicy: 'Delete' },
      status: { phase: 'Released', lastPhaseTransitionTime: '2025-12-31T23:00:00Z' },
    });
    return { ...world, readPv: () => world.port.read(kinds.volume, world.pv.metadata) };
  }

  it('is deleted after the recovery of its PVC, and of no other', async () => {
    const world = release();
    await removeStuckPvs(world, { pvcs: [{ namespace: 'shop', pvc: 'wal' }] });
    expect(world.port.effects).toEqual([]);
    await removeStuckPvs(world, recovered);
    expect(await world.readPv()).toBeNull();
  });

  it('is excluded from backups while its attachment cannot be removed', async () => {
    const world = release({ mayPatch: false });
    await removeStuckPvs(world, recovered);
    expect((await world.readPv()).metadata.labels).toMatchObject({ 'velero.io/exclude-from-backup': 'true' });
  });

  it('does not block the clean-up of a drill', async () => {
    const { port, ec2, pace, holder, pv, readPv } = release();
    const volumes = [{ ...pv.metadata, driver: null }];
    const remains = { volumes, namespaces: [], restores: [], definitions: [], locations: [], configMaps: [] };
    await deleteDrillResources(port, { ...holder, remains, limitSeconds: 60 }, pace, ec2);
    expect(await readPv()).toBeNull();
  });

  it.each([
    ['is retained', { spec: { persistentVolumeReclaimPolicy: 'Retain' } }],
    ['is bound again', { status: { phase: 'Bound' } }],
    ['was only just released', { status: { lastPhaseTransitionTime: '2026-01-01T00:00:00Z' } }],
    ['has a volume after all', { spec: { csi: { volumeHandle: 'vol-02' } } }],
    ['has an unknown finalizer', { metadata: { finalizers: ['example.com/audit'] } }],
  ])('is kept if it %s', async (_title, change) => {
    const world = release();
    world.port.edit(kinds.volume, world.pv.metadata, change);
    await finishPvDeletion(world, await world.readPv());
    expect(world.port.effects).toEqual([]);
  });
});
