/** Which of the data that is found is taken for the claim's, and what the plan says of it. */
import { describe, expect, it } from 'vitest';
import type { KubernetesDefinition } from '../../../../../activities/kubernetes/api/objects.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import {
  alive,
  claim,
  cluster,
  clusterSnapshot,
  consumer,
  gone,
  living,
  lost,
  none,
  proceeding,
  searched,
  snapshot,
  verdict,
  volume,
} from './rebind-facts.ts';

type Change = NonNullable<Parameters<typeof verdict>[0]>;

const objectless: Change = { seen: { ...gone, consumers: [consumer] }, ec2Volume: null, volumeIdBasis: null };
const generated = 'pvc-0a1b2c3d-0000-4000-8000-0123456789ab';
const withoutPv = (volumeName: string): Change => {
  return {
    seen: { claim: { ...claim, phase: 'Lost', volumeName }, volume: null },
    ec2Volume: null,
    volumeIdBasis: null,
  };
};
const savedPv = (handle: string) =>
  [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'pvc-1' },
      spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: handle } },
    },
  ] as unknown as readonly KubernetesDefinition[];

/** What the data comes from, or the code; with a `?` where a person must confirm it. */
function sourceOf(change: Change, input: Partial<VolumeRebindInput> = {}): string {
  const decided = verdict(change, input);
  if (decided.kind !== 'proceed') return decided.code;
  const { source } = decided.work;
  const from = source.kind === 'ebs-volume' ? source.volumeId : 'snapshot';
  return decided.draft.approvalBecause === undefined ? from : `${from}?`;
}

describe('the living volume', () => {
  const older = { createdAt: '2025-10-01T00:00:00Z' };
  const ec2Snapshots = { ...none, candidates: [{ ...snapshot, startedAt: '2025-01-01T00:00:00Z' }] };
  it.each<[string, Change, string]>([
    [
      'is confirmed where its PersistentVolume has a name that is used again',
      { ...withoutPv('pvc-1'), ...searched(living('vol-1', { tags: { CSIVolumeName: 'pvc-1' } })) },
      'vol-1?',
    ],
    [
      'is taken where it names no PersistentVolume at all',
      { ...withoutPv(generated), ...searched(living('vol-1')) },
      'vol-1',
    ],
    [
      'is taken where our cluster is one of two that its tags name',
      { ...objectless, ec2Snapshots, ...searched(living('vol-1', { clusters: ['south', 'prod'] })) },
      'vol-1',
    ],
    [
      'is the one that the saved definition names, whatever the order',
      {
        ...objectless,
        ec2Snapshots,
        ...searched(living('vol-1', older), living('vol-2', older)),
        saved: savedPv('vol-2'),
        savedAt: '2025-12-02T00:00:00Z',
      },
      'vol-2',
    ],
    [
      'is not the saved one where only the other one is younger than the definition',
      {
        ...objectless,
        ...searched(living('vol-2', older), living('vol-1')),
        saved: savedPv('vol-2'),
        savedAt: '2025-11-02T00:00:00Z',
      },
      'volume-ambiguous',
    ],
    [
      'is left alone where its PersistentVolume is reserved for nobody in particular',
      { seen: { volume: { ...volume, claimUid: null } }, ec2Volume: alive },
      'volume-not-lost',
    ],
  ])('%s', (_title, change, expected) => {
    expect(sourceOf(change)).toBe(expected);
  });

  it('is not bound again to the claim that has it, also by force', () => {
    const change = { ec2Volume: alive, ...searched(living('vol-01')) };
    expect(sourceOf(change, { volumeId: 'vol-01', force: true })).toBe('volume-not-lost');
  });

  it('is bound where it lies, whatever zone is asked for', () => {
    const { work, draft } = proceeding({ ...objectless, ...searched(living('vol-1')) }, { zone: 'us-east-1b' });
    expect(JSON.stringify(work.volumeObject)).toContain('us-east-1a');
    expect(draft.warnings.join()).toContain('cannot move to us-east-1b');
  });

  it('that another claim had is no loss of this one, and is named beside the snapshot', () => {
    const other = searched(living('vol-01', { tags: { CSIVolumeName: 'pvc-2' } }));
    const change: Change = { ...withoutPv(generated), ...other, ec2Volume: alive, volumeIdBasis: 'saved definition' };
    const { reason, draft } = proceeding(change);
    expect(reason).toMatch(/^the id of the old volume is unknown; snap-1/);
    expect(draft.warnings.join()).toContain('vol-01 (created');
    expect(proceeding(change, { force: true }).reason).toMatch(/^EC2 reports vol-01 as available/);
  });

  it('that is named is judged by its own tags alone', () => {
    const both = searched(
      living('vol-2', { clusters: ['south'] }),
      living('vol-1', { matches: ['named', 'created-for-claim'] }),
    );
    const { draft } = proceeding({ ...objectless, ...both }, { volumeId: 'vol-1' });
    expect(draft.approvalBecause).toBeUndefined();
    expect(draft.warnings.join()).not.toContain('no tag or record confirms');
  });
});

