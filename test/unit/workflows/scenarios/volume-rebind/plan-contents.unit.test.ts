import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate } from '../../../../../activities/aws/ec2/contract.ts';
import type { KubernetesDefinition } from '../../../../../activities/kubernetes/api/objects.ts';
import type { ClaimState } from '../../../../../activities/kubernetes/volumes/contract.ts';
import {
  alive,
  claim,
  cluster,
  consumer,
  gone,
  lost,
  none,
  proceeding,
  snapshot,
  verdict,
  volume,
} from './rebind-facts.ts';

type Change = NonNullable<Parameters<typeof verdict>[0]>;

const GiB = 1024 ** 3;
const zone = (name: string, nodes = 1) => ({
  zone: name,
  nodes,
  fittingNodes: nodes,
  fittingAlone: nodes,
  reasons: [],
});
const withoutPv = { claim: { ...claim, phase: 'Lost' }, volume: null };
const savedClaim = { ...claim.definition, apiVersion: 'v1' } as unknown as KubernetesDefinition;
const found = (...candidates: readonly SnapshotCandidate[]) => ({ ec2Snapshots: { ...none, candidates } });

function madeVolume(...args: Parameters<typeof verdict>) {
  const { source } = proceeding(...args).work;
  if (source.kind !== 'ebs-snapshot') throw new Error(`from ${source.kind}`);
  return source.volume;
}

function withRequest(spec: Record<string, unknown>): Change {
  const claimTemplate = { ...claim.definition, spec: { ...(claim.definition.spec as object), ...spec } };
  return { seen: { claim: null, volume: null, consumers: [{ ...consumer, claimTemplate }] } };
}

describe('the operator decides', () => {
  it('which snapshot is used, however old', () => {
    const older = { ...snapshot, snapshotId: 'snap-0', startedAt: '2025-12-15T00:00:00Z' };
    expect(madeVolume(found(older, snapshot), { snapshotId: 'snap-0' }).snapshotId).toBe('snap-0');
  });

  it('in which zone the volume is made', () => {
    const seen = { zones: [zone('us-east-1a'), zone('us-east-1b')] };
    expect(madeVolume({ seen }, { zone: 'us-east-1b' }).zone).toBe('us-east-1b');
  });

  it('that a living volume is given up, with its claim or without; it stays as it is', () => {
    for (const seen of [{}, gone, withoutPv]) {
      const { work, draft } = proceeding({ seen, ec2Volume: alive }, { force: true });
      expect(work.source.kind).toBe('ebs-snapshot');
      expect(draft.warnings.join()).toContain('is not changed');
    }
  });

  it('that a volume is lost of which EC2 cannot say so', () => {
    const ec2Volume = { ...lost, state: 'unknown' } as const;
    for (const seen of [{}, withoutPv]) {
      expect(verdict({ seen, ec2Volume })).toMatchObject({ code: 'volume-state-unknown' });
      expect(verdict({ seen, ec2Volume }, { force: true }).kind).toBe('proceed');
    }
  });

  it('nothing where EC2 was not asked for the volume that an object names', () => {
    expect(verdict({ ec2Volume: null })).toMatchObject({ code: 'volume-state-unknown' });
  });
});

describe('the zone of a claim without a PersistentVolume is', () => {
  const zones = [zone('us-east-1a'), zone('us-east-1b', 5)];

  it('that of the living volume, wherever more nodes are', () => {
    const { volumeObject } = proceeding({ seen: { ...withoutPv, zones }, ec2Volume: alive }).work;
    expect(volumeObject?.template.spec.nodeAffinity?.required?.nodeSelectorTerms).toEqual([
      { matchExpressions: [expect.objectContaining({ values: ['us-east-1a'] })] },
    ]);
  });

  it('that in which EC2 last saw the volume', () => {
    const ec2Volume = { ...alive, state: 'deleted' } as const;
    expect(madeVolume({ seen: { ...withoutPv, zones }, ec2Volume }).zone).toBe('us-east-1a');
  });
});

