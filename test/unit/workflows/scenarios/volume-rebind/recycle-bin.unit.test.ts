import { describe, expect, it } from 'vitest';
import type { BinnedSnapshot, BinnedVolume } from '../../../../../activities/aws/recycle-bin/contract.ts';
import { fromEbsSnapshot } from '../../../../../contracts/restore-points/select.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import { withRecycleBin } from '../../../../../workflows/scenarios/volume-rebind/recycle-bin/assess.ts';
import {
  chooseRestoredSnapshot,
  withChosenSnapshot,
} from '../../../../../workflows/scenarios/volume-rebind/recycle-bin/snapshots.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { alive, claim, gone, living, none, proceeding, searched, snapshot, usual, verdict } from './rebind-facts.ts';

const at = (minutes: number) => new Date(Date.parse('2026-01-01T00:00:00Z') + minutes * 60_000).toISOString();
const binnedVolume: BinnedVolume = {
  ...{ volumeId: 'vol-01', zone: 'us-east-1a', createdAt: '2025-12-01T00:00:00Z', sourceSnapshotId: null },
  ...{ type: 'gp3', sizeGiB: 10, iops: 3000, throughputMiBps: 125, deletedAt: at(50), expiresAt: at(1490) },
};
const binned = (snapshotId: string, deleted: number): BinnedSnapshot => ({
  ...{ snapshotId, volumeId: 'vol-01', description: '', deletedAt: at(deleted), expiresAt: at(deleted + 1440) },
});
const volumeInBin = { ...searched(), recycleBin: { volumes: [binnedVolume], snapshots: [] } };
const snapshotsInBin = (...snapshots: BinnedSnapshot[]) => ({ recycleBin: { volumes: [], snapshots } });
const tagged = { ...snapshot, clusters: ['prod'], matches: ['created-for-claim' as const] };
const withoutObjects = {
  seen: gone,
  volumeIdBasis: 'snapshot',
  ec2Snapshots: { ...none, candidates: [tagged] },
} as const;
const undeleted = { kind: 'ebs-volume', volumeId: 'vol-01', undelete: true };

