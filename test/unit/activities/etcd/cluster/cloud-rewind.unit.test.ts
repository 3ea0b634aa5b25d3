import { describe, expect, it } from 'vitest';
import type { AutoScalingRegion } from '../../../../../activities/aws/autoscaling/port.ts';
import { describeCloudImpact } from '../../../../../activities/etcd/cluster/cloud-rewind.ts';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeEc2Region } from '../../../../adapters/fake-ec2.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

async function world() {
  const kubernetes = new FakeKubernetes();
  const ec2 = new FakeEc2Region();
  const volume = {
    volumeId: 'vol-00000000000000001',
    state: 'available',
    shape: { type: 'gp3', sizeGiB: 1, iops: null, throughputMiBps: null, encrypted: false, kmsKeyId: null },
    zone: 'us-east-1a',
    createdAt: null,
    sourceSnapshotId: null,
    attachments: [],
    tags: { CSIVolumeName: 'pvc-old' },
  } as const;
  ec2.volumes.set(volume.volumeId, volume);
  kubernetes.add(kinds.volume, {
    metadata: { name: 'pvc-new' },
    spec: { csi: { volumeHandle: 'vol-0123456789abcdef0' } },
  });
  for (const [name, id] of [
    ['node-old', 'i-00000001'],
    ['node-new', 'i-00000002'],
  ]) {
    kubernetes.add(kinds.node, { metadata: { name: name ?? '' }, spec: { providerID: `aws:///us-east-1a/${id}` } });
  }
  const members = ['i-00000001', 'i-00000002', 'i-00000003'].map((instanceId) => ({
    instanceId,
    zone: 'us-east-1a',
    lifecycle: 'InService',
  }));
  const autoScaling = { groups: async () => [{ name: 'workers', members }] } as unknown as AutoScalingRegion;
  const around = { kubernetes, ec2, autoScaling, groups: ['workers'], signal: new AbortController().signal };
  const input = {
    cluster: 'prod',
    region: 'us-east-1',
    lostVolumes: ['pvc-new'],
    returningVolumes: ['pvc-old', 'pvc-gone'],
    lostNodes: ['node-new'],
    returningNodes: ['node-gone'],
  };
  return { around, input, volume, kubernetes };
}

describe('what a rewind leaves in the cloud', () => {
  it('is volumes without an object, objects without a volume, and instances without a Node', async () => {
    const { around, input, volume } = await world();
    expect(await describeCloudImpact(around, input)).toEqual([
      expect.stringMatching(/vol-0123456789abcdef0 is orphaned.* pvc-new/),
      expect.stringMatching(new RegExp(`pvc-old is recreated.* ${volume.volumeId} still exists`)),
      expect.stringMatching(/pvc-gone is recreated.* no EBS volume/),
      expect.stringContaining('i-00000002 of workers has no Node'),
      expect.stringContaining('i-00000003 of workers has no Node'),
      expect.stringContaining('Node node-gone is recreated'),
    ]);
  });

  it('is told of volumes by their tag while the API is unreachable, and of instances not at all', async () => {
    const { around, input } = await world();
    const kubernetes = Object.assign(new FakeKubernetes(), {
      list: async () => {
        throw new RekindleError('unavailable', 'no answer');
      },
    });
    const lines = await describeCloudImpact({ ...around, kubernetes }, { ...input, lostVolumes: ['pvc-old'] });
    expect(lines[0]).toMatch(/vol-\w+ is orphaned.* pvc-old/);
    expect(lines.join()).not.toMatch(/instance i-/i);
  });
});
