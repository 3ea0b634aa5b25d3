import { describe, expect, it } from 'vitest';
import type { ClusterSnapshot } from '../../../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ClaimFacts } from '../../../../../activities/kubernetes/volumes/contract.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import { ceph, claim, cluster, consumer, proceeding, verdict } from './rebind-facts.ts';

const driver = 'rbd.csi.ceph.com';
const GiB = 1024 ** 3;

function snapshotOf(
  handle: string | null,
  change: Partial<ClusterSnapshot['content']> = {},
  rest: Partial<ClusterSnapshot> = {},
): ClusterSnapshot {
  return {
    content: {
      name: `content-${handle}`,
      uid: `uid-${handle}`,
      snapshotClass: 'ceph',
      restoreSizeBytes: 20 * GiB,
      driver,
      deletionPolicy: 'Delete',
      snapshotHandle: handle,
      volumeHandle: 'image',
      sourceVolumeMode: 'Filesystem',
      readyToUse: true,
      createdAt: '2026-01-01T00:00:00Z',
      boundTo: null,
      error: null,
      madeByRecovery: null,
      ...change,
    },
    object: null,
    matches: ['volume-handle'],
    ...rest,
  };
}

type Asked = readonly [readonly ClusterSnapshot[], Partial<VolumeRebindInput>?, Partial<ClaimFacts>?];

function facts([snapshots, input = {}, seen = {}]: Asked): Parameters<typeof verdict> {
  const clusterSnapshots = { supported: true, snapshots };
  const change = { seen: { volume: ceph, ...seen }, clusterSnapshots, ec2Snapshots: null, ec2Volume: null };
  return [change, { force: true, ...input }];
}

function handleOf(...asked: Asked): string {
  const decided = verdict(...facts(asked));
  if (decided.kind !== 'proceed') return decided.code;
  const { source } = decided.work;
  return source.kind === 'csi-snapshot' ? source.snapshot.snapshotHandle : source.kind;
}

const named = { matches: ['named'] } as const;
const newer = { createdAt: '2026-02-01T00:00:00Z' };
const byName = { matches: ['claim'] } as const;

