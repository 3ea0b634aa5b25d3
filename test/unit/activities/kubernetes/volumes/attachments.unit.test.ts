import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { createNewPv } from '../../../../../activities/volume-sets/new-pv.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { createClaimOperations } from '../../../../adapters/volume-operations.ts';

const pv = {
  metadata: { name: 'pv', creationTimestamp: '2026-01-02T00:00:00Z' },
  spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-01' } },
};
const failed = { attached: false, attachError: { message: 'InvalidVolume.NotFound' } };

function createCluster(status, node = {}, creationTimestamp = '2020-01-01T00:00:00Z') {
  const [api, pace] = [new FakeKubernetes(), new TestPace()];
  const conditions = [{ type: 'Ready', status: 'True' }];
  api.add(kinds.node, { metadata: { name: 'a' }, spec: {}, status: { conditions, ...node } });
  const spec = { nodeName: 'a', source: { persistentVolumeName: 'pv' } };
  api.add(kinds.attachment, { metadata: { name: 'csi-1', creationTimestamp }, spec, status });
  return { api, pace, activities: createClaimOperations({ clusters: { cluster: () => api }, pace }) };
}

function waitQuiet({ api, activities }) {
  api.add(kinds.volume, pv);
  return activities.waitWorkloadQuiet({ namespace: 'shop', claim: 'data', volumeName: 'pv', limitSeconds: 10 });
}

async function createPv({ api, pace }) {
  const pvc = {
    bind: 'reserve',
    source: { kind: 'ebs-volume', volumeId: 'vol-01' },
    newPv: { definition: pv, formerPolicy: null },
  };
  await createNewPv({ port: api, pace, holder: { recoveryId: 'r', workflowId: 'w' } }, {}, pvc, undefined);
  return (await api.read(kinds.volume, { name: 'pv' })).metadata;
}

it('deletes a failed attachment that no pod needs', async () => {
  expect(await waitQuiet(createCluster(failed))).toContain('its volume is detached');
});

it.each([
  ['has succeeded', { ...failed, attached: true }, {}],
  ['is in progress', { attached: false }, {}],
  ['is in use', failed, { volumesInUse: ['kubernetes.io/csi/ebs.csi.aws.com^vol-01'] }],
  ['is on an unreachable node', failed, { conditions: [{ type: 'Ready', status: 'Unknown' }] }],
])('keeps an attachment that %s', async (_title, status, node) => {
  await expect(waitQuiet(createCluster(status, node))).rejects.toThrow('still attached to a');
});

it('waits for the attachment of a deleted PV once its name has a new volume, also in a retry', async () => {
  const cluster = createCluster({ attached: true });
  await expect(createPv(cluster)).rejects.toThrow('the deleted PV pv is still attached to a');
  await expect(createPv(cluster)).rejects.toThrow('the deleted PV pv is still attached to a');
  cluster.pace.onSleep = () => cluster.api.remove(kinds.attachment, { name: 'csi-1' });
  expect(await createPv(cluster)).toMatchObject({ name: 'pv' });
});

it('does not wait for the attachment of the new PV', async () => {
  expect(await createPv(createCluster({ attached: true }, {}, '2099-01-01T00:00:00Z'))).toMatchObject({ name: 'pv' });
});
