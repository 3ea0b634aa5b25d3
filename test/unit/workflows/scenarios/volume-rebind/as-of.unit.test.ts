import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate } from '../../../../../activities/aws/ec2/contract.ts';
import type { ClaimCopy } from '../../../../../activities/volume-staging/contract.ts';
import { asOfSchema } from '../../../../../contracts/as-of-schema.ts';
import { withLineage } from '../../../../../contracts/restore-points/lineage-record.ts';
import type { RebindFacts } from '../../../../../workflows/scenarios/volume-rebind/model.ts';
import { labelOf } from '../../../../../workflows/scenarios/volume-rebind/restore-points/explain-as-of.ts';
import {
  alive,
  ceph,
  cluster,
  clusterSnapshot,
  definitionOn,
  gone,
  living,
  lost,
  none,
  proceeding,
  searched,
  snapshot,
  usual,
  verdict,
  volume,
} from './rebind-facts.ts';

const at = (minutes: number) => new Date(Date.parse('2026-01-01T00:00:00Z') + minutes * 60_000).toISOString();
const taken = (minutes: number, change: Partial<SnapshotCandidate> = {}): SnapshotCandidate => ({
  ...{ ...snapshot, snapshotId: `snap-${minutes}`, startedAt: at(minutes) },
  ...change,
});
const having = (...candidates: SnapshotCandidate[]) => ({ ec2Snapshots: { ...none, candidates } });
const three = having(taken(30), taken(20), taken(10));
const live = { ...three, ec2Volume: alive };
const sourceOf = (...args: Parameters<typeof proceeding>) => labelOf(proceeding(...args).work.source);
const moved = (minutes: number): ClaimCopy => ({
  ...{ name: `backup-${minutes}`, takenAt: at(minutes), claimUid: 'claim-uid' },
  from: { kind: 'moved', namespace: 'production', location: 'default', snapshotId: 'k', sizeBytes: 1024 ** 4 },
});

describe('the asOf value', () => {
  it.each(['2026-01-01T00:25:00Z', '2026-01-01T01:25:00.5+01:00', '2026-01-01t00:25:00z', '2026-01-01 00:25:00Z'])(
    'accepts %s',
    (asOf) => {
      expect(asOfSchema.safeParse(asOf).success).toBe(true);
      expect(sourceOf(live, { asOf })).toBe('snap-20');
    },
  );

  it.each([
    ['2026-01-01T00:25:00', 'write 2026-01-01T00:25:00Z for UTC'],
    ['2026-01-01', 'RFC 3339'],
    ['2026-02-30T00:00:00Z', 'RFC 3339'],
    ['yesterday', 'RFC 3339'],
  ])('rejects %s', (asOf, advice) => {
    expect(asOfSchema.safeParse(asOf).error?.issues[0]?.message).toContain(advice);
  });
});

