/** Volumes that a restore into another cluster makes by itself, because Velero would make them in a zone that is not there. */
import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate, SnapshotSearchResult } from '../../../../../activities/aws/ec2/contract.ts';
import type { SnapshotVolume } from '../../../../../activities/restore/core/contract.ts';
import {
  movePreconditions,
  planVolumeMoves,
} from '../../../../../workflows/scenarios/cross-cluster-restore/move-volumes.ts';

const driver = 'ebs.csi.aws.com';

function movedFrom(snapshotId: string, change: Partial<SnapshotVolume> = {}): SnapshotVolume {
  const name = `pv-of-${snapshotId}`;
  return {
    ...{ snapshotId, type: 'gp3', iops: 4000, fromZone: 'us-east-1a', zone: 'us-west-2a' },
    volume: { metadata: { name }, spec: { csi: { driver, volumeHandle: 'vol-old' } } },
    claim: { metadata: { namespace: 'shop', name: `claim-of-${snapshotId}` }, spec: { volumeName: name } },
    namespace: { name: 'shop', labels: { team: 'shop' }, annotations: {} },
    ...change,
  };
}

/** What EC2 says of the one snapshot that it was asked for. */
function found(snapshotId: string, change: Partial<SnapshotCandidate> = {}): SnapshotSearchResult {
  const kept = { sizeGiB: 8, encrypted: true, kmsKeyId: 'key', storageTier: 'standard' };
  const candidate = { snapshotId, state: 'completed', ...kept, ...change } as SnapshotCandidate;
  return { vantage: { accountId: '1', region: 'us-west-2' }, candidates: [candidate], missing: [] };
}

describe('a volume in the zone of the mapping', () => {
  it('is like the former one, encrypted as its snapshot, and tagged for whoever looks for it later', () => {
    const [move] = planVolumeMoves('dr', [movedFrom('snap-1')], [found('snap-1')]);
    expect(move?.volume).toEqual({
      ...{ type: 'gp3', iops: 4000, throughputMiBps: null, sizeGiB: 8, encrypted: true, kmsKeyId: 'key' },
      ...{ multiAttach: false, pvName: 'pv-of-snap-1', snapshotId: 'snap-1', zone: 'us-west-2a' },
      name: 'dr-pv-of-snap-1',
      tags: {
        ...{ 'kubernetes.io/cluster/dr': 'owned', KubernetesCluster: 'dr' },
        'kubernetes.io/created-for/pvc/namespace': 'shop',
        'kubernetes.io/created-for/pvc/name': 'claim-of-snap-1',
        'kubernetes.io/created-for/pv/name': 'pv-of-snap-1',
      },
    });
    expect(move).toMatchObject({ formerPolicy: 'Retain', namespace: { labels: { team: 'shop' } } });
  });

  it.each<[string, Partial<SnapshotVolume>, object]>([
    [
      'as large as its claim asks',
      { claim: { ...movedFrom('snap-1').claim, spec: { resources: { requests: { storage: '20Gi' } } } } },
      { sizeGiB: 20 },
    ],
    [
      'as large as its PersistentVolume was',
      { volume: { ...movedFrom('snap-1').volume, spec: { capacity: { storage: '30Gi' } } } },
      { sizeGiB: 30 },
    ],
    [
      'for several nodes where its claim is',
      {
        type: 'io2',
        claim: { ...movedFrom('snap-1').claim, spec: { accessModes: ['ReadWriteMany'], volumeMode: 'Block' } },
      },
      { type: 'io2', multiAttach: true },
    ],
    [
      'for one node where its claim is a file system',
      { type: 'io2', claim: { ...movedFrom('snap-1').claim, spec: { accessModes: ['ReadWriteMany'] } } },
      { multiAttach: false },
    ],
  ])('is %s', (_what, change, expected) => {
    const [move] = planVolumeMoves('dr', [movedFrom('snap-1', change)], [found('snap-1')]);
    expect(move?.volume).toMatchObject(expected);
  });

  it.each<[string, SnapshotSearchResult | undefined]>([
    ['is not completed', found('snap-1', { state: 'pending' })],
    ['is archived', found('snap-1', { storageTier: 'archive' })],
    ['is another one', found('snap-9')],
    ['was not asked for', undefined],
  ])('is not made where the snapshot %s, and the next one gets its own snapshot all the same', (_why, first) => {
    const moved = [movedFrom('snap-1'), movedFrom('snap-2')];
    const snapshots = [first, found('snap-2')] as SnapshotSearchResult[];
    expect(planVolumeMoves('dr', moved, snapshots).map(({ volume }) => volume.snapshotId)).toEqual(['snap-2']);
    const [made] = movePreconditions({ moved, count: 2, snapshots, remapped: false });
    const detail = 'EC2 has no completed snapshot snap-1 of shop/claim-of-snap-1 in this account and region';
    expect(made).toMatchObject({ met: false, blocking: true, detail });
  });
});

describe('before volumes are made in other zones', () => {
  const asked = { moved: [movedFrom('snap-1')], count: 1, snapshots: [found('snap-1')], remapped: false };
  const met = (change: Partial<typeof asked>) => movePreconditions({ ...asked, ...change }).map((one) => one.met);

  it('all snapshots must be there, no more than one run takes, and no namespace mapped', () => {
    expect(met({})).toEqual([true, true]);
    expect(met({ count: 2 })).toEqual([false, true]);
    expect(met({ remapped: true })).toEqual([true, false]);
  });

  it('nothing is demanded where none is made', () => {
    expect(movePreconditions({ moved: [], count: 0, snapshots: [], remapped: true })).toEqual([]);
  });
});
