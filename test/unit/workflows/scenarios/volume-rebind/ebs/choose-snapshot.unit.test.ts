import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate } from '../../../../../../activities/aws/ec2/contract.ts';
import { claim, verdict, volume } from '../rebind-facts.ts';

const vantage = { accountId: '111122223333', region: 'us-east-1' };
const unknownLife = { claimCreatedAt: null, pvName: null, volumeId: null };
const generated = 'pvc-0a1b2c3d-0000-4000-8000-0123456789ab';

function candidate(snapshotId: string, change: Partial<SnapshotCandidate> = {}): SnapshotCandidate {
  return {
    snapshotId,
    state: 'completed',
    progressPercent: 100,
    ownerAccountId: vantage.accountId,
    region: vantage.region,
    startedAt: '2026-01-01T00:00:00Z',
    completedAt: '2026-01-01T00:01:00Z',
    volumeId: 'vol-1',
    sizeGiB: 10,
    encrypted: false,
    kmsKeyId: null,
    description: '',
    tags: {},
    storageTier: 'standard',
    clusters: [],
    veleroBackup: null,
    matches: ['volume-id'],
    ...change,
  };
}

function chooseSnapshot(ec2Snapshots, { snapshotId = null, life = unknownLife } = {}) {
  const seen =
    life.pvName === null
      ? { claim: { ...claim, createdAt: null } }
      : { claim: null, volume: { ...volume, name: life.pvName } };
  const decided = verdict(
    { ec2Snapshots, seen, volumeIdBasis: 'saved definition' },
    snapshotId === null ? {} : { snapshotId },
  );
  if (decided.kind !== 'proceed') return { ...decided, kind: 'refused' };
  const { work, draft, reason } = decided;
  const warning = draft.warnings.find((line) => line.includes(work.source.volume.snapshotId)) ?? null;
  return {
    kind: 'chosen',
    snapshot: work.source.volume,
    fetch: work.source.fetch?.kind,
    reason,
    warning,
    doubt: draft.approvalBecause ?? null,
  };
}

function choose(candidates: readonly SnapshotCandidate[], context = {}, missing: readonly string[] = []) {
  const choice = chooseSnapshot({ candidates, vantage, missing }, context);
  return choice.kind === 'chosen' ? [choice.fetch ?? [], choice.snapshot.snapshotId].flat().join(' ') : choice.code;
}

const tagged = { matches: ['created-for-claim'] } as const;

