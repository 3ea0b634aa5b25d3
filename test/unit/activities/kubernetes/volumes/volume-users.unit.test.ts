import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { readVolumeUsers } from '../../../../../activities/kubernetes/volumes/activities.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const volumeId = 'vol-0123456789abcdef0';
const asked = { cluster: 'prod', volumeIds: [volumeId], instanceIds: ['i-01'] };

it('every PersistentVolume of a volume is found, by CSI and in-tree handles', async () => {
  const cluster = new FakeKubernetes();
  const add = (name: string, spec: Record<string, unknown>) => cluster.add(kinds.volume, { metadata: { name }, spec });
  add('csi', { csi: { driver: 'ebs.csi.aws.com', volumeHandle: volumeId }, claimRef: { namespace: 'a', name: 'b' } });
  add('in-tree', { awsElasticBlockStore: { volumeID: `aws://us-east-1a/${volumeId}` } });
  add('other', { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0123456789abcdef1' } });
  add('nfs', { nfs: { server: 'x' } });
  const { objects } = await readVolumeUsers(cluster, asked, AbortSignal.timeout(5_000));
  expect(objects).toMatchObject([
    { name: 'csi', claim: { namespace: 'a', name: 'b' } },
    { name: 'in-tree', claim: null },
  ]);
});

it('an instance is a node by its provider id alone; nodes without one are told', async () => {
  const cluster = new FakeKubernetes();
  const add = (name: string, providerID?: string) =>
    cluster.add(kinds.node, { metadata: { name }, spec: { providerID } });
  add('i-01');
  add('node-1', 'aws:///us-east-1a/i-01');
  add('node-2', 'aws:///us-east-1a/i-02');
  expect(await readVolumeUsers(cluster, asked, AbortSignal.timeout(5_000))).toMatchObject({
    nodes: [{ instanceId: 'i-01', name: 'node-1' }],
    nodesWithoutInstance: ['i-01'],
  });
});
