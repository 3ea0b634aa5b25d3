import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const pvc = { namespace: 'shop', name: 'data-db-0' };
const metadata = {
  labels: { 'app.kubernetes.io/managed-by': 'Helm' },
  annotations: { 'meta.helm.sh/release-name': 'shop' },
};

async function backUp(world, change = { metadata }) {
  world.clusters.prod.edit(kinds.claim, pvc, change);
  await world.write(1);
  await world.snapshot('velero');
}

async function recover(world, options = {}) {
  expect((await world.rebind(pvc.name, options)).status).toBe('recovered');
  return world.clusters.prod.read(kinds.claim, pvc);
}

describe('a deleted PVC gets the definition in its backup', () => {
  it.each(['deleted', 'retained', 'unbound', 'binned'])('if its volume is %s', async (fate) => {
    const world = await FakeWorld.create();
    await backUp(world);
    await world.uninstall(fate);
    expect(await recover(world)).toMatchObject({ metadata });
    expect(await world.read()).toEqual([1]);
  });

  it("if no tag names the backup, and the data is another tool's", async () => {
    const world = await FakeWorld.create();
    world.usesCsiPlugin = true;
    const annotations = { ...metadata.annotations, 'velero.io/volume-snapshot-name': 'of-the-backup' };
    await backUp(world, { metadata: { ...metadata, annotations } });
    await world.snapshot('dlm');
    await world.deleteData();
    const created = await recover(world);
    expect(created).toMatchObject({ metadata });
    expect(JSON.stringify(created)).not.toContain('of-the-backup');
  });

  it("rather than its StatefulSet's template, or what an earlier recovery saved", async () => {
    const world = await FakeWorld.create({ members: 2 });
    await world.snapshot('velero');
    await world.survive('lose-volume');
    await backUp(world);
    await world.deleteData();
    expect(await recover(world)).toMatchObject({ metadata });
  });

  it('as it was at asOf', async () => {
    const world = await FakeWorld.create();
    await backUp(world);
    const asOf = new Date().toISOString();
    await backUp(world, { metadata: { labels: { later: 'true' } } });
    await world.deleteData();
    expect((await recover(world, { asOf })).metadata.labels).not.toHaveProperty('later');
  });

  it('with the file system and encryption of its own StorageClass', async () => {
    const world = await FakeWorld.create();
    const { prod } = world.clusters;
    const parameters = { encrypted: 'true', 'csi.storage.k8s.io/fstype': 'xfs' };
    prod.add(kinds.storageClass, { metadata: { name: 'fast' }, provisioner: 'ebs.csi.aws.com', parameters });
    await backUp(world, { spec: { storageClassName: 'fast' } });
    await world.deleteData();
    const { spec } = await prod.read(kinds.volume, { name: (await recover(world)).spec.volumeName });
    expect(spec).toMatchObject({ storageClassName: 'fast', csi: { fsType: 'xfs' } });
    expect(world.ec2.volumes.get(spec.csi.volumeHandle).shape.encrypted).toBe(true);
  });

  it('unless it would not bind the retained PV', async () => {
    const world = await FakeWorld.create();
    await backUp(world, { spec: { storageClassName: 'earlier' } });
    await world.uninstall('retained');
    expect((await recover(world)).spec.storageClassName).toBe('');
  });

  it('unless the backup cannot be read, which the plan says', async () => {
    const world = await FakeWorld.create();
    await backUp(world);
    await world.deleteData();
    world.overrides.readSavedClaim = () => Promise.reject(new RekindleError('forbidden', 'downloadrequests'));
    expect((await world.recover('volume-rebind')).verdict.draft.warnings.join()).toMatch(
      /could not be read: the PVC's definition/,
    );
    expect(await world.read()).toEqual([1]);
  });
});