describe('the snapshot is', () => {
  it.each<[string, readonly SnapshotCandidate[], string]>([
    [
      'the newest completed one of the volume',
      [candidate('old'), candidate('new', { startedAt: '2026-01-02T00:00:00Z' })],
      'new',
    ],
    [
      'the newest completed one although a newer one is pending',
      [candidate('done'), candidate('pending', { state: 'pending', startedAt: '2026-01-03T00:00:00Z' })],
      'done',
    ],
    [
      'a newer copy with the name of our cluster in its tags rather than an older one of the volume',
      [candidate('old'), candidate('copy', { ...tagged, clusters: ['prod'], startedAt: '2026-01-02T00:00:00Z' })],
      'copy',
    ],
    [
      'the one of our cluster rather than a newer one of another',
      [
        candidate('ours', { ...tagged, clusters: ['prod'] }),
        candidate('theirs', { ...tagged, clusters: ['staging'], startedAt: '2026-01-02T00:00:00Z' }),
      ],
      'ours',
    ],
    [
      'known by the generated name of the PersistentVolume alone',
      [candidate('velero', { matches: ['velero-pv'], tags: { 'velero.io/pv': generated } })],
      'velero',
    ],
    ['the only one, where no tag names a cluster', [candidate('only', tagged)], 'only'],
    [
      'the newest, whatever the order of the list',
      [candidate('new', { startedAt: '2026-01-02T00:00:00Z' }), candidate('old')],
      'new',
    ],
    [
      'none without a time before one that has one',
      [candidate('timeless', { startedAt: null }), candidate('old')],
      'old',
    ],
    [
      'known by a VolumeSnapshot as surely as by the volume, before a newer one of tags alone',
      [
        candidate('sure', { matches: ['csi-snapshot-handle'] }),
        candidate('foreign', { ...tagged, clusters: ['south'], startedAt: '2026-02-01T00:00:00Z' }),
      ],
      'sure',
    ],
    [
      'not of a cluster that snapshots of the volume disagree about',
      [
        candidate('a', { clusters: ['east'] }),
        candidate('b', { clusters: ['south'] }),
        candidate('c', { ...tagged, clusters: ['south'], startedAt: '2026-02-01T00:00:00Z' }),
      ],
      'snapshot-ambiguous',
    ],
    [
      'of uncertain ones the one that names the PersistentVolume',
      [
        candidate('weak', { ...tagged, clusters: ['staging'], startedAt: '2026-02-01T00:00:00Z' }),
        candidate('strong', { matches: ['velero-pv'], tags: { 'velero.io/pv': generated }, clusters: ['staging'] }),
      ],
      'strong',
    ],
    [
      'refused when the PersistentVolume that it names may have a namesake in its cluster',
      [
        candidate('namesake', {
          matches: ['created-for-pv'],
          clusters: ['staging'],
          tags: { 'kubernetes.io/created-for/pv/name': 'data' },
        }),
      ],
      'snapshot-foreign-cluster',
    ],
    [
      'of our cluster where another one is named beside it',
      [candidate('shared', { ...tagged, clusters: ['south', 'prod'] })],
      'shared',
    ],
    [
      'refused when a tag names a PersistentVolume but only the name of the claim led to it',
      [
        candidate('theirs', {
          ...tagged,
          clusters: ['staging'],
          tags: { 'kubernetes.io/created-for/pv/name': generated },
        }),
      ],
      'snapshot-foreign-cluster',
    ],
    ['refused when there is none', [], 'no-snapshot'],
    ['refused when the only one is pending', [candidate('pending', { state: 'pending' })], 'snapshot-not-completed'],
    ['refused when the only one failed', [candidate('failed', { state: 'error' })], 'snapshot-not-completed'],
    ['unarchived when the only one is archived', [candidate('cold', { storageTier: 'archive' })], 'unarchive cold'],
    [
      'refused when the only one belongs to another account',
      [candidate('foreign', { ownerAccountId: '999988887777' })],
      'snapshot-foreign-account',
    ],
    [
      'refused when equally good ones are of different clusters',
      [candidate('north', { ...tagged, clusters: ['north'] }), candidate('south', { ...tagged, clusters: ['south'] })],
      'snapshot-ambiguous',
    ],
    [
      'refused when one tells no cluster and the other tells a foreign one',
      [candidate('bare', tagged), candidate('south', { ...tagged, clusters: ['south'] })],
      'snapshot-ambiguous',
    ],
    [
      'refused when it is known by the name of the claim alone and names another cluster',
      [candidate('theirs', { ...tagged, clusters: ['staging'] })],
      'snapshot-foreign-cluster',
    ],
  ])('%s', (_title, candidates, expected) => {
    expect(choose(candidates)).toBe(expected);
  });

  it('the one that the operator named, however old', () => {
    const candidates = [
      candidate('new'),
      candidate('named', { startedAt: '2020-01-01T00:00:00Z', matches: ['named'] }),
    ];
    expect(choose(candidates, { snapshotId: 'named' })).toBe('named');
  });

  describe('where the claim is gone', () => {
    const other = 'pvc-11111111-1111-4111-8111-111111111111';
    const of = (name: string, pv: string, startedAt: string) =>
      candidate(name, { ...tagged, clusters: ['prod'], tags: { 'kubernetes.io/created-for/pv/name': pv }, startedAt });
    const earlier = of('earlier', other, '2026-01-05T00:00:00Z');
    const own = of('own', generated, '2026-01-02T00:00:00Z');
    const context = {
      claim: 'production/data',
      snapshotId: null,
      clusterNames: ['prod'],
      life: { claimCreatedAt: null, pvName: generated, volumeId: null },
    };
    const chosen = (...candidates: SnapshotCandidate[]) =>
      chooseSnapshot({ candidates, vantage, missing: [] }, context);

    it('one of this claim before a newer one of another claim of the name', () => {
      const older = of('older', generated, '2026-01-01T00:00:00Z');
      expect(chosen(earlier, older, own)).toMatchObject({
        snapshot: { snapshotId: 'own' },
        doubt: expect.stringMatching(/^earlier .* is newer/),
      });
    });

    it('one of this claim, also where no tag names a cluster and the VolumeSnapshot alone tells of it', () => {
      const bare = { matches: ['csi-snapshot-handle'], clusters: [] } as const;
      expect(chosen({ ...earlier, ...bare }, { ...own, ...bare })).toMatchObject({ snapshot: { snapshotId: 'own' } });
    });

    it('one of another claim only with a doubt for a person to judge', () => {
      expect(chosen(earlier)).toMatchObject({ doubt: expect.stringContaining(`but the PVC had ${generated}`) });
    });
  });

  it('known by a generated name among other tags', () => {
    const tags = { team: 'orders', 'kubernetes.io/created-for/pv/name': generated };
    const theirs = candidate('theirs', { ...tagged, clusters: ['south'], startedAt: '2026-02-01T00:00:00Z' });
    expect(choose([theirs, candidate('sure', { matches: ['created-for-pv'], tags })])).toBe('sure');
  });

  it.each<[string, readonly SnapshotCandidate[], string]>([
    [
      'how many there were and how it is known',
      [candidate('a'), candidate('b')],
      'newest of 2 completed snapshots; taken of',
    ],
    [
      'what is wrong with its own, not with a newer one of another cluster',
      [
        candidate('own', { state: 'pending' }),
        candidate('theirs', { ...tagged, clusters: ['x'], state: 'pending', startedAt: '2026-02-01T00:00:00Z' }),
      ],
      'own is pending',
    ],
    ['how far one is', [candidate('a', { state: 'pending', progressPercent: 40 })], 'a is pending, 40% done'],
    ['that one has failed', [candidate('a', { state: 'error', progressPercent: null })], 'a is error. Choose another'],
    [
      'whose the equally good ones are',
      [candidate('a', tagged), candidate('b', { ...tagged, clusters: ['x', 'y'] })],
      'a (no cluster tag), b (x, y)',
    ],
  ])('told with %s', (_what, candidates, words) => {
    const context = { claim: 'production/data', snapshotId: null, clusterNames: ['prod'], life: unknownLife };
    const choice = chooseSnapshot({ candidates, vantage, missing: [] }, context);
    const said = choice.kind === 'chosen' ? choice.reason : choice.message;
    expect(said).toContain(words);
  });

  it('warned of when it names the PersistentVolume and another cluster', () => {
    const renamed = candidate('renamed', {
      matches: ['created-for-pv'],
      clusters: ['staging'],
      tags: { 'kubernetes.io/created-for/pv/name': generated },
    });
    expect(
      chooseSnapshot(
        { candidates: [renamed], vantage, missing: [] },
        { claim: 'production/data', snapshotId: null, clusterNames: ['prod'], life: unknownLife },
      ),
    ).toMatchObject({ kind: 'chosen', warning: expect.stringContaining('staging') });
  });

  it('warned of when nothing but the operator speaks for it', () => {
    const choice = chooseSnapshot(
      { candidates: [candidate('named', { matches: ['named'] })], vantage, missing: [] },
      { claim: 'production/data', snapshotId: 'named', clusterNames: [], life: unknownLife },
    );
    expect(choice).toMatchObject({ kind: 'chosen', warning: expect.stringContaining('no tag or record confirms') });
  });

  it('warned of when it has no cluster tag and only the name of the PVC matches', () => {
    const candidates = [candidate('untagged', { matches: ['created-for-claim'] })];
    const context = { claim: 'production/data', snapshotId: null, clusterNames: ['prod'], life: unknownLife };
    expect(chooseSnapshot({ candidates, vantage, missing: [] }, context)).toMatchObject({
      kind: 'chosen',
      warning: expect.stringContaining('no cluster tag'),
    });
  });

  it('not warned of when the operator names one that is known by its volume as well', () => {
    const candidates = [candidate('named', { matches: ['named', 'volume-id'] })];
    const context = { claim: 'production/data', snapshotId: 'named', clusterNames: [], life: unknownLife };
    expect(chooseSnapshot({ candidates, vantage, missing: [] }, context)).toMatchObject({ warning: null });
  });

  it('refused when the named one is unknown, foreign or not completed', () => {
    const named = { snapshotId: 'named' };
    expect(choose([], named, ['named'])).toBe('snapshot-unknown');
    expect(choose([candidate('named', { state: 'missing' })], named)).toBe('snapshot-unknown');
    expect(choose([candidate('named', { ownerAccountId: '999988887777' })], named)).toBe('snapshot-foreign-account');
    expect(choose([candidate('named', { state: 'pending' })], named)).toBe('snapshot-not-completed');
  });
});
