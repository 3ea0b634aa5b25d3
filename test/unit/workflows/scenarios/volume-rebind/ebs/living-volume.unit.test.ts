import { describe, expect, it } from 'vitest';
import type { VolumeCandidate } from '../../../../../../activities/aws/ec2/contract.ts';
import type { VolumeUser, VolumeUsers } from '../../../../../../activities/kubernetes/volumes/contract.ts';
import type { VolumeRebindInput } from '../../../../../../workflows/scenarios/volume-rebind/contract.ts';
import { listTaggedPvNames } from '../../../../../../workflows/scenarios/volume-rebind/ebs/choose-volume.ts';
import type { RebindFacts } from '../../../../../../workflows/scenarios/volume-rebind/model.ts';
import {
  alive,
  claim,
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
} from '../rebind-facts.ts';

type Change = Parameters<typeof verdict>[0];

/** What the data comes from, or the code of the refusal; with a `?` where a person must confirm it. */
function sourceOf(change: Change, input: Partial<VolumeRebindInput> = {}): string {
  const decided = verdict(change, input);
  if (decided.kind !== 'proceed') return decided.code;
  const { source } = decided.work;
  const from =
    source.kind === 'ebs-volume' ? source.volumeId : source.kind === 'ebs-snapshot' ? 'snapshot' : source.kind;
  return decided.draft.approvalBecause === undefined ? from : `${from}?`;
}

const generated = 'pvc-0a1b2c3d-0000-4000-8000-0123456789ab';
/** Of a volume that the PVC had before those of the cases. */
const ec2Snapshots = { ...none, candidates: [{ ...snapshot, startedAt: '2025-01-01T00:00:00Z' }] };
const withoutObjects = {
  ec2Snapshots,
  seen: { ...gone, consumers: [consumer] },
  ec2Volume: null,
  volumeIdBasis: null,
} as const;
const named = { ...claim, phase: 'Lost', volumeName: generated };
const withoutPv = { seen: { claim: named, volume: null }, ec2Volume: null, volumeIdBasis: null } as const;
const ours = { ...none, candidates: [{ ...snapshot, clusters: ['prod'] }] };
const madeFor = (pv: string) => ({ tags: { CSIVolumeName: pv } });
const savedPv = (handle: string): RebindFacts['saved'] => [
  {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1' },
    spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: handle } },
  },
];

