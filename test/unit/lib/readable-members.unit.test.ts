import { beforeEach, describe, expect, it } from 'vitest';
import { createEc2Activities } from '../../../activities/aws/ec2/activities.ts';
import { snapshotOf, volumeOf } from '../../../activities/aws/ec2/translate.ts';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { createSnapshotActivities } from '../../../activities/kubernetes/csi-snapshots/activities.ts';
import { createClaimActivities } from '../../../activities/kubernetes/volumes/activities.ts';
import { readableMembers } from '../../../lib/readable-members.ts';
import { FakeEc2Region } from '../../adapters/fake-ec2.ts';
import { FakeKubernetes } from '../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../adapters/test-pace.ts';

let cluster: FakeKubernetes;
let ec2: FakeEc2Region;
const pace = new TestPace();
const claim = { namespace: 'production', name: 'data' };
const volumeId = 'vol-0123456789abcdef0';

beforeEach(() => {
  cluster = new FakeKubernetes();
  ec2 = new FakeEc2Region();
});

describe('one broken member does not hide the others:', () => {
  it('of the VolumeSnapshotContents and VolumeSnapshots of a cluster', async () => {
    const spec = { driver: 'x', deletionPolicy: 'Delete', source: { volumeHandle: volumeId }, volumeSnapshotRef: {} };
    cluster.add(kinds.volumeSnapshotContent, { metadata: { name: 'good' }, spec });
    cluster.add(kinds.volumeSnapshotContent, { metadata: { name: 'late' }, spec, status: { creationTime: 1e300 } });
    cluster.add(kinds.volumeSnapshotContent, { metadata: { name: 'empty' } });
    cluster.add(kinds.volumeSnapshot, { metadata: { name: 'bare', namespace: claim.namespace } });
    const { listClusterSnapshots } = createSnapshotActivities({ clusters: cluster.clusters, pace });
    const { snapshots, skipped } = await listClusterSnapshots({ cluster: 'prod', claim, volumeHandle: volumeId });
    expect(snapshots).toMatchObject([{ content: { name: 'good' } }]);
    expect(skipped).toEqual([
      expect.stringMatching(/^VolumeSnapshotContent late: /),
      expect.stringMatching(/^VolumeSnapshotContent empty: /),
      expect.stringMatching(/^VolumeSnapshot bare: /),
    ]);
  });

  it('of the PersistentVolumes of a cluster', async () => {
    const csi = { driver: 'ebs.csi.aws.com', volumeHandle: volumeId };
    cluster.add(kinds.volume, { metadata: { name: 'bare' } });
    cluster.add(kinds.volume, { metadata: { name: 'good' }, spec: { csi } });
    const { readVolumeUsers } = createClaimActivities({ clusters: cluster.clusters, pace });
    const { objects, skipped } = await readVolumeUsers({ cluster: 'prod', volumeIds: [volumeId], instanceIds: [] });
    expect(objects).toMatchObject([{ name: 'good' }]);
    expect(skipped).toEqual([expect.stringMatching(/^PV bare: /)]);
  });

  it('of the volumes and snapshots of EC2: a time that is none is unknown', async () => {
    const time = new Date('no time');
    const tags = [{ Key: 'kubernetes.io/created-for/pv/name', Value: 'pvc-1' }];
    ec2.volumes.set('a', volumeOf({ VolumeId: volumeId, CreateTime: time, State: 'available', Tags: tags }));
    ec2.known.set('b', {
      ...snapshotOf({ SnapshotId: 'snap-1', StartTime: time, Tags: tags }),
      ownerAccountId: ec2.accountId,
    });
    const { findVolumes, findSnapshots } = createEc2Activities({ regions: ec2.regions, pace });
    const asked = { region: 'us-east-1', claim };
    expect((await findVolumes({ ...asked, pvNames: ['pvc-1'], volumeIds: [] })).candidates).toMatchObject([
      { volumeId, createdAt: null },
    ]);
    expect((await findSnapshots({ ...asked, pvName: 'pvc-1' })).candidates).toMatchObject([{ startedAt: null }]);
  });
});

it('at most ten broken members are told, each with one short line', () => {
  const fail = (): never => {
    throw new Error(`${'x'.repeat(500)}\nsecond line`);
  };
  const { values, skipped } = readableMembers(
    Array.from({ length: 14 }, (_, index) => index),
    fail,
    String,
  );
  expect(values).toEqual([]);
  expect(skipped).toHaveLength(11);
  expect(skipped[0]).toBe(`0: ${'x'.repeat(200)}`);
  expect(skipped.at(-1)).toBe('and 4 more');
});