describe('asOf in volume-rebind', () => {
  it('replaces an existing volume without force, needs approval and shows the points on either side', () => {
    const { work, draft } = proceeding(live, { asOf: at(25) });
    expect(work.dataFrom).toBe(at(20));
    expect(draft.approvalBecause).toContain('vol-01, which is kept');
    expect(draft.warnings.join('\n')).toMatch(
      /selects snap-20 .*next restore point is snap-30 .*previous one is snap-10/,
    );
    expect(draft.warnings.join('\n')).not.toContain('force is set');
  });

  it('needs no approval of its own for a lost volume, and includes the exact time', () => {
    const { work, draft } = proceeding(three, { asOf: at(20) });
    expect(work.dataFrom).toBe(at(20));
    expect(draft.approvalBecause).toBeUndefined();
  });

  it('does not rebind a surviving volume', () => {
    const facts = { ...live, ...searched(living('vol-01')), seen: gone };
    expect(sourceOf(facts)).toBe('vol-01');
    expect(sourceOf(facts, { asOf: at(15) })).toBe('snap-10');
    expect(proceeding(facts, { asOf: at(15) }).draft.approvalBecause).toContain('vol-01');
  });

  it('refuses a time before the oldest restore point, and names that point', () => {
    expect(verdict(live, { asOf: at(5) })).toMatchObject({
      code: 'as-of-too-early',
      message: expect.stringContaining('the oldest is snap-10'),
      next: expect.stringContaining(at(10)),
    });
  });

  it('warns about a future time', () => {
    expect(proceeding(live, { asOf: at(600) }).draft.warnings.join()).toContain('in the future');
  });

  it.each([{ snapshotId: 'snap-10' }, { volumeId: 'vol-02' }, { backup: 'nightly' }])('conflicts with %o', (named) => {
    expect(verdict(live, { asOf: at(25), ...named })).toMatchObject({ code: 'invalid-input' });
  });

  it('never selects a copy of unknown age', () => {
    const copy = taken(22, { volumeId: 'vol-ffffffff', matches: ['backed-up-volume'] });
    expect(sourceOf(having(copy, taken(10)), { asOf: at(25) })).toBe('snap-10');
    expect(verdict(having(copy), { asOf: at(25) })).toMatchObject({
      code: 'as-of-too-early',
      message: expect.stringContaining('cannot select snap-22'),
    });
  });

  it('needs approval to skip a closer snapshot that is still pending', () => {
    const { draft } = proceeding(having(taken(20, { state: 'pending' }), taken(10)), { asOf: at(25) });
    expect(draft.approvalBecause).toContain('snap-20');
  });

  it('compares all tools by the time of the data, however slow the restore is', () => {
    const { definition } = cluster.claim ?? {};
    const claim = cluster.claim && {
      ...cluster.claim,
      definition: { ...cluster.claim.definition, spec: { ...(definition?.spec as object), storageClassName: 'gp3' } },
    };
    const facts = { ...live, seen: { claim }, tools: { copies: [moved(27), moved(22)], unusable: [], unread: [] } };
    expect(sourceOf(facts, { asOf: at(25) })).toContain('backup-22');
    expect(sourceOf(facts, { asOf: at(21) })).toBe('snap-20');
  });

  it('selects a VolumeSnapshot of another driver', () => {
    const snapshots = [10, 20, 30].map((minutes) => clusterSnapshot(`image-${minutes}`, { createdAt: at(minutes) }));
    const facts = { ec2Volume: null, ec2Snapshots: null, clusterSnapshots: { supported: true, snapshots } };
    const { work, draft } = proceeding({ ...facts, seen: { volume: ceph } }, { asOf: at(25) });
    expect(labelOf(work.source)).toBe('image-20');
    expect(draft.approvalBecause).toContain('PV pvc-1');
  });

  it('keeps the PVCs of a pod in one round when the time falls inside a round', () => {
    const sibling: RebindFacts = { ...usual, ec2Volume: alive, ...having(taken(20.05), taken(10.05)) };
    const facts = { ...live, seen: { siblings: ['wal'] }, siblings: [{ claim: 'wal', facts: sibling }] };
    const { work, draft } = proceeding(facts, { asOf: at(20.02) });
    expect(labelOf(work.source)).toBe('snap-10');
    expect(draft.approvalBecause).toContain('(to snap-10.05), start volume-rebind for it with the same asOf');
    expect(sourceOf(facts, { asOf: at(21) })).toBe('snap-20');
  });

  describe('after a rollback to minute 10, made at minute 40', () => {
    const { lineage } = proceeding(live, { asOf: at(15) }, Date.parse(at(40))).work;
    const after = {
      ...having(taken(50, { volumeId: 'vol-02' }), taken(30), taken(20), taken(10)),
      ec2Volume: { ...alive, volumeId: 'vol-02' },
      seen: { volume: { ...volume, definition: withLineage(definitionOn('vol-02'), lineage) } },
    };

    it.each([
      [12, 'snap-10'],
      [25, 'snap-20'],
      [45, 'snap-10'],
      [55, 'snap-50'],
    ])('minute %i selects %s, the data that the PVC had then', (minutes, id) => {
      expect(sourceOf(after, { asOf: at(minutes) })).toBe(id);
    });

    it('a later loss uses the data of the second rollback', () => {
      const second = proceeding(after, { asOf: at(25) }).work.lineage;
      const seen = { volume: { ...volume, definition: withLineage(definitionOn('vol-03'), second) } };
      expect(sourceOf({ ...after, seen, ec2Volume: { ...lost, volumeId: 'vol-03' } })).toBe('snap-20');
    });
  });
});