describe('a claim whose objects are gone comes back from', () => {
  it.each<[string, Change, string]>([
    ['its living volume, although no snapshot is there', { ...searched(living('vol-1')), ec2Snapshots: none }, 'vol-1'],
    ['its living volume before any snapshot', searched(living('vol-1')), 'vol-1'],
    [
      'its living volume, confirmed where no tag names a cluster',
      searched(living('vol-1', { clusters: [] })),
      'vol-1?',
    ],
    [
      'a living volume that only a record names, confirmed',
      searched(living('vol-1', { matches: ['known-id'] })),
      'vol-1?',
    ],
    ['a snapshot, where the only volume is dead', searched(living('vol-1', { state: 'deleted' })), 'snapshot'],
    [
      'a snapshot, confirmed, where a younger volume of another cluster has its name',
      searched(living('vol-1', { clusters: ['staging'], createdAt: '2026-01-01T00:30:00Z' })),
      'snapshot?',
    ],
    [
      'a snapshot of our cluster, where a volume of another one has its name',
      { ...searched(living('vol-1', { clusters: ['staging'] })), ec2Snapshots: ours },
      'snapshot',
    ],
    [
      'a snapshot, confirmed, where nothing tells that the other cluster is not ours under another name',
      searched(living('vol-1', { clusters: ['staging'] })),
      'snapshot?',
    ],
    [
      'nothing, where two volumes may be its own',
      searched(living('vol-2'), living('vol-1', { createdAt: '2025-11-01T00:00:00Z' })),
      'volume-ambiguous',
    ],
    [
      'the volume that a saved definition names, where the other is older than that',
      { ...searched(living('vol-2'), living('vol-1')), saved: savedPv('vol-2'), savedAt: '2025-12-02T00:00:00Z' },
      'vol-2',
    ],
    [
      'nothing, where something younger than the saved definition may have replaced what it names',
      { ...searched(living('vol-2'), living('vol-1')), saved: savedPv('vol-2'), savedAt: '2025-11-02T00:00:00Z' },
      'volume-ambiguous',
    ],
  ])('%s', (_title, change, expected) => {
    expect(sourceOf({ ...withoutObjects, ...change })).toBe(expected);
  });

  it('its living volume without any definition or snapshot: as large as the volume', () => {
    const { work } = proceeding({ seen: gone, ec2Volume: null, ec2Snapshots: none, ...searched(living('vol-1')) });
    expect(work.newClaim?.desired.spec.resources?.requests?.storage).toBe('10Gi');
    expect(work.volumeObject?.template.spec.capacity).toEqual({ storage: '10Gi' });
  });

  it('its living volume although a snapshot was named: that needs force, and the plan says so', () => {
    const whole = { ...withoutObjects, ...searched(living('vol-1')) };
    const { work, draft } = proceeding(whole, { snapshotId: 'snap-1' });
    expect(work.source.kind).toBe('ebs-volume');
    expect(draft.warnings.join()).toContain('snap-1 is not used, because vol-1 exists');
    expect(sourceOf(whole, { snapshotId: 'snap-1', force: true })).toBe('snapshot');
  });

  it('its living volume under the name that the volume was made for', () => {
    const { work } = proceeding({ ...withoutObjects, ...searched(living('vol-1', madeFor(generated))) });
    expect(work.volumeObject?.name).toBe(generated);
  });
});

describe('a claim whose PersistentVolume is gone comes back from', () => {
  it.each<[string, Change, string]>([
    ['the volume that was made for it', searched(living('vol-1', madeFor(generated))), 'vol-1'],
    [
      'the volume that was made for it, although the record names one that is gone',
      { ...searched(living('vol-1', madeFor(generated))), ec2Volume: lost, volumeIdBasis: 'saved definition' },
      'vol-1',
    ],
    [
      'the volume that was made for it, not that of an earlier claim',
      searched(living('vol-2', madeFor('pvc-2')), living('vol-1', madeFor(generated))),
      'vol-1',
    ],
    [
      'a snapshot, where the volume was that of an earlier claim',
      searched(living('vol-2', madeFor('pvc-2'))),
      'snapshot',
    ],
    [
      'the volume of an in-tree claim',
      searched(living('vol-1', { tags: { Name: `kubernetes-dynamic-${generated}` } })),
      'vol-1',
    ],
  ])('%s', (_title, change, expected) => {
    expect(sourceOf({ ...withoutPv, ...change })).toBe(expected);
  });
});

describe('a claim that names a PersistentVolume', () => {
  const claimRef = (name: string) => ({
    ...volume.definition,
    spec: { ...(volume.definition.spec as object), claimRef: { namespace: 'production', name } },
  });

  it('that still waits for an earlier claim of the name gets it, with the living volume', () => {
    const stale = { ...volume, phase: 'Released', claimUid: 'earlier', definition: claimRef('data-db-0') };
    expect(sourceOf({ seen: { volume: stale }, ec2Volume: alive, ...searched() })).toBe('vol-01');
  });

  it('of a claim of the same name elsewhere is refused with that name; without a claim there is nothing to refuse', () => {
    const definition = { ...claimRef('data-db-0'), spec: { claimRef: { namespace: 'staging', name: 'data-db-0' } } };
    const foreign = { ...volume, claimUid: 'other', definition };
    expect(verdict({ seen: { volume: foreign } })).toMatchObject({
      code: 'claim-names-foreign-volume',
      message: expect.stringContaining('belongs to PVC staging/data-db-0'),
    });
    expect(verdict({ seen: { volume: foreign, claim: null } }).kind).toBe('proceed');
  });

  it('of another claim is refused, also by force: nothing of that one is replaced', () => {
    const foreign = { ...volume, claimUid: 'other', definition: claimRef('rescued') };
    for (const force of [false, true]) {
      expect(sourceOf({ seen: { volume: foreign } }, { force })).toBe('claim-names-foreign-volume');
    }
  });
});