describe('the snapshot of a volume that EC2 does not know is', () => {
  it.each<[string, Asked, string]>([
    ['the newest', [[snapshotOf('old'), snapshotOf('new', newer)]], 'new'],
    [
      'the named one, however old',
      [[snapshotOf('new', newer), snapshotOf('it', {}, named)], { snapshotId: 'it' }],
      'it',
    ],
    ['none that failed', [[snapshotOf('bad', { error: 'no space' })]], 'no-snapshot'],
    ['none without a handle', [[snapshotOf(null)]], 'no-snapshot'],
    ['none that is not ready', [[snapshotOf('late', { readyToUse: false })]], 'no-snapshot'],
    ['none of another driver', [[snapshotOf('other', { driver: 'other.csi' })]], 'no-snapshot'],
    ['none at all, where the named one is unknown', [[snapshotOf('known')], { snapshotId: 'it' }], 'snapshot-unknown'],
    [
      'none at all, where the named one failed',
      [[snapshotOf('it', { error: 'no space' }, named), snapshotOf('known')], { snapshotId: 'it' }],
      'snapshot-unknown',
    ],
    [
      'one of this claim before a newer one of another volume that is older than the claim',
      [
        [
          snapshotOf('earlier', { volumeHandle: 'x' }, byName),
          snapshotOf('own', { createdAt: '2025-10-01T00:00:00Z' }),
        ],
        {},
        { claim: { ...claim, createdAt: '2026-01-15T00:00:00Z' } },
      ],
      'own',
    ],
  ])('%s', (_title, asked, expected) => {
    expect(handleOf(...asked)).toBe(expected);
  });

  it('told by its time in the VolumeSnapshot, where its content has none', () => {
    const object = { name: 'late', createdAt: '2026-03-01T00:00:00Z', restoreSizeBytes: null, snapshotClass: null };
    const late = snapshotOf('late', { createdAt: null }, { object: object as ClusterSnapshot['object'] });
    expect(handleOf([snapshotOf('early'), late])).toBe('late');
  });

  it.each([
    ['unknown', [snapshotOf('known')], 'the cluster has no snapshot it, but it has known'],
    ['failed', [snapshotOf('it', { error: 'no space' }, named)], 'it failed: no space'],
    ['of another driver', [snapshotOf('it', { driver: 'x.csi' }, named)], `it belongs to driver x.csi, not ${driver}`],
  ])('refused with what is the matter when the named one is %s', (_title, snapshots, words) => {
    expect(verdict(...facts([snapshots, { snapshotId: 'it' }]))).toMatchObject({
      message: expect.stringContaining(words),
    });
  });

  it('refused with what is the matter with each that there is', () => {
    const all = [snapshotOf('a', { error: 'no space' }), snapshotOf('b', { readyToUse: false })];
    const message = (snapshots: readonly ClusterSnapshot[], input = {}) =>
      (verdict(...facts([snapshots, input])) as { readonly message?: string }).message;
    expect(message(all)).toMatch(/driver rbd\.csi\.ceph\.com: a failed: no space; b is not ready yet$/);
    expect(message([])).toMatch(/driver rbd\.csi\.ceph\.com$/);
    expect(message([...all, snapshotOf('c')], { snapshotId: 'it' })).toMatch(/no snapshot it, but it has c$/);
    expect(message(all, { snapshotId: 'it' })).toMatch(/no snapshot it, and the PVC has no other snapshot$/);
  });

  it('not doubted by a volume that it does not name, or that nobody knows the claim had', () => {
    const unnamed = snapshotOf('it', { volumeHandle: null }, byName);
    expect(proceeding(...facts([[unnamed], {}, { claim: null }])).draft.approvalBecause).toBeUndefined();
    const same = snapshotOf('it', {}, byName);
    expect(proceeding(...facts([[same], {}, { claim: null }])).draft.approvalBecause).toBeUndefined();
  });

  it('not doubted where nobody knows which volume the claim had', () => {
    const storageClass = { ...cluster.storageClass, provisioner: driver } as ClaimFacts['storageClass'];
    const seen = { claim: null, volume: null, storageClass };
    expect(proceeding(...facts([[snapshotOf('it', {}, byName)], {}, seen])).draft.approvalBecause).toBeUndefined();
  });

  it('taken at the word of whoever names it, with a warning where it is of an earlier claim', () => {
    const earlier = snapshotOf('it', { volumeHandle: 'x' }, { matches: ['claim', 'named'] });
    const seen = { claim: { ...claim, createdAt: '2026-01-15T00:00:00Z' } };
    const { draft } = proceeding(...facts([[earlier], { snapshotId: 'it' }, seen]));
    expect(draft.approvalBecause).toBeUndefined();
    expect(draft.warnings.join()).toContain('an earlier PVC of this name');
    expect(proceeding(...facts([[earlier], {}, seen])).draft.warnings.join()).not.toContain('an earlier PVC');
  });

  it('refused with five of many, each in short', () => {
    const many = (change: Partial<ClusterSnapshot['content']>) =>
      ['a', 'b', 'c', 'd', 'e', 'f'].map((handle) => snapshotOf(handle, change));
    const message = (snapshots: readonly ClusterSnapshot[], input = {}) =>
      (verdict(...facts([snapshots, input])) as { readonly message: string }).message;
    expect(message(many({ readyToUse: false }))).toMatch(/; e is not ready yet$/);
    expect(message(many({}), { snapshotId: 'it' })).toMatch(/but it has a, b, c, d, e$/);
    expect(message([snapshotOf('a', { error: 'x'.repeat(900) })]).length).toBeLessThan(400);
  });

  it('taken only with an approval when it is of an earlier claim of the same name', () => {
    const earlier = snapshotOf('earlier', { volumeHandle: 'x' }, byName);
    const seen = { claim: { ...claim, createdAt: '2026-01-15T00:00:00Z' } };
    expect(proceeding(...facts([[earlier], {}, seen])).draft.approvalBecause).toContain('an earlier PVC of this name');
    expect(proceeding(...facts([[earlier], {}, { claim: null }])).draft.approvalBecause).toContain('the PVC had image');
    expect(proceeding(...facts([[earlier]])).draft.approvalBecause).toBeUndefined();
  });
});

