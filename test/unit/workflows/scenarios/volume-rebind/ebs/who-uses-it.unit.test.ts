/** Who uses a living volume, who still holds the workload, and which other volumes may have the data. */
import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate, VolumeCandidate } from '../../../../../../activities/aws/ec2/contract.ts';
import type { VolumeUser, VolumeUsers } from '../../../../../../activities/kubernetes/volumes/contract.ts';
import {
  checkExclusivity,
  describeHeldWorkloads,
} from '../../../../../../workflows/scenarios/volume-rebind/ebs/choose-source.ts';
import {
  findEarlierData,
  listOtherVolumes,
  suggestOtherVolumes,
} from '../../../../../../workflows/scenarios/volume-rebind/ebs/other-volumes.ts';
import { alive, claim, cluster, consumer, living, none, searched, snapshot, usual } from '../rebind-facts.ts';

describe('a volume', () => {
  const nobody: VolumeUsers = { objects: [], nodes: [], nodesWithoutInstance: [] };
  const user: VolumeUser = {
    volumeId: 'vol-01',
    name: 'rescued',
    phase: 'Bound',
    reclaimPolicy: 'Delete',
    claim: null,
  };
  const on = (state: 'attached' | 'detached') => ({
    ...alive,
    attachments: [{ instanceId: 'i-1', device: '/dev/xvdf', state, attachedAt: null }],
  });
  const free = (...doubts: readonly unknown[]) => ({ kind: 'free', doubts });
  const taken = (by: string) => ({ kind: 'taken', by: expect.stringContaining(by) });

  it.each<[string, typeof alive, VolumeUsers | undefined, object]>([
    ['is free where nobody uses it', alive, nobody, free()],
    ['is free in runs that began before anybody asked', on('attached'), undefined, free()],
    [
      'is free where a PersistentVolume stands for another one',
      alive,
      { ...nobody, objects: [{ ...user, volumeId: 'vol-02' }] },
      free(),
    ],
    ['is free once it was detached', on('detached'), nobody, free()],
    [
      'is taken by an instance that is none of the nodes',
      on('attached'),
      { ...nobody, nodes: [{ instanceId: 'i-2', name: 'n' }] },
      taken('instance i-1,'),
    ],
    [
      'is free but for a doubt where a PersistentVolume could not be read',
      alive,
      { ...nobody, skipped: ['pv-x: no spec'] },
      free(expect.stringMatching(/may refer to vol-01: pv-x: no spec$/)),
    ],
    [
      'is free but for a doubt that names three of many unclear nodes',
      on('attached'),
      { ...nobody, nodesWithoutInstance: ['a', 'b', 'c', 'd'] },
      free(expect.stringMatching(/: a, b, c\)$/)),
    ],
  ])('%s', (_title, volume, users, expected) => {
    expect(checkExclusivity(volume, users, 'pvc-1')).toEqual(expected);
  });

  it.each([
    ['Delete', /^PV rescued, which is Released; .*: kubectl patch pv rescued .*Retain.* && kubectl delete pv rescued$/],
    ['Retain', /^PV rescued, which is Released; .*: kubectl delete pv rescued$/],
  ])('that a released object of policy %s stands for is freed without being deleted', (reclaimPolicy, by) => {
    const objects = [{ ...user, phase: 'Released', reclaimPolicy }];
    expect(checkExclusivity(alive, { ...nobody, objects }, null)).toEqual({
      kind: 'taken',
      by: expect.stringMatching(by),
    });
  });
});

describe('a workload that an ended recovery left', () => {
  const heldBy = ['volume-rebind/prod/production/data-db-0'];

  it('is nothing to speak of where none is held', () => {
    expect(describeHeldWorkloads([consumer])).toBe('');
  });

  it('is put back by its replicas, or resumed where it has none, and so is what was paused for it', () => {
    const application = { kind: 'Application', namespace: 'argocd', name: 'shop' };
    const job = { ...consumer, kind: 'CronJob', name: 'nightly', replicas: null, heldBy };
    const set = { ...consumer, heldBy, reconcilers: [application] } as unknown as typeof consumer;
    const [, first, second] = describeHeldWorkloads([set, consumer, job as typeof consumer]).split('. However, ');
    expect(first).toMatch(
      /^StatefulSet production\/db .*"spec":\{"replicas":1\}\}', then resume Application argocd\/shop$/,
    );
    expect(second).toMatch(/^CronJob production\/nightly .* patch cronjob nightly .*"spec":\{"suspend":false\}\}'$/);
  });
});

describe('other volumes with the name of the claim', () => {
  const found = (...candidates: VolumeCandidate[]) => ({ ...usual, ...searched(...candidates) });
  const ids = (...candidates: VolumeCandidate[]) =>
    listOtherVolumes(found(...candidates), 'vol-01').map((one) => one.volumeId);

  it('are those that more than the operator connects with it, without its own, and at most five', () => {
    const named = living('vol-3', { matches: ['named'] });
    const both = living('vol-4', { matches: ['named', 'created-for-claim'] });
    expect(ids(living('vol-01'), living('vol-2'), named, both)).toEqual(['vol-2', 'vol-4']);
    expect(ids(...[1, 2, 3, 4, 5, 6, 7].map((index) => living(`vol-${index}`)))).toHaveLength(5);
  });

  it('are offered with a refusal, as what they are', () => {
    expect(suggestOtherVolumes(found(), null)).toBe('');
    expect(suggestOtherVolumes(found(living('vol-2')), null)).toMatch(/^\. However, vol-2 \(.*\) exists and is linked/);
    expect(suggestOtherVolumes(found(living('vol-2'), living('vol-3')), null)).toMatch(
      /\), vol-3 \(.*\) exist and are linked/,
    );
  });
});

describe('a claim came back empty', () => {
  const created = { ...cluster, claim: { ...claim, createdAt: '2026-01-01T00:00:00Z' } };
  const taken = (startedAt: string, volumeId: string): SnapshotCandidate => ({ ...snapshot, startedAt, volumeId });
  const told = (...candidates: SnapshotCandidate[]) =>
    findEarlierData({ ...usual, cluster: created, ec2Volume: alive, ec2Snapshots: { ...none, candidates } }, ['prod'])
      .detail;

  it('where a snapshot of another volume is older than the claim', () => {
    expect(told(taken('2025-12-31T00:00:00Z', 'vol-09'))).toMatch(/with force and snapshotId snap-1$/);
  });

  it.each<[string, SnapshotCandidate]>([
    ['where the older one is of its own volume, which was bound again', taken('2025-12-31T00:00:00Z', 'vol-01')],
    ['where the other volume’s is younger', taken('2026-01-02T00:00:00Z', 'vol-09')],
    [
      'where the older one is of another cluster',
      { ...taken('2025-12-31T00:00:00Z', 'vol-09'), matches: ['created-for-claim'], clusters: ['staging'] },
    ],
  ])('not %s', (_when, candidate) => {
    expect(told(candidate)).toBe('');
  });
});
