import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate } from '../../../../../activities/aws/ec2/contract.ts';
import { volumeTags } from '../../../../../activities/aws/ec2/tags.ts';
import type { ClaimBinding } from '../../../../../activities/kubernetes/volumes/contract.ts';
import { marks } from '../../../../../contracts/marks.ts';
import { toLineageTags, withLineage } from '../../../../../contracts/restore-points/lineage-record.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import { evaluateSibling } from '../../../../../workflows/scenarios/volume-rebind/evaluate-evidence.ts';
import { identifyPlan } from '../../../../../workflows/scenarios/volume-rebind/identify-plan.ts';
import type { RebindFacts, RebindPlanData } from '../../../../../workflows/scenarios/volume-rebind/model.ts';
import { planSet } from '../../../../../workflows/scenarios/volume-rebind/sets.ts';
import { withOtherSources } from '../../../../../workflows/scenarios/volume-rebind/sources/assess.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import {
  alive,
  ceph,
  claim,
  cluster,
  clusterSnapshot,
  definitionOn,
  living,
  lost,
  none,
  now,
  proceeding,
  searched,
  snapshot,
  usual,
  verdict,
  volume,
} from './rebind-facts.ts';

const identity = { recoveryId: 'recovery-1', workflowId: 'workflow-1' };
const at = (seconds: number) => new Date(Date.parse('2026-01-01T00:00:00Z') + seconds * 1000).toISOString();

function taken(snapshotId: string, seconds: number, change: Partial<SnapshotCandidate> = {}): SnapshotCandidate {
  return {
    ...snapshot,
    snapshotId,
    startedAt: at(seconds),
    clusters: ['prod'],
    matches: ['created-for-claim'],
    ...change,
  };
}

/** A PVC on a lost EBS volume, whose PV has the lineage that `previous` wrote. */
function onEbs(volumeId: string, candidates: readonly SnapshotCandidate[], previous?: RebindPlanData): RebindFacts {
  const definition = withLineage(definitionOn(volumeId), previous?.lineage);
  return {
    ...usual,
    cluster: { ...cluster, volume: { ...volume, definition } },
    ec2Volume: { ...lost, volumeId },
    ec2Snapshots: { ...none, candidates },
  };
}

function onCeph(handle: string, times: Readonly<Record<string, number>>, previous?: RebindPlanData): RebindFacts {
  const snapshots = Object.entries(times).map(([id, seconds]) => clusterSnapshot(id, { createdAt: at(seconds) }));
  const definition =
    (previous && planSet(previous, { snapshotName: 'imported' }).pvcs[0].newPvc?.desired) ?? claim.definition;
  const source = { kind: 'csi', driver: 'rbd.csi.ceph.com', handle } as const;
  return {
    ...usual,
    cluster: { ...cluster, claim: { ...claim, definition }, volume: { ...ceph, source } },
    ec2Volume: null,
    ec2Snapshots: null,
    clusterSnapshots: { supported: true, snapshots },
  };
}

function named(facts: RebindFacts, id: string): RebindFacts {
  const snapshots = facts.clusterSnapshots.snapshots.map((one) =>
    one.content.name === id ? { ...one, matches: [...one.matches, 'named' as const] } : one,
  );
  const candidates = facts.ec2Snapshots?.candidates.map((one) =>
    one.snapshotId === id ? { ...one, matches: [...one.matches, 'named' as const] } : one,
  );
  return {
    ...facts,
    clusterSnapshots: { supported: true, snapshots },
    ec2Snapshots: candidates ? { ...none, candidates } : null,
  };
}

function plan(facts: RebindFacts, input: Partial<VolumeRebindInput> = {}, time = now) {
  const seen = input.snapshotId === undefined ? facts : named(facts, input.snapshotId);
  const { work, draft } = proceeding({ ...seen, seen: seen.cluster }, input, time);
  const { source } = work;
  const id =
    source.kind === 'ebs-snapshot'
      ? source.volume.snapshotId
      : source.kind === 'csi-snapshot'
        ? source.snapshot.snapshotHandle
        : source.kind;
  return { id, work, approval: draft.approvalBecause, warnings: draft.warnings.join('\n') };
}