describe('a living volume is bound again only if nobody else uses it:', () => {
  const users = (change: Partial<VolumeUsers>) => ({ ...searched(living('vol-1')).volumeUsers, ...change });
  const object: VolumeUser = {
    volumeId: 'vol-1',
    name: 'rescued',
    phase: 'Bound',
    reclaimPolicy: 'Retain',
    claim: { namespace: 'production', name: 'rescued' },
  };
  const attachment = { instanceId: 'i-1', device: '/dev/xvdf', state: 'attached', attachedAt: null } as const;
  const attached = searched(living('vol-1', { state: 'in-use', attachments: [attachment] }));

  it.each<[string, Change, string, string]>([
    ['another claim', { volumeUsers: users({ objects: [object] }) }, 'volume-shared', 'PVC production/rescued'],
    [
      'a PersistentVolume that would take the volume along',
      { volumeUsers: users({ objects: [{ ...object, phase: 'Released', reclaimPolicy: 'Delete' }] }) },
      'volume-shared',
      '"Retain"}}\' && kubectl delete pv rescued',
    ],
    ['an instance outside the cluster', { ...attached }, 'volume-shared', 'i-1, which is not a node of this cluster'],
    [
      'a node of the cluster',
      { ...attached, volumeUsers: users({ nodes: [{ instanceId: 'i-1', name: 'n' }] }) },
      'vol-1',
      '',
    ],
    [
      'an instance that may be a node',
      { ...attached, volumeUsers: users({ nodesWithoutInstance: ['node-7'] }) },
      'vol-1?',
      'without a providerID: node-7',
    ],
  ])('%s', (_title, change, expected, words) => {
    const whole = { ...withoutObjects, ...searched(living('vol-1')), ...change };
    expect(sourceOf(whole)).toBe(expected);
    expect(JSON.stringify(verdict(whole))).toContain(JSON.stringify(words).slice(1, -1));
  });

  it('also where its own PersistentVolume is there', () => {
    const own = { ...object, volumeId: 'vol-01', name: 'pvc-1' };
    const released = { seen: { claim: null, volume: { ...volume, phase: 'Released' } }, ec2Volume: alive };
    const objects = [own, { ...own, name: 'copy' }];
    expect(sourceOf({ ...released, ...searched(), volumeUsers: users({ objects: [own] }) })).toBe('vol-01');
    expect(sourceOf({ ...released, ...searched(), volumeUsers: users({ objects }) })).toBe('volume-shared');
  });

  it('or, with the operator’s word, a snapshot is restored beside it', () => {
    const whole = { ...withoutObjects, ...searched(living('vol-1')), volumeUsers: users({ objects: [object] }) };
    expect(sourceOf(whole, { force: true })).toBe('snapshot');
    expect(proceeding(whole, { force: true }).draft.warnings.join()).toContain('vol-1 (created');
  });
});