describe('the PersistentVolume is called', () => {
  it.each<[string, Change, string]>([
    ['as the claim says that survived', { seen: withoutPv, ec2Volume: alive }, 'pvc-1'],
    [
      'as it was saved',
      {
        seen: gone,
        saved: [savedClaim, { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'pvc-saved' }, spec: {} }],
      },
      'pvc-saved',
    ],
    [
      'after the snapshot, where its tags name none that an object can have',
      { seen: gone, ...found({ ...snapshot, tags: { 'kubernetes.io/created-for/pv/name': '../PV' } }) },
      'rekindle-production-data-db-0-1',
    ],
  ])('%s', (_title, change, name) => {
    expect(proceeding(change).work.volumeObject?.name).toBe(name);
  });
});

describe('the new volume', () => {
  it.each<[string, Change, number]>([
    ['the request of the claim', { seen: { claim: { ...claim, requestBytes: 30 * GiB } } }, 30],
    ['the former capacity', { seen: { volume: { ...volume, capacityBytes: 40 * GiB } } }, 40],
    ['what the template asks for', withRequest({ resources: { requests: { storage: '50Gi' } } }), 50],
  ])('is as large as %s', (_title, change, sizeGiB) => {
    expect(madeVolume(change).sizeGiB).toBe(sizeGiB);
  });

  it('carries the names by which it is found when nothing else is left', () => {
    expect(madeVolume({ ec2Volume: { ...lost, tags: { team: 'x' } } }).tags).toMatchObject({
      team: 'x',
      'kubernetes.io/created-for/pvc/namespace': 'production',
      'kubernetes.io/created-for/pvc/name': 'data-db-0',
      'kubernetes.io/created-for/pv/name': 'pvc-1',
    });
  });

  it('has a PersistentVolume with the mode, the access and the class of its claim', () => {
    const spec = { accessModes: ['ReadWriteMany'], volumeMode: 'Block', storageClassName: 'fast' };
    expect(proceeding(withRequest(spec)).work.volumeObject?.template.spec).toMatchObject(spec);
  });
});

describe('the plan', () => {
  it('saves what is there, else what was saved before', () => {
    expect(proceeding().work.save).toEqual([claim.definition, volume.definition]);
    expect(proceeding({ seen: gone, saved: [savedClaim] }).work.save).toEqual([savedClaim]);
  });

  it('replaces a claim that is being deleted by its uid', () => {
    const seen = { claim: { ...claim, terminating: true } };
    expect(proceeding({ seen, ec2Volume: alive }).work).toMatchObject({
      claimUid: null,
      newClaim: { replaceUid: 'claim-uid' },
    });
  });

  it('is not hindered by a completed pod, even if the PVC is recreated', () => {
    const pod = { name: 'p', phase: 'Succeeded', node: null, ready: false, terminating: false };
    const consumers = [{ ...consumer, means: { kind: 'none' as const }, pods: [pod] }];
    const going: ClaimState = { ...claim, terminating: true };
    expect(verdict({ seen: { consumers } }).kind).toBe('proceed');
    expect(verdict({ seen: { consumers, claim: going }, ec2Volume: alive }).kind).toBe('proceed');
  });

  it('says whether the driver is there that mounts the volume', () => {
    const met = (csiDrivers: readonly string[]) =>
      proceeding({ seen: { csiDrivers } }).draft.preconditions.filter(({ name }) => name.includes('driver'));
    expect(met([])).toEqual([expect.objectContaining({ met: false })]);
    expect(met(cluster.csiDrivers)).toEqual([expect.objectContaining({ met: true })]);
  });

  it('checks the database of whichever workload has one', () => {
    const consumers = [{ ...consumer, database: null, name: 'a' }, consumer];
    expect(proceeding({ seen: { consumers } }).work.database).toEqual({ kind: 'postgresql', container: 'pg' });
  });

  it('names a source that could not be read when it finds no snapshot', () => {
    expect(verdict({ ec2Snapshots: none, unread: ['snapshots in us-west-2 (forbidden)'] })).toMatchObject({
      kind: 'refuse',
      message: expect.stringContaining('could not be read: snapshots in us-west-2 (forbidden)'),
    });
  });

  it('says what it was made without', () => {
    const { draft } = proceeding({ unread: ['VolumeSnapshotContent x: no spec'] });
    expect(draft.warnings).toContain('skipped because it could not be read: VolumeSnapshotContent x: no spec');
  });
});