describe('a volume in the Recycle Bin', () => {
  it.each([
    ['its PV exists', {}],
    ['it has no snapshot', { ec2Snapshots: none }],
    ['only a snapshot names it', withoutObjects],
  ])('is restored with no data loss if %s', (_case, change) => {
    const { work, draft } = proceeding({ ...volumeInBin, ...change });
    expect(work.source).toEqual(undeleted);
    expect(draft.recoveryPoint.seconds).toBe(0);
    expect(draft.approvalBecause).toBeUndefined();
    expect(draft.warnings.join()).toContain('permanently at 2026-01-02 00:50:00 UTC');
  });

  it('needs approval if an older volume exists', () => {
    const older = searched(living('vol-00', { createdAt: '2025-01-01T00:00:00Z' }));
    const { work, draft } = proceeding({ ...volumeInBin, ...withoutObjects, ...older });
    expect(work.source).toEqual(undeleted);
    expect(draft.approvalBecause).toContain('re-run with volumeId vol-00');
  });

  it('needs approval if only a saved definition names it', () => {
    const saved = [usual.cluster.claim?.definition, usual.cluster.volume?.definition] as never;
    const facts = { ...volumeInBin, seen: gone, saved, volumeIdBasis: 'saved definition', ec2Snapshots: none } as const;
    expect(proceeding(facts).work.source).toEqual(undeleted);
    expect(proceeding(facts).draft.approvalBecause).toContain('only a saved definition');
  });

  it('is not restored if the PVC had another volume afterwards', () => {
    const later = { ...tagged, snapshotId: 'snap-2', volumeId: 'vol-02', startedAt: at(55) };
    const facts = { ...volumeInBin, ...withoutObjects, ec2Snapshots: { ...none, candidates: [later, tagged] } };
    expect(proceeding(facts).work.source).toMatchObject({ volume: { snapshotId: 'snap-2' } });
  });

  it('is not taken from another PV', () => {
    const other = { volumeId: 'vol-01', name: 'other', phase: 'Released', claim: null, reclaimPolicy: 'Retain' };
    const volumeUsers = { ...volumeInBin.volumeUsers, objects: [other] } as never;
    expect(verdict({ ...volumeInBin, volumeUsers })).toMatchObject({ code: 'volume-shared' });
  });

  it.each<[Partial<VolumeRebindInput>, boolean]>([
    [{ snapshotId: 'snap-1' }, true],
    [{ force: true }, false],
    [{ asOf: at(10) }, false],
  ])('is named in the plan and abandoned if %o selects a snapshot', (input, needsApproval) => {
    const { work, draft } = proceeding(volumeInBin, input);
    expect(work.source.kind).toBe('ebs-snapshot');
    expect(draft.warnings.join()).toContain('vol-01 (in the Recycle Bin until');
    expect(draft.approvalBecause !== undefined).toBe(needsApproval);
    expect(work.lineage?.abandoned).toMatchObject([{ volume: 'vol-01' }]);
  });

  it('is offered for a PVC that was recreated empty', () => {
    const ec2Volume = { ...alive, volumeId: 'vol-02' };
    const facts = { ...volumeInBin, ec2Volume, seen: { claim: { ...claim, createdAt: at(51) } } };
    expect(verdict(facts)).toMatchObject({
      code: 'claim-perhaps-emptied',
      message: expect.stringContaining('volumeId vol-01'),
    });
    expect(proceeding(facts, { force: true, volumeId: 'vol-01' }).work.source).toEqual(undeleted);
  });

  describe('that only its size and time link to a recreated PVC', () => {
    const guesses = ['vol-0a', 'vol-0b', 'vol-0c'].map((volumeId) => ({ ...binnedVolume, volumeId }));
    const recreated = {
      ...{ ...searched(), ec2Volume: { ...alive, volumeId: 'vol-02', sourceSnapshotId: null }, ec2Snapshots: none },
      seen: { claim: { ...claim, createdAt: at(51) } },
    };

    it('is one of several that the refusal lists, without a recommendation', () => {
      const facts = { ...recreated, recycleBin: { volumes: guesses, snapshots: [] } };
      const { message } = verdict(facts);
      expect(message).toMatch(/vol-0a.*vol-0b.*vol-0c.*may belong to another application.*its volumeId$/);
      expect(proceeding(facts, { force: true, volumeId: 'vol-0b' }).draft.warnings).toContain(
        'no tag or record confirms that vol-0b belongs to this PVC',
      );
    });

    it('is left out if a PV or a snapshot links it to another PVC', async () => {
      const tags = {
        'kubernetes.io/created-for/pvc/namespace': 'other',
        'kubernetes.io/created-for/pvc/name': 'data-db-0',
      };
      const activities = {
        listBinnedVolumes: () => ({ volumes: guesses }),
        readVolumeUsers: () => ({ objects: [{ volumeId: 'vol-0a', claim: { namespace: 'production', name: 'wal' } }] }),
        findSnapshots: ({ volumeId }) => ({ candidates: volumeId === 'vol-0b' ? [{ tags }] : [] }),
      };
      const { seen, ...rest } = recreated;
      const volume = { ...usual.cluster.volume, createdAt: at(51), claimUid: claim.uid };
      const facts = { ...usual, ...rest, cluster: { ...usual.cluster, ...seen, volume } };
      const admitted = { input: { cluster: 'prod', namespace: 'production', pvc: 'data-db-0' }, settings: {} };
      const answer = async (name, [input]) => activities[name](input);
      const { recycleBin } = await withActivities({ answer }, () => withRecycleBin(admitted, facts));
      expect(recycleBin.volumes.map(({ volumeId }) => volumeId)).toEqual(['vol-0c']);
    });
  });

  it('makes the snapshot of another PVC of the pod need approval', () => {
    const siblings = [{ claim: 'wal', facts: { ...usual, ...volumeInBin } }];
    expect(proceeding({ seen: { siblings: ['wal'] }, siblings }).draft.approvalBecause).toContain(
      'wal of the same pod may hold newer',
    );
  });
});

