import { expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { clusterBackups } from '../../../../../workflows/services/restore-points/workflow.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { LookedAt } from '../readiness/looked-at.ts';

function look(world: LookedAt) {
  return withActivities(world, () => clusterBackups({ cluster: 'prod', namespace: null, claim: null, proofs: [] }));
}

it('the VolumeSnapshot of a claim that is gone can be restored: EC2 is asked for its snapshot by name', async () => {
  const world = new LookedAt(['shop']);
  const { snapshotId: snapshotHandle } = world.ec2.addSnapshot({ volumeId: 'vol-0f' });
  const add = (kind: Kind, object: object) => world.backup.cluster.add(kind, object as KubernetesObject);
  add(kinds.volumeSnapshot, {
    ...{ metadata: { namespace: 'shop', name: 'monday' }, spec: { source: { persistentVolumeClaimName: 'gone' } } },
    status: { boundVolumeSnapshotContentName: 'content' },
  });
  add(kinds.volumeSnapshotContent, {
    metadata: { name: 'content' },
    spec: {
      ...{ deletionPolicy: 'Retain', driver: 'ebs.csi.aws.com', source: { volumeHandle: 'vol-0f' } },
      volumeSnapshotRef: { namespace: 'shop', name: 'monday' },
    },
    status: { readyToUse: true, snapshotHandle },
  });
  const { points, unread } = await look(world);
  expect(unread).toEqual([]);
  expect(points).toContainEqual(
    expect.objectContaining({ name: snapshotHandle, claim: 'shop/gone', usable: true, because: null }),
  );
});
