/** What our cluster is called in the tags of volumes and snapshots, and so which of them are ours. */
import { describe, expect, it } from 'vitest';
import { clustersOf } from '../../../../../contracts/cluster-tags.ts';
import { gone, lost, none, proceeding, snapshot, verdict } from './rebind-facts.ts';

const generated = 'pvc-0a1b2c3d-0000-4000-8000-0123456789ab';

type Change = NonNullable<Parameters<typeof verdict>[0]>;

const found = (...candidates: readonly (typeof snapshot)[]) => ({ ec2Snapshots: { ...none, candidates } });
const ofName = (name: string) => ({ clusters: [name], tags: { KubernetesCluster: name } });
const lostVolume = (name: string) => ({ ec2Volume: { ...lost, tags: { KubernetesCluster: name } } });

function clusterOfNew(change: Change) {
  const { source } = proceeding(change).work;
  return source.kind === 'ebs-snapshot' ? clustersOf(source.volume.tags ?? {}) : source.kind;
}

describe('the new volume names', () => {
  it.each<[string, Change, string]>([
    ['our cluster as the inventory does, where no tag speaks of it', {}, 'prod'],
    ['our cluster as the lost volume did', lostVolume('eks-7'), 'eks-7'],
    ['our cluster as a snapshot of the very volume does', found({ ...snapshot, ...ofName('eks-7') }), 'eks-7'],
    [
      'no other cluster of the inventory, although Velero left its name on the lost volume',
      lostVolume('north'),
      'prod',
    ],
    [
      'our cluster although it is made from a snapshot of another one',
      found({
        ...snapshot,
        ...ofName('south'),
        matches: ['velero-pv'],
        tags: { KubernetesCluster: 'south', 'velero.io/pv': generated },
      }),
      'prod',
    ],
  ])('%s', (_title, change, name) => {
    expect(clusterOfNew(change)).toEqual([name]);
  });
});

describe('a snapshot that is known by the name of the claim alone', () => {
  const copy = {
    ...snapshot,
    snapshotId: 'copy',
    matches: ['created-for-claim'],
    startedAt: '2026-01-01T00:30:00Z',
  } as const;

  it('is ours where it names the cluster as a snapshot of the very volume does', () => {
    const both = found({ ...snapshot, ...ofName('eks-7') }, { ...copy, ...ofName('eks-7') });
    expect(proceeding(both).work.source).toMatchObject({ volume: { snapshotId: 'copy' } });
  });

  it('is not ours where that name is of another cluster of the inventory', () => {
    const restored = {
      ...found({ ...snapshot, ...ofName('north') }, { ...copy, ...ofName('north') }),
      ...lostVolume('north'),
    };
    expect(proceeding(restored).work.source).toMatchObject({ volume: { snapshotId: 'snap-1' } });
    expect(verdict({ ...found({ ...copy, ...ofName('north') }), ...lostVolume('north') })).toMatchObject({
      code: 'snapshot-foreign-cluster',
    });
  });

  it('says nothing of our cluster where it alone names the lost volume', () => {
    const change = { ...found({ ...copy, ...ofName('eks-7') }), ...lostVolume('eks-7'), seen: gone };
    expect(verdict({ ...change, volumeIdBasis: 'snapshot' })).toMatchObject({ code: 'snapshot-foreign-cluster' });
  });
});
