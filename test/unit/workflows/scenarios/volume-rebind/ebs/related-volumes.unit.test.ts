import { expect, it } from 'vitest';
import { checkExclusivity } from '../../../../../../workflows/scenarios/volume-rebind/ebs/choose-source.ts';
import { findRelatedVolumes } from '../../../../../../workflows/scenarios/volume-rebind/ebs/related-volumes.ts';
import { withActivities } from '../../../../../adapters/workflow-context.ts';
import { alive, cluster, living, searched } from '../rebind-facts.ts';

it('a volume that detaches from a node between two reads is not in use outside the cluster', async () => {
  const ec2Volume = { ...alive, state: 'in-use', attachments: [{ instanceId: 'i-1', state: 'detaching' }] };
  const later = searched(living(alive.volumeId));
  const answer = async (activity, [{ instanceIds }]) =>
    activity === 'findVolumes'
      ? later.volumes
      : { ...later.volumeUsers, nodes: instanceIds.map((instanceId) => ({ instanceId, name: 'node-1' })) };
  const admitted = { input: { cluster: 'prod', namespace: 'shop', pvc: 'data' }, settings: { region: 'us-east-1' } };

  const { volumeUsers } = await withActivities({ answer }, () => findRelatedVolumes(admitted, { cluster, ec2Volume }));

  expect(checkExclusivity(ec2Volume, volumeUsers ?? expect.unreachable(), 'pvc-1')).toEqual({
    kind: 'free',
    doubts: [],
  });
});
