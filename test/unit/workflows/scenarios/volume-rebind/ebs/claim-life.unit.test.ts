import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate } from '../../../../../../activities/aws/ec2/contract.ts';
import type { PvcIdentity } from '../../../../../../contracts/restore-points/lineage.ts';
import { explainEarlierClaim } from '../../../../../../workflows/scenarios/volume-rebind/restore-points/ebs-snapshots.ts';
import { claim, living, lost, none, proceeding, searched, snapshot, volume } from '../rebind-facts.ts';

const generated = 'pvc-0a1b2c3d-0000-4000-8000-0123456789ab';
const other = 'pvc-11111111-1111-4111-8111-111111111111';
/** Known by the name of the claim alone, and taken of a volume that the claim does not have. */
const tagged: SnapshotCandidate = { ...snapshot, matches: ['created-for-claim'], volumeId: 'vol-0a' };
const madeFor = (pv: string) => ({ tags: { 'kubernetes.io/created-for/pv/name': pv } });
const young: PvcIdentity = { claimCreatedAt: '2026-01-01T00:30:00Z', pvName: generated, volumeId: 'vol-01' };
const old: PvcIdentity = { ...young, claimCreatedAt: '2025-12-01T00:00:00Z' };
const gone: PvcIdentity = { ...young, claimCreatedAt: null };

describe('a snapshot is of an earlier claim of the same name', () => {
  it.each<[string, Partial<SnapshotCandidate>, PvcIdentity, string | null]>([
    ['when it is older than the claim', {}, young, 'before the PVC was created'],
    [
      'when it is older by the fraction of a second that one side tells',
      { startedAt: '2026-01-01T00:29:59.999Z' },
      young,
      'before',
    ],
    ['not when it was taken during the life of the claim, of whatever volume', {}, old, null],
    [
      'not when it is of the very volume, which was bound again since',
      { matches: ['volume-id'], volumeId: 'vol-01' },
      young,
      null,
    ],
    ['not when it is of the very PersistentVolume', { matches: ['created-for-claim', 'created-for-pv'] }, young, null],
    [
      'when its PersistentVolume has a name that is used again',
      { matches: ['created-for-claim', 'created-for-pv'] },
      { ...young, pvName: 'data' },
      'before',
    ],
    [
      'when a VolumeSnapshot of that name survived the earlier claim',
      { matches: ['csi-snapshot-handle'] },
      young,
      'before',
    ],
    ['when it names another PersistentVolume than the claim had', madeFor(other), gone, `of PV ${other}`],
    ['not when it names the one that the claim had', madeFor(generated), gone, null],
    ['when it is of another volume than the claim had', {}, gone, 'of volume vol-0a, but the PVC had vol-01'],
    ['not when it is a copy, whose volume means nothing', { volumeId: 'vol-ffffffff' }, gone, null],
    ['when Velero tagged it with another one', { tags: { 'velero.io/pv': other } }, gone, `PV ${other}`],
    [
      'not when nobody knows which PersistentVolume the claim had',
      madeFor(other),
      { ...gone, pvName: null, volumeId: null },
      null,
    ],
    ['not when nobody knows which volume it is of', { volumeId: null }, gone, null],
    ['not when it is of the volume that the claim had', { volumeId: 'vol-01' }, gone, null],
    ['not when it was begun with the claim', { startedAt: young.claimCreatedAt }, young, null],
    ['not when nothing is known of the claim', {}, { claimCreatedAt: null, pvName: null, volumeId: null }, null],
  ])('%s', (_title, change, life, expected) => {
    const told = explainEarlierClaim({ ...tagged, ...change }, life);
    if (expected === null) expect(told).toBeNull();
    else expect(told).toContain(expected);
  });
});

describe('a snapshot of an earlier claim', () => {
  const seen = { claim: { ...claim, createdAt: '2026-01-01T00:30:00Z' } };
  const only = { ...none, candidates: [tagged] };

  it('is taken only with an approval, whatever the policy says', () => {
    expect(proceeding({ seen, ec2Snapshots: only }).draft.approvalBecause).toContain('an earlier PVC of this name');
  });

  it('is never taken while there is one of this claim, however much older', () => {
    const own = { ...snapshot, snapshotId: 'snap-own', startedAt: '2025-12-24T00:00:00Z' };
    const { work, draft } = proceeding({ seen, ec2Snapshots: { ...none, candidates: [tagged, own] } });
    expect(work.source).toMatchObject({ volume: { snapshotId: 'snap-own' } });
    expect(draft.approvalBecause).toMatch(/^snap-1 .* is newer, but is not used/);
  });

  it('is taken at the word of whoever names it, with a warning', () => {
    const { draft } = proceeding({ seen, ec2Snapshots: only }, { snapshotId: tagged.snapshotId });
    expect(draft.approvalBecause).toBeUndefined();
    expect(draft.warnings.join()).toContain('an earlier PVC of this name');
  });

  it('needs an approval also by the volume that a PersistentVolume without a claim names', () => {
    const released = { claim: null, volume: { ...volume, phase: 'Released' } };
    const { draft } = proceeding({ seen: released, ec2Volume: lost, ec2Snapshots: only });
    expect(draft.approvalBecause).toContain('but the PVC had vol-01');
  });

  it('needs an approval while a younger volume lives that carries the name of the claim', () => {
    const younger = searched(living('vol-9', { createdAt: '2026-01-01T00:10:00Z' }));
    expect(proceeding(younger).draft.approvalBecause).toContain('vol-9 (created 2026-01-01 00:10:00 UTC');
    const copy = searched(living('vol-9', { createdAt: '2026-01-01T00:10:00Z', sourceSnapshotId: 'snap-1' }));
    expect(proceeding(copy).draft.approvalBecause).toBeUndefined();
  });
});
