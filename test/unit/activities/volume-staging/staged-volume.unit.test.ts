import { expect, it } from 'vitest';
import { recoveryAnnotations } from '../../../../activities/kubernetes/api/annotations.ts';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../../../../activities/kubernetes/api/objects.ts';
import { readClaimShape } from '../../../../activities/volume-staging/activities.ts';
import { moveVolume, removeStaging } from '../../../../activities/volume-staging/finish.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const place = { cluster: 'prod', recoveryId: 'r', workflowId: 'w' };
const scratch = 'rekindle-staging-r';
const move = {
  ...place,
  namespace: 'shop',
  claim: 'data',
  volumeName: 'pvc-1',
  to: 'claim',
  lostVolume: null,
} as const;

function world(name: string, namespace: string, policy = 'Retain', annotations = recoveryAnnotations(place)) {
  const port = new FakeKubernetes();
  port.add(kinds.namespace, { metadata: { name: scratch, annotations } });
  port.add(kinds.claim, { metadata: { namespace: 'shop', name: 'data', annotations }, spec: {} });
  port.add(kinds.volume, {
    metadata: { name },
    spec: { persistentVolumeReclaimPolicy: policy, claimRef: { namespace, name: 'data', uid: '1' } },
  });
  const policyNow = async () =>
    (await port.read<PersistentVolume>(kinds.volume, { name }))?.spec.persistentVolumeReclaimPolicy;
  return { port, pace: new TestPace(), veleroNamespace: 'velero', image: '', policyNow };
}

it.each([
  ['pvc-1', scratch, 'Delete', []],
  ['disk-7', scratch, 'Retain', ['disk-7']],
  ['pvc-1', 'shop', 'Retain', []],
])('after the removal, volume %s of namespace %s is %s', async (name, namespace, policy, kept) => {
  const site = world(name, namespace);
  expect([await removeStaging(site, place), await site.policyNow()]).toEqual([kept, policy]);
});

it('a volume that was given to the claim outlives the scratch namespace', async () => {
  const site = world('pvc-1', scratch, 'Delete');
  await moveVolume(site, move);
  await removeStaging(site, place);
  expect(await site.policyNow()).toBe('Retain');
});

it("somebody else's volume, claim or namespace is left alone", async () => {
  const drifted = { code: 'drifted' };
  await expect(moveVolume(world('pvc-1', 'other'), move)).rejects.toMatchObject(drifted);
  await expect(moveVolume(world('pvc-1', scratch, 'Retain', {}), move)).rejects.toMatchObject(drifted);
  await expect(removeStaging(world('pvc-1', scratch, 'Retain', {}), place)).rejects.toMatchObject(drifted);
});

it('a restore test makes no claim that could take a free volume', async () => {
  const site = world('pvc-1', 'shop');
  const spec = { storageClassName: 'efs', capacity: { storage: '1Gi' }, csi: { driver: 'efs.csi.aws.com' } };
  await site.port.patch(kinds.claim, { namespace: 'shop', name: 'data' }, { spec: { volumeName: 'pvc-1' } });
  await site.port.patch(kinds.volume, { name: 'pvc-1' }, { spec });
  expect(await readClaimShape(site, move)).toMatchObject({ volume: { storageClassName: 'efs' } });
  site.port.add(kinds.volume, { metadata: { name: 'free' }, spec });
  expect(await readClaimShape(site, move)).toBeNull();
});