describe('snapshots in the Recycle Bin', () => {
  it('are restored only if they may be newer than the existing one', () => {
    const { source } = proceeding(snapshotsInBin(binned('snap-a', 40), binned('snap-b', -5))).work;
    expect(source).toMatchObject({
      volume: { snapshotId: 'snap-1' },
      undelete: { snapshotIds: ['snap-a'], fallbackAt: snapshot.startedAt },
    });
  });

  it.each([{}, { asOf: at(20) }, { snapshotId: 'snap-a' }])('are the source if no other exists (%o)', (input) => {
    const { work, draft } = proceeding({ ...snapshotsInBin(binned('snap-a', 40)), ec2Snapshots: none }, input);
    expect(work.source).toMatchObject({
      volume: { sizeGiB: 10 },
      undelete: { snapshotIds: ['snap-a'], fallbackAt: null },
    });
    expect(draft.recoveryPoint.seconds).toBeNull();
  });

  it('need approval instead in a pod with several PVCs', () => {
    const { work, draft } = proceeding({ ...snapshotsInBin(binned('snap-a', 40)), seen: { siblings: ['wal'] } });
    expect(work.source).not.toHaveProperty('undelete');
    expect(draft.approvalBecause).toContain('restore-snapshot-from-recycle-bin');
  });

  const restored = [10, 30, 20].map((minutes) => ({
    ...snapshot,
    snapshotId: `snap-${minutes}`,
    startedAt: at(minutes),
  }));
  it.each([
    [{}, 'snap-30'],
    [{ asOf: at(25) }, 'snap-20'],
    [{ asOf: at(5) }, undefined],
    [{ fallbackAt: at(35) }, undefined],
    [{ abandoned: [{ volume: 'vol-01', after: at(10), until: at(40) }] }, 'snap-10'],
  ])('with %o, the choice is %s', (rule, id) => {
    const undelete = { snapshotIds: [], isNamed: false, asOf: null, abandoned: [], fallbackAt: null, ...rule };
    expect(chooseRestoredSnapshot(restored, undelete)?.snapshotId).toBe(id);
  });

  it('the chosen one replaces the planned one in the lineage', () => {
    const { work } = proceeding({ ...snapshotsInBin(binned('snap-20', 40)), ec2Volume: alive }, { asOf: at(25) });
    const point = fromEbsSnapshot({ ...snapshot, snapshotId: 'snap-20', startedAt: at(20) });
    expect(withChosenSnapshot(work, { undeleted: { point, sizeGiB: 20 } } as never)).toMatchObject({
      dataFrom: at(20),
      source: { volume: { snapshotId: 'snap-20', sizeGiB: 20 } },
      lineage: { restoredFrom: point, abandoned: [{ volume: 'vol-01', after: at(20) }] },
    });
  });
});

it('a Recycle Bin that cannot be read is named in the plan, and the snapshot is restored', async () => {
  const admitted = { input: { cluster: 'prod' }, settings: { region: 'us-east-1' } } as never;
  const lost = { ...usual, ec2Volume: usual.ec2Volume && { ...usual.ec2Volume, volumeId: 'vol-0123456789abcdef0' } };
  const facts = await withActivities({ answer: async () => ({ unread: 'denied' }) }, () =>
    withRecycleBin(admitted, lost),
  );
  const { work, draft } = proceeding(facts);
  expect(work.source.kind).toBe('ebs-snapshot');
  expect(draft.approvalBecause).toBeUndefined();
  expect(draft.warnings.join()).toContain('ec2:ListVolumesInRecycleBin');
});