describe('a snapshot', () => {
  const tagged = { ...snapshot, matches: ['created-for-claim' as const], clusters: ['prod'] };
  const later = { createdAt: '2026-01-01T00:30:00Z' };

  it('of our cluster by its name needs nothing else to speak for it', () => {
    expect(sourceOf({ ec2Snapshots: { ...none, candidates: [tagged] } })).toBe('snapshot');
  });

  it.each<[string, Change, Partial<VolumeRebindInput>, string]>([
    [
      'with an approval while a volume lives that is not known to be older',
      searched(living('vol-9', { createdAt: null })),
      {},
      'snapshot?',
    ],
    [
      'at the word of whoever names it, whatever lives',
      searched(living('vol-9', later)),
      { snapshotId: 'snap-1' },
      'snapshot',
    ],
    [
      'without an approval where the PersistentVolume tells whose it is and what lives is older',
      { seen: { claim: null }, ...searched(living('vol-9')) },
      {},
      'snapshot',
    ],
  ])('is restored %s', (_how, change, input, expected) => {
    expect(sourceOf(change, input)).toBe(expected);
  });

  it('is the newest of the claim, whichever volume another snapshot remembers', () => {
    const newer = { ...tagged, snapshotId: 'snap-2', volumeId: 'vol-02', startedAt: '2026-01-01T00:10:00Z' };
    const ec2Snapshots = { ...none, candidates: [tagged, newer] };
    const { work, draft } = proceeding({ seen: gone, ec2Snapshots, volumeIdBasis: 'snapshot' });
    expect(work.source).toMatchObject({ volume: { snapshotId: 'snap-2' } });
    expect(draft.approvalBecause).toBeUndefined();
  });

  it.each<[string, Change, RegExp]>([
    ['the PersistentVolume', {}, /^vol-01 was not found in EC2 \([^)]*\); snap-1/],
    [
      'a saved definition',
      { volumeIdBasis: 'saved definition', savedAt: 'yesterday' },
      /, identified by the definition saved yesterday; snap-1/,
    ],
    [
      'one saved at an unknown time',
      { volumeIdBasis: 'saved definition' },
      /, identified by the definition saved earlier; snap-1/,
    ],
    ['another snapshot', { volumeIdBasis: 'snapshot' }, /, identified by a snapshot of the PVC; snap-1/],
    ['nothing', { ec2Volume: null, volumeIdBasis: null, seen: gone }, /^the id of the old volume is unknown; snap-1/],
  ])('is restored for a lost volume that %s names, and the reason says so', (_what, change, reason) => {
    expect(proceeding(change).reason).toMatch(reason);
  });

  it('that is missing is told with the claim', () => {
    expect(verdict({ ec2Snapshots: none })).toMatchObject({ message: expect.stringContaining('production/data-db-0') });
  });
});

describe('nothing but what a person must know is in the warnings', () => {
  const scaled = expect.stringContaining('is scaled to 0 and back to 1');
  it('of a new volume: the workload and the policy', () => {
    const all = [scaled, expect.stringContaining('reclaim policy Retain')];
    expect(proceeding().draft.warnings).toEqual(all);
    expect(proceeding({ ec2Volume: lost }, { force: true }).draft.warnings).toEqual(all);
  });

  it('of a living volume that is bound again: the workload', () => {
    expect(proceeding({ ...withoutPv('pvc-1'), ec2Volume: alive }).draft.warnings).toEqual([scaled]);
  });
});

it('a claim is known by a snapshot that the cluster has, or that more than the operator connects with it', () => {
  const nothing = { seen: gone, ec2Volume: null, ec2Snapshots: none };
  const cluster2 = { supported: true, snapshots: [{ ...clusterSnapshot('any'), matches: ['claim' as const] }] };
  expect(sourceOf({ ...nothing, clusterSnapshots: cluster2 })).toBe('no-snapshot');
  const both = { ...snapshot, matches: ['named' as const, 'created-for-claim' as const] };
  expect(sourceOf({ ...nothing, ec2Snapshots: { ...none, candidates: [both] } }, { snapshotId: 'snap-1' })).toBe(
    'snapshot',
  );
  const left = { ...cluster, claim: { ...claim, phase: 'Lost' }, volume: null, consumers: [] };
  expect(sourceOf({ ...nothing, seen: left })).toBe('no-snapshot');
});
