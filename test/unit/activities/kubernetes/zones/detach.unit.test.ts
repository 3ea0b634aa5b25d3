import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { detachStrayVolumes } from '../../../../../activities/kubernetes/volumes/detach-volumes.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

/** The attacher reports each VolumeAttachment on node `old` as attached. */
function createCluster(ready = 'True') {
  const cluster = new FakeKubernetes();
  const attachedTo: string[] = [];
  cluster.add(kinds.node, {
    metadata: { name: 'old' },
    spec: {},
    status: { conditions: [{ type: 'Ready', status: ready }] },
  });
  cluster.add(kinds.volume, {
    metadata: { name: 'pv', annotations: { 'rekindle.io/last-node': 'old' } },
    spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0123456789abcdef0' } },
  });
  cluster.create = async (kind, object) => {
    attachedTo.push(object.spec.nodeName);
    return cluster.add(kind, { ...object, status: { attached: true } });
  };
  const input = { recoveryId: 'r2', workflowId: 'w', volumes: [{ pvName: 'pv', node: 'old' }], limitSeconds: 10 };
  const attach = (nodeName, attached, annotations = {}) =>
    cluster.add(kinds.attachment, {
      metadata: { name: `on-${nodeName}`, annotations },
      spec: { nodeName, source: { persistentVolumeName: 'pv' } },
      status: { attached },
    });
  return { cluster, attachedTo, attach, detach: () => detachStrayVolumes(cluster, input, new TestPace()) };
}

it.each([
  ['is waiting for it', false, ['old']],
  ['has it', true, []],
])('detaches a volume only if needed when another node %s', async (_title, attached, expected) => {
  const { cluster, attachedTo, attach, detach } = createCluster();
  attach('new', attached);
  await detach();
  expect(attachedTo).toEqual(expected);
  expect(await cluster.list(kinds.attachment)).toMatchObject([{ spec: { nodeName: 'new' } }]);
});

it('deletes the VolumeAttachment of an interrupted run, and leaves that of a pod', async () => {
  for (const [annotations, left] of [
    [{ 'rekindle.io/recovery': 'r1' }, 0],
    [{}, 1],
  ]) {
    const { cluster, attach, detach } = createCluster();
    attach('old', true, annotations);
    await detach();
    expect(await cluster.list(kinds.attachment)).toHaveLength(left);
  }
});

it('detaches nothing from a node whose kubelet is silent', async () => {
  const { attachedTo, detach } = createCluster('Unknown');
  await expect(detach()).rejects.toThrow('has not confirmed');
  expect(attachedTo).toEqual([]);
});