describe('a claim that is created again', () => {
  const claimOf = (change: Change) => proceeding(change).work.newClaim?.desired;

  it('is as it was saved, whatever was saved beside it', () => {
    const pv = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'pvc-saved' }, spec: {} };
    expect(claimOf({ seen: gone, saved: [pv, savedClaim] })?.metadata.name).toBe('data-db-0');
  });

  it('is after the PersistentVolume where nothing else is left', () => {
    const spec = {
      ...(volume.definition.spec as object),
      accessModes: ['ReadWriteMany'],
      capacity: { storage: '12Gi' },
    };
    const released = { ...volume, phase: 'Released', definition: { ...volume.definition, spec } };
    expect(claimOf({ seen: { ...gone, volume: released } })?.spec).toMatchObject({
      accessModes: ['ReadWriteMany'],
      resources: { requests: { storage: '12Gi' } },
    });
  });

  it('is of the class that there is, where only the snapshot is left', () => {
    expect(claimOf({ seen: gone })?.spec).toMatchObject({ storageClassName: 'gp3' });
  });

  it.each(['5Gi', '10240Mi'])('asks for what it did, where the living volume has as much: %s', (storage) => {
    const change = { ...withRequest({ resources: { requests: { storage } } }), ec2Volume: alive };
    expect(claimOf(change)?.spec.resources?.requests).toEqual({ storage });
  });

  it('is a file system for one node where its template says nothing else', () => {
    const change = withRequest({ accessModes: undefined });
    expect(proceeding(change).work.volumeObject?.template.spec).toMatchObject({
      accessModes: ['ReadWriteOnce'],
      volumeMode: 'Filesystem',
    });
  });

  it('has a PersistentVolume whose name the API server takes, however long its own is', () => {
    const { work } = proceeding({ seen: gone }, { pvc: 'x'.repeat(250) });
    expect(work.volumeObject?.name).toHaveLength(253);
  });
});

describe('a claim that is gone', () => {
  it('stays unknown where the operator names a snapshot and nothing else speaks of it', () => {
    const change = { seen: gone, ec2Volume: null, ...found({ ...snapshot, matches: ['named'] }) };
    expect(verdict(change, { snapshotId: 'snap-1' })).toMatchObject({ code: 'claim-unknown' });
  });

  it.each<[string, Change]>([
    ['a PersistentVolume', { seen: { ...gone, volume } }],
    ['a workload', { seen: { ...gone, consumers: [consumer] } }],
    ['a saved definition', { seen: gone, saved: [savedClaim] }],
  ])('is known by %s', (_title, change) => {
    expect(verdict({ ...change, ...found() })).toMatchObject({ code: 'no-snapshot' });
  });

  it('is of our cluster by the name that the tags of its lost volume tell', () => {
    const tagged = found({ ...snapshot, matches: ['created-for-claim'], clusters: ['eks-7'] });
    expect(verdict(tagged)).toMatchObject({ code: 'snapshot-foreign-cluster' });
    const ec2Volume = { ...lost, tags: { KubernetesCluster: 'eks-7' } };
    expect(verdict({ ...tagged, ec2Volume }).kind).toBe('proceed');
    // Not where that volume is known by the very snapshot: both may be of another cluster.
    expect(verdict({ ...tagged, ec2Volume, volumeIdBasis: 'snapshot', seen: gone })).toMatchObject({
      code: 'snapshot-foreign-cluster',
    });
  });
});