describe('after a rollback', () => {
  const [good, bad] = [taken('snap-good', 0), taken('snap-bad', 600)];
  const rollback = plan(
    { ...onEbs('vol-01', [bad, good]), ec2Volume: alive },
    { snapshotId: 'snap-good', force: true },
  ).work;
  const objectless = { ...cluster, claim: null, volume: null };

  it("the next recovery finds a backup tool's copy behind the abandoned ones", async () => {
    const all = [600, 300, -60].map((seconds) => ({
      name: `point${seconds}`,
      takenAt: at(seconds),
      claimUid: null,
      from: { kind: 'kasten' },
    }));
    const find = async ({ asOf = at(9_000) } = {}) => ({
      copies: [all.find(({ takenAt }) => takenAt <= asOf)],
      unusable: [],
      unread: [],
    });
    const request = { input: { cluster: 'prod', namespace: 'production', pvc: 'data-db-0' }, settings: {} };

    const facts = await withActivities({ answer: (_name, [input]) => find(input) }, () =>
      withOtherSources(request, onEbs('vol-02', [], rollback), find),
    );

    expect(facts.tools.copies).toEqual([all[0], all[2]]);
  });

  it('the next recovery skips the abandoned snapshots, also those taken of the old volume later', () => {
    const next = plan(onEbs('vol-02', [taken('snap-later', 9_000), bad, good], rollback));
    expect(next).toMatchObject({ id: 'snap-good', approval: undefined });
    expect(next.warnings).toContain('abandoned their data: snap-later, snap-bad');
    expect(plan(onEbs('vol-03', [bad, good], next.work)).id).toBe('snap-good');
  });

  it('snapshots of the new volume are used', () => {
    const fresh = taken('snap-new', 4_000, { volumeId: 'vol-02' });
    expect(plan(onEbs('vol-02', [taken('snap-later', 9_000), fresh, bad, good], rollback)).id).toBe('snap-new');
  });

  it('a named abandoned snapshot is restored with a warning, and becomes the current data', () => {
    const snapshots = [taken('snap-new', 4_000, { volumeId: 'vol-02' }), bad, good];
    const forward = plan(onEbs('vol-02', snapshots, rollback), { snapshotId: 'snap-bad' }, now + 9e6);
    expect(forward.warnings).toContain('snap-bad holds data that an earlier rollback abandoned');
    expect(plan(onEbs('vol-03', snapshots, forward.work)).id).toBe('snap-bad');
  });

  it('a recovery is refused if only abandoned snapshots are left', () => {
    const facts = onEbs('vol-02', [bad], rollback);
    expect(verdict({ ...facts, seen: facts.cluster })).toMatchObject({
      code: 'no-snapshot',
      message: expect.stringContaining('abandoned the data in snap-bad'),
    });
  });

  it('the PV gets the record', () => {
    const desired = planSet(rollback, {}).pvcs[0].newPv.definition;
    expect(JSON.parse(desired.metadata.annotations?.[marks.lineage] ?? '')).toMatchObject({
      version: 1,
      abandoned: [{ volume: 'vol-01', after: at(0), until: at(3_600) }],
    });
  });

  it('the tags of the new volume keep the old one from being bound when PVC and PV are deleted', () => {
    const lineageTags = toLineageTags(rollback.lineage?.abandoned ?? []);
    const tags = volumeTags({ ...identity, pvName: 'pvc-1', attempt: 1, name: 'any', lineageTags });
    const volumes = searched(living('vol-02', { tags }), living('vol-01'));
    const { work } = plan({ ...onEbs('vol-01', [bad, good]), ...volumes, cluster: objectless });
    expect(work.source).toEqual({ kind: 'ebs-volume', volumeId: 'vol-02' });
  });

  it('saved definitions keep the record when everything else is deleted, and then need approval', () => {
    const saved = [withLineage(claim.definition, rollback.lineage)] as unknown as RebindFacts['saved'];
    const next = plan({ ...onEbs('vol-01', [bad, good]), ...searched(living('vol-01')), saved, cluster: objectless });
    expect(next).toMatchObject({ id: 'snap-good', approval: expect.stringContaining('only saved definitions') });
  });

  it('of a CSI volume the next recovery skips the abandoned snapshot', () => {
    const times = { bad: 600, good: 0 };
    const back = plan(onCeph('image', times), { snapshotId: 'good', force: true }).work;
    expect(plan(onCeph('image-2', times), { force: true }).id).toBe('bad');
    expect(plan(onCeph('image-2', times, back), { force: true }).id).toBe('good');
  });

  it.each([
    ['{', 'cannot be read'],
    ['{"abandoned":[{"volume":1}]}', 'cannot be read'],
    ['{"version":2}', 'volume lineage format version 2 is not supported'],
  ])('the record %s needs approval', (text, reason) => {
    const definition = { ...volume.definition, metadata: { name: 'pvc-1', annotations: { [marks.lineage]: text } } };
    expect(plan({ ...usual, cluster: { ...cluster, volume: { ...volume, definition } } }).approval).toContain(reason);
  });
});