describe('a volume that the operator names is', () => {
  it.each<[string, Change, string]>([
    ['bound to a claim without objects', withoutObjects, 'vol-1'],
    ['bound to a claim that never had one', { seen: { claim: { ...claim, volumeName: null }, volume: null } }, 'vol-1'],
    ['bound instead of one that is lost', {}, 'vol-1'],
    ['not bound instead of one that is alive', { ec2Volume: alive }, 'option-needs-force'],
    ['refused when EC2 does not know it', searched(living('vol-2')), 'volume-unknown'],
    ['refused when it is dead', searched(living('vol-1', { state: 'error' })), 'volume-unknown'],
  ])('%s', (_title, change, expected) => {
    const candidates = searched(living('vol-2'), living('vol-1'));
    expect(sourceOf({ ...candidates, ...change }, { volumeId: 'vol-1' })).toBe(expected);
  });

  it('bound instead of a living one by force, and with a warning where nothing else speaks for it', () => {
    const change = { ec2Volume: alive, ...searched(living('vol-1', { matches: ['named'] })) };
    const { work, draft } = proceeding(change, { volumeId: 'vol-1', force: true });
    expect(work.source).toEqual({ kind: 'ebs-volume', volumeId: 'vol-1' });
    expect(draft.warnings.join()).toContain('no tag or record confirms');
  });
});

describe('living data is named', () => {
  const before = living('vol-9', { createdAt: '2025-11-01T00:00:00Z' });
  it.each<[string, Change, string]>([
    ['where the claim came back empty', { ec2Volume: alive }, 're-run with force and volumeId vol-9'],
    [
      'where the claim never had a volume',
      { seen: { claim: { ...claim, volumeName: null }, volume: null } },
      'vol-9 (created',
    ],
    ['where there is no snapshot', { ec2Snapshots: none }, 'vol-9 (created'],
    ['where a snapshot is restored', {}, 'vol-9 (created'],
  ])('%s', (_title, change, words) => {
    expect(JSON.stringify(verdict({ ...searched(before), ...change }))).toContain(words);
  });
});

describe('the PersistentVolume that a volume was made for', () => {
  it.each<[Record<string, string>, readonly string[]]>([
    [{ 'kubernetes.io/created-for/pv/name': 'pv-a' }, ['pv-a']],
    [{ CSIVolumeName: 'pv-a', 'rekindle.io/pv': 'pv-b' }, ['pv-b', 'pv-a']],
    [{ 'velero.io/pv': 'pv-a' }, ['pv-a']],
    [{ Name: 'kubernetes-dynamic-pvc-1' }, ['pvc-1']],
    [{ Name: 'old kubernetes-dynamic-pvc-1', CSIVolumeName: '' }, []],
    [{}, []],
  ])('is told by its tags %j', (tags, names) => {
    expect(listTaggedPvNames({ tags })).toEqual(names);
  });
});

describe('of a living volume the plan tells', () => {
  const draftOf = (change: Partial<VolumeCandidate>, input: Partial<VolumeRebindInput> = {}) =>
    proceeding({ ...withoutObjects, ...searched(living('vol-1', change)) }, input).draft;

  it('that an earlier recovery made it from a snapshot, and what it lacks', () => {
    const tags = { 'rekindle.io/recovery': 'r' };
    expect(draftOf({ tags, sourceSnapshotId: 'snap-0' }).warnings.join()).toContain('created vol-1 from snap-0');
    for (const change of [{ tags }, { sourceSnapshotId: 'snap-0' }, {}]) {
      expect(draftOf(change).warnings.join()).not.toContain('an earlier recovery');
    }
  });

  it('that a named one carries the name of another cluster', () => {
    const input = { volumeId: 'vol-1' };
    expect(draftOf({ clusters: ['south', 'west'] }, input).approvalBecause).toContain('for cluster south or west');
    expect(draftOf({ clusters: ['south', 'prod'] }, input).approvalBecause).toBeUndefined();
  });

  it('what there is to choose from, where several may be it', () => {
    const several = searched(
      living('vol-1'),
      living('vol-2', { createdAt: null, shape: null, clusters: [], zone: 'us-east-1b' }),
    );
    expect(verdict({ ...withoutObjects, ...several })).toMatchObject({
      code: 'volume-ambiguous',
      message: expect.stringMatching(
        /vol-1 \(created 2025-12-01 00:00:00 UTC, 10 GiB in us-east-1a, tagged for cluster prod\); vol-2 \(created at an unknown time in us-east-1b\)$/,
      ),
    });
  });
});
