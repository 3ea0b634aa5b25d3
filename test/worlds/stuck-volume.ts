/** A cluster in memory in which EC2 has just denied the CSI driver the detach of vol-01 from node-1. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { attachmentName } from '../../sandbox/controllers/csi/volume-source.ts';
import { FakeKubernetes } from '../adapters/fake-kubernetes.ts';
import { TestPace } from '../adapters/test-pace.ts';

const driver = 'ebs.csi.aws.com';
const denial = 'Could not detach volume "vol-01" from node "i-1": api error UnauthorizedOperation';

export function createStuckVolume({ mayPatch = true, deletedId = 'vol-01' } = {}) {
  const [port, pace] = [new FakeKubernetes(), new TestPace()];
  const pv = port.add(kinds.volume, {
    metadata: { name: 'pv', creationTimestamp: '2025-01-01T00:00:00Z' },
    spec: {
      csi: { driver, volumeHandle: 'vol-01' },
      claimRef: { namespace: 'shop', name: 'data' },
      persistentVolumeReclaimPolicy: 'Retain',
    },
  });
  const { metadata: attachment } = port.add(kinds.attachment, {
    metadata: {
      name: attachmentName({ driver, handle: 'vol-01' }, 'node-1'),
      annotations: { 'csi.alpha.kubernetes.io/node-id': 'i-1' },
      finalizers: ['external-attacher/ebs-csi-aws-com'],
      creationTimestamp: '2025-01-02T00:00:00Z',
      deletionTimestamp: new Date(pace.now()).toISOString(),
    },
    spec: { attacher: driver, nodeName: 'node-1', source: { persistentVolumeName: 'pv' } },
    status: { attached: true, detachError: { message: denial } },
  });
  const patch = port.patch.bind(port);
  port.patch = async (kind, ref, body, when) => {
    if (kind === kinds.attachment && !mayPatch) throw new RekindleError('forbidden', 'cannot patch volumeattachments');
    const patched = await patch(kind, ref, body, when);
    if (patched.metadata.deletionTimestamp && !patched.metadata.finalizers?.length) await port.remove(kind, ref);
    return patched;
  };
  const ec2 = { volume: async (id: string) => (id === deletedId ? { notFound: id } : { state: 'available' }) };
  return { port, ec2, pace, pv, attachment, holder: { cluster: 'prod', recoveryId: 'run', workflowId: 'id' } };
}