describe('two PVCs of one pod', () => {
  const beside = (own: RebindFacts, name: string, facts: RebindFacts): RebindFacts => ({
    ...own,
    cluster: { ...own.cluster, siblings: [name] },
    siblings: [{ claim: name, facts }],
  });
  const series = (prefix: string, volumeId: string, times: readonly number[]) =>
    times.map((seconds) => taken(`${prefix}-${seconds}`, seconds, { volumeId }));
  const ofWal = { pvc: 'wal-db-0' };

  it.each<[string, number[], number[], string, string, string | undefined]>([
    ['the newest round is complete', [600, 0], [601, 1], 'data-600', 'wal-601', undefined],
    ['the newest round lacks one', [8, 0], [2], 'data-0', 'wal-2', 'is newer, but is not used'],
    ['the round is spread out', [0], [60], 'data-0', 'wal-60', '1 min apart'],
    ['there is no common round', [3_000], [0], 'data-3000', 'wal-0', 'not part of a round'],
  ])('are restored alike when %s', (_title, dataTimes, walTimes, dataId, walId, reason) => {
    const dataSnapshots = series('data', 'vol-01', dataTimes);
    const [data, wal] = [onEbs('vol-01', dataSnapshots), onEbs('vol-0a', series('wal', 'vol-0a', walTimes))];
    const approval = reason === undefined ? undefined : expect.stringContaining(reason);
    const first = plan(beside(data, 'wal-db-0', wal));
    expect(first).toMatchObject({ id: dataId, approval });

    const restored = { ...onEbs('vol-02', dataSnapshots, first.work), ec2Volume: { ...alive, volumeId: 'vol-02' } };
    const [concurrent, sequential] = [data, restored].map((sibling) => {
      const facts = beside(wal, 'data-db-0', sibling);
      const second = plan(facts, ofWal);
      // The recovery of a restored sibling has named its newer snapshot.
      expect(second).toMatchObject({
        id: walId,
        approval: sibling === restored && reason?.includes('newer') ? undefined : approval,
      });
      return identifyPlan(second.work, facts, ofWal as VolumeRebindInput);
    });
    expect(sequential).toEqual(concurrent);
  });

  it.each([
    [2, undefined],
    [1_200, expect.stringContaining('were taken 20 min apart')],
  ])('are of one round if one Velero backup took them %i s apart, and keep their real times', (seconds, approval) => {
    const data = onEbs('vol-01', [taken('data', 0, { veleroBackup: 'nightly' })]);
    const wal = onEbs('vol-0a', [taken('wal', seconds, { veleroBackup: 'nightly', volumeId: 'vol-0a' })]);
    expect(plan(beside(data, 'wal-db-0', wal)).approval).toEqual(approval);
  });

  it('need approval if the other one is alive, has no snapshot, or was not read', () => {
    const data = onEbs('vol-01', series('data', 'vol-01', [3_000, 0]));
    const wal = onEbs('vol-0a', series('wal', 'vol-0a', [0]));
    const newer = {
      id: 'data-3000',
      approval: expect.stringContaining('PVC wal-db-0 of the same pod may hold newer data'),
    };
    expect(plan(beside(data, 'wal-db-0', { ...wal, ec2Volume: alive }))).toMatchObject(newer);
    expect(plan({ ...beside(data, 'wal-db-0', wal), siblings: [] })).toMatchObject(newer);
    expect(plan(beside(data, 'wal-db-0', onEbs('vol-0a', []))).approval).toContain('wal-db-0 has no usable snapshot');
  });

  it('follow a snapshot that the operator named for the first', () => {
    const dataSnapshots = series('data', 'vol-01', [600, 0]);
    const wal = onEbs('vol-0a', series('wal', 'vol-0a', [600, 0]));
    const first = plan(beside(onEbs('vol-01', dataSnapshots), 'wal-db-0', wal), { snapshotId: 'data-0' });
    expect(first.approval).toContain('not part of the newest round');
    const restored = { ...onEbs('vol-02', dataSnapshots, first.work), ec2Volume: alive };
    expect(plan(beside(wal, 'data-db-0', restored), ofWal)).toMatchObject({ id: 'wal-0', approval: undefined });
  });

  it('of a CSI driver use the common round, with approval because their loss cannot be verified', () => {
    const [data, wal] = [onCeph('image', { 'data-new': 600, 'data-old': 0 }), onCeph('wal', { 'wal-old': 1 })];
    expect(plan(beside(data, 'wal-db-0', wal), { force: true })).toMatchObject({
      id: 'data-old',
      approval: expect.stringContaining('with force and snapshotId wal-old'),
    });
  });

  it.each([
    ['is still lost', 'vol-0a', undefined, 'disproved'],
    ['came from the same round', 'vol-0b', 'wal-0', 'proved'],
    ['came from another round', 'vol-0b', 'wal-600', 'disproved'],
    ['came from an unknown source', 'vol-0b', undefined, 'unknown'],
  ])('are verified when the other one %s', (_title, handle, id, outcome) => {
    const restoredFrom = { id, volume: 'vol-0a', time: at(0), backup: null };
    const lineage = JSON.stringify({ recordedAt: at(0), restoredFrom, abandoned: [], pending: [] });
    const binding = { phase: 'Bound', volumeName: 'pv', handle, ...(id && { lineage }) } as ClaimBinding;
    const sibling = { claim: 'wal-db-0', volume: 'vol-0a', snapshot: 'wal-0' };
    expect(evaluateSibling({ cluster: 'prod', namespace: 'production' }, sibling, binding).outcome).toBe(outcome);
  });
});
