import { randomUUID } from 'node:crypto';
import { expect, it } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { createLeftoverActivities } from '../../../../activities/leftovers/activities.ts';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import { storedForm, withReportHmac } from '../../../../config/keys/report-hmac.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { FakeEc2Region } from '../../../adapters/fake-ec2.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { FakeS3Region } from '../../../adapters/fake-s3.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const namespace = 'shop';
const place = { cluster: 'prod', region: 'us-east-1', bucket: 'artefacts', ownNames: ['prod-eks', 'prod'] };
const keys = new KeyRing([{ id: 'k', bytes: Buffer.alloc(32, 'k') }]);
const denied = new RekindleError('forbidden', 'UnauthorizedOperation');
const pvcs = ['data', 'uploads'];

const createPv = (name: string, volumeHandle: string, pvc: string, phase: string) => ({
  metadata: { name },
  spec: { claimRef: { namespace, name: pvc, uid: 'u' }, csi: { driver: 'ebs.csi.aws.com', volumeHandle } },
  status: { phase },
});

async function storeReport(): Promise<FakeS3Region> {
  const s3 = new FakeS3Region(place.bucket);
  const [workflowId, recoveryId] = ['namespace-restore/prod/shop', randomUUID()];
  const replacedVolumes = pvcs.map((pvc) => ({
    namespace,
    pvc,
    volumeId: `vol-new-${pvc}`,
    oldVolumeId: `vol-${pvc}`,
    snapshotIds: [],
  }));
  const body = withReportHmac(keys, storedForm({ workflowId, recoveryId, replacedVolumes }));
  await s3.putIfAbsent({
    bucket: place.bucket,
    key: `reports/${workflowId}/${recoveryId}/report.json`,
    body,
    metadata: {},
  });
  return s3;
}

/** A restore has left a volume and a Released PV of each PVC. */
async function createWorld(tags = {}) {
  const [cluster, ec2, s3] = [new FakeKubernetes(), new FakeEc2Region(), await storeReport()];
  for (const pvc of pvcs) {
    ec2.addVolume({ volumeId: `vol-${pvc}`, tags });
    cluster.add(kinds.volume, createPv(`pv-${pvc}`, `vol-${pvc}`, pvc, 'Released'));
    cluster.add(kinds.volume, createPv(`pv-new-${pvc}`, `vol-new-${pvc}`, pvc, 'Bound'));
  }
  const { findLeftovers, removeLeftovers } = createLeftoverActivities({
    clusters: cluster.clusters,
    regions: { region: () => ec2 },
    stores: s3.regions,
    keys: () => keys,
    pace: new TestPace(),
  });
  return {
    cluster,
    ec2,
    listDenials: async () => (await findLeftovers(place)).leftovers.map(({ denial }) => denial),
    remove: () =>
      removeLeftovers({
        ...place,
        leftovers: pvcs.map((pvc) => ({ kind: 'volume', id: `vol-${pvc}`, namespace, pvc })),
      }),
    listLeft: () => [
      ...ec2.volumes.keys(),
      ...pvcs.map((pvc) => `pv-${pvc}`).filter((name) => cluster.has(kinds.volume, { name })),
    ],
  };
}

it.each([
  [{}, /create-tags .*vol-data .*cluster\/prod-eks,Value=owned/],
  [{ 'kubernetes.io/cluster/prod-eks': 'owned' }, /cloudformation deploy .*Cleanup=true/],
  [{ 'eks:eks-cluster-name': 'prod-eks' }, /cloudformation deploy .*Cleanup=true/],
])('keeps the PV of a volume that IAM protects, and advises by its tags %j', async (tags, advice) => {
  const { ec2, listDenials, remove, listLeft } = await createWorld(tags);
  ec2.dryRunDeletion = (_kind, id) => (id === 'vol-data' ? Promise.reject(denied) : Promise.resolve());
  expect(await listDenials()).toEqual([expect.stringMatching(advice), undefined]);
  await remove();
  expect(listLeft()).toEqual(['vol-data', 'pv-data']);
});

it('keeps the volume of a PV that an admission policy protects', async () => {
  const { cluster, listDenials, remove, listLeft } = await createWorld();
  cluster.refuseChange = ({ ref }) =>
    ref.name === 'pv-data' ? new RekindleError('admission-refused', 'legal-hold') : null;
  expect(await listDenials()).toEqual([expect.stringContaining('legal-hold'), undefined]);
  await remove();
  expect(listLeft()).toEqual(['vol-data', 'pv-data']);
});

it('keeps both and continues if EC2 rejects a deletion after its dry run', async () => {
  const { ec2, remove, listLeft } = await createWorld();
  const deleteVolume = ec2.deleteVolume.bind(ec2);
  ec2.deleteVolume = (id) => (id === 'vol-data' ? Promise.reject(denied) : deleteVolume(id));
  expect(await remove()).toContain(denied.message);
  expect(listLeft()).toEqual(['vol-data', 'pv-data']);
});

it('deletes nothing while a dry run gets no answer', async () => {
  const { ec2, remove, listLeft } = await createWorld();
  ec2.dryRunDeletion = () => Promise.reject(new RekindleError('throttled', 'RequestLimitExceeded'));
  await expect(remove()).rejects.toMatchObject({ code: 'throttled' });
  expect(listLeft()).toHaveLength(4);
});

it('keeps a volume that another PVC takes during the step', async () => {
  const { cluster, ec2, remove, listLeft } = await createWorld();
  ec2.dryRunDeletion = async () =>
    void cluster.add(kinds.volume, createPv('analysis', 'vol-uploads', 'analysis', 'Bound'));
  await expect(remove()).rejects.toMatchObject({ code: 'conflict' });
  await remove();
  expect(listLeft()).toEqual(['vol-uploads', 'pv-uploads']);
});

it('deletes the PV of a volume that an interrupted attempt has deleted', async () => {
  const { ec2, remove, listLeft } = await createWorld();
  await ec2.deleteVolume('vol-data');
  await remove();
  expect(listLeft()).toEqual([]);
});