describe('the new claim of such a volume', () => {
  it('is filled from the snapshot, and grows to its size but never shrinks', () => {
    expect(proceeding(...facts([[snapshotOf('it')]])).work.newClaim?.desired.spec).toMatchObject({
      dataSource: { kind: 'VolumeSnapshot', name: 'imported-by-the-recovery' },
      resources: { requests: { storage: '20Gi' } },
    });
    const small = proceeding(...facts([[snapshotOf('it', { restoreSizeBytes: 5 * GiB })]]));
    expect(small.work.newClaim?.desired.spec.resources?.requests?.storage).toBe('10Gi');
  });

  const asking = (storage: string) => {
    const spec = { ...(claim.definition.spec as object), resources: { requests: { storage } } };
    return { ...claim.definition, spec };
  };
  it.each<[string, string, number, string]>([
    ['that the template asks for less than the volume had grown to', '10Gi', 20 * GiB, '20Gi'],
    ['that the driver makes no volume as small as it asked for', '50Mi', GiB, '1Gi'],
    ['that it asked for more', '30Gi', 20 * GiB, '30Gi'],
  ])(
    'asks for no less than its snapshot has, or its driver would refuse it; it may be %s',
    (_why, asked, restoreSizeBytes, storage) => {
      const snapshots = [snapshotOf('it', { restoreSizeBytes })];
      const template = { claim: null, consumers: [{ ...consumer, claimTemplate: asking(asked) }] };
      const requestBytes = { '10Gi': 10 * GiB, '50Mi': 50 * 1024 ** 2 }[asked] ?? 30 * GiB;
      const there = { claim: { ...claim, requestBytes, definition: asking(asked) } };
      for (const seen of [template, there]) {
        const { work } = proceeding(...facts([snapshots, {}, seen]));
        expect(work.newClaim?.desired.spec.resources?.requests?.storage).toBe(storage);
      }
    },
  );

  it('is bound before the workload starts only where its class binds at once', () => {
    const storageClass = { name: 'x', provisioner: driver, parameters: {}, mountOptions: [], bindingMode: 'Immediate' };
    const { work } = proceeding(...facts([[snapshotOf('it', { sourceVolumeMode: 'Block' })], {}, { storageClass }]));
    expect(work.source).toMatchObject({
      boundBeforeStart: true,
      snapshot: { sourceVolumeMode: 'Block', snapshotClass: 'ceph' },
    });
    const late = { ...storageClass, bindingMode: 'WaitForFirstConsumer' };
    const waiting = proceeding(...facts([[snapshotOf('it')], {}, { storageClass: late }]));
    expect(waiting.work.source).toMatchObject({ boundBeforeStart: false });
  });

  it('is told with the age of the snapshot, and where the old volume cannot be asked for', () => {
    const { draft } = proceeding(...facts([[snapshotOf('it')]]));
    expect(draft.recoveryPoint.seconds).toBe(3600);
    const storageClass = { ...cluster.storageClass, provisioner: driver } as ClaimFacts['storageClass'];
    const objectless = facts([[snapshotOf('it')], { force: false }, { claim: null, volume: null, storageClass }]);
    expect(proceeding(...objectless).draft.warnings.join()).toContain(
      `cannot check whether the old volume of driver ${driver}`,
    );
  });

  it('is warned of as a guess only where no PersistentVolume is left and nobody gave his word', () => {
    const storageClass = { ...cluster.storageClass, provisioner: driver } as ClaimFacts['storageClass'];
    const warned = (force: boolean, seen: Partial<ClaimFacts>) =>
      proceeding(...facts([[snapshotOf('it')], { force }, { storageClass, ...seen }])).draft.warnings.join();
    expect(warned(true, {})).not.toContain('cannot check');
    expect(warned(true, { volume: null })).not.toContain('cannot check');
    expect(warned(false, { volume: null })).toContain('cannot check');
  });

  it('can be undone only to a claim that stood whole', () => {
    const undo = (seen: Partial<ClaimFacts>) => proceeding(...facts([[snapshotOf('it')], {}, seen])).work.undoClaim;
    expect(undo({})?.spec.volumeName).toBe('pvc-1');
    expect(undo({ claim: { ...claim, terminating: true } })).toBeNull();
  });

  it('is a file system, bound at once, where nothing says otherwise', () => {
    const { work } = proceeding(...facts([[snapshotOf('it')], {}, { storageClass: null }]));
    expect(work.source).toMatchObject({ boundBeforeStart: true, snapshot: { sourceVolumeMode: 'Filesystem' } });
  });

  it('cannot be made where nothing is left that says what it was', () => {
    const storageClass = { ...cluster.storageClass, provisioner: driver } as ClaimFacts['storageClass'];
    const nothing = { claim: null, volume: null, consumers: [], storageClass };
    expect(handleOf([snapshotOf('it', { restoreSizeBytes: null })], {}, nothing)).toBe('definition-unknown');
    expect(handleOf([snapshotOf('it')], {}, nothing)).toBe('it');
  });

  it('minds no completed pod where the former claim is gone', () => {
    const pod = { name: 'p', phase: 'Succeeded', node: null, ready: false, terminating: false };
    const consumers = [{ ...consumer, means: { kind: 'none' as const }, pods: [pod] }];
    expect(handleOf([snapshotOf('it')], {}, { claim: null, consumers })).toBe('it');
  });

  it('is refused for a workload that cannot be stopped, but not for a completed pod', () => {
    const pod = { name: 'p', phase: 'Succeeded', node: null, ready: false, terminating: false };
    const done = { ...consumer, means: { kind: 'none' as const }, pods: [pod] };
    const stuck = { ...consumer, means: { kind: 'impossible' as const, why: 'no' } };
    expect([done, stuck].map((one) => handleOf([snapshotOf('it')], {}, { consumers: [one] }))).toEqual([
      'it',
      'workload-not-quiescable',
    ]);
  });

  it('takes no EBS volume', () => {
    expect(handleOf([snapshotOf('it')], { volumeId: 'vol-0123456789abcdef0' })).toBe('invalid-input');
  });
});
