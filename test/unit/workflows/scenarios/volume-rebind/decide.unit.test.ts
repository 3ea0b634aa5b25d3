import { describe, expect, it } from 'vitest';
import type { ClaimFacts } from '../../../../../activities/kubernetes/volumes/contract.ts';
import type { RebindFacts } from '../../../../../workflows/scenarios/volume-rebind/model.ts';
import {
  alive,
  ceph,
  cephSnapshots,
  claim,
  cluster,
  clusterSnapshot,
  consumer,
  gone,
  lost,
  none,
  now,
  proceeding,
  snapshot,
  vantage,
  verdict,
  volume,
} from './rebind-facts.ts';

describe('volume-rebind refuses', () => {
  it.each<[string, Parameters<typeof verdict>[0], string]>([
    ['an unknown namespace', { seen: { ...gone, namespaceFound: false } }, 'namespace-unknown'],
    ['a claim that nothing speaks of', { seen: gone, ec2Volume: null, ec2Snapshots: none }, 'claim-unknown'],
    [
      'a claim that never had a volume',
      { seen: { claim: { ...claim, volumeName: null, phase: 'Pending' } } },
      'claim-never-bound',
    ],
    ['a volume that is alive', { ec2Volume: alive }, 'volume-not-lost'],
    ['a volume of which EC2 cannot say', { ec2Volume: { ...lost, state: 'unknown' } }, 'volume-state-unknown'],
    [
      'a volume that is asked for in the wrong region',
      { seen: { volume: { ...volume, zone: 'eu-west-1a' } } },
      'volume-state-unknown',
    ],
    ['a claim without a snapshot', { ec2Snapshots: none }, 'no-snapshot'],
    ['pods that fit nowhere', { seen: { zones: [] } }, 'no-schedulable-zone'],
    [
      'a workload that cannot be stopped',
      { seen: { consumers: [{ ...consumer, means: { kind: 'impossible', why: 'no' } }] } },
      'workload-not-quiescable',
    ],
    [
      'a volume of a plugin without snapshots',
      { seen: { volume: { ...volume, source: { kind: 'other', plugin: 'hostPath' } } } },
      'driver-unsupported',
    ],
    ['another driver’s volume without the operator’s word', { seen: { volume: ceph } }, 'volume-state-unknown'],
    [
      'another driver without snapshots in the cluster',
      {
        seen: { volume: null, storageClass: { ...(cluster.storageClass as object), provisioner: 'x.csi' } as never },
        clusterSnapshots: { supported: false, snapshots: [] },
      },
      'driver-unsupported',
    ],
  ])('%s', (_title, change, code) => {
    expect(verdict(change)).toMatchObject({ code });
  });

  it('an alive volume that may be empty, but not one that was made from a snapshot', () => {
    const younger = { seen: { claim: { ...claim, createdAt: '2999-01-01T00:00:00Z' } } };
    const other = { ...alive, volumeId: 'vol-other', sourceSnapshotId: null };
    expect(verdict({ ...younger, ec2Volume: other })).toMatchObject({ kind: 'refuse', code: 'claim-perhaps-emptied' });
    const made = { ...other, sourceSnapshotId: 'snap-1' };
    expect(verdict({ ...younger, ec2Volume: made })).toMatchObject({ kind: 'nothing-to-do', code: 'volume-not-lost' });
  });

  it('an alive volume of a workload that a terminated recovery left at 0, and says how it is put back', () => {
    const held = { ...consumer, replicas: 3, heldBy: ['volume-rebind/prod/production/data-db-0'] };
    const refused = verdict({ ec2Volume: alive, seen: { consumers: [held] } });
    expect(refused).toMatchObject({ kind: 'refuse', code: 'workload-still-held' });
    const { message } = refused as { message: string };
    expect(message).toContain('StatefulSet production/db is still stopped by volume-rebind/prod/production/data-db-0');
    const patch = `{"metadata":{"annotations":{"rekindle.io/hold":null}},"spec":{"replicas":3}}`;
    expect(message).toContain(`kubectl -n production patch statefulset db --type merge -p '${patch}'`);
  });
});

describe('volume-rebind plans', () => {
  it('a new volume under the surviving claim', () => {
    const { work, draft } = proceeding();
    expect(work).toMatchObject({
      claimUid: 'claim-uid',
      newClaim: null,
      oldVolume: { name: 'pvc-1', uid: 'volume-uid' },
      source: { kind: 'ebs-snapshot', volume: { snapshotId: 'snap-1', zone: 'us-east-1a', type: 'gp3', sizeGiB: 10 } },
      workloads: [{ replicas: 1, minimumReady: 1 }],
      database: { kind: 'postgresql' },
    });
    expect(draft.recoveryPoint).toMatchObject({
      seconds: 3600,
      basis: expect.stringContaining('2026-01-01 00:00:00 UTC'),
    });
    expect(draft.preconditions).toContainEqual(
      expect.objectContaining({ name: 'data loss is within the RPO target', met: false, blocking: false }),
    );
  });

  it('the same whenever the facts are the same, however late it is', () => {
    const [early, late] = [proceeding({}, {}, now), proceeding({}, {}, now + 3_600_000)];
    // The lineage records the time of planning, and is not part of the plan hash.
    expect({ ...late.work, lineage: early.work.lineage }).toEqual(early.work);
    expect(late.draft.warnings).toEqual(early.draft.warnings);
    expect(late.draft.recoveryPoint.seconds).toBe(7200);
  });

  it('the volume by the word of the operator, though EC2 says that it is alive, and leaves the old one', () => {
    const { draft, work } = proceeding({ ec2Volume: alive }, { force: true });
    expect(work.source.kind).toBe('ebs-snapshot');
    expect(draft.warnings.join('\n')).toContain('is not changed');
  });

  it.each<[string, Partial<ClaimFacts>]>([
    ['the claim is gone', { claim: null, volume: { ...volume, phase: 'Released', reclaimPolicy: 'Retain' } }],
    ['the claim is being deleted', { claim: { ...claim, terminating: true } }],
    ['the PersistentVolume is gone', { claim: { ...claim, phase: 'Lost' }, volume: null }],
  ])('the old volume itself where it is alive and %s', (_title, seen) => {
    const { work, draft } = proceeding({ seen, ec2Volume: alive });
    expect(work.source).toEqual({ kind: 'ebs-volume', volumeId: 'vol-01' });
    expect(draft.recoveryPoint.seconds).toBe(0);
  });

  it('a new claim where it is gone, from the saved definition before the template', () => {
    const saved = [{ ...claim.definition, apiVersion: 'v1', kind: 'PersistentVolumeClaim' }] as RebindFacts['saved'];
    const template = { ...claim.definition, metadata: { ...claim.definition.metadata, labels: { from: 'template' } } };
    const seen = { claim: null, volume: null, consumers: [{ ...consumer, claimTemplate: template }] };
    expect(proceeding({ seen, saved }).draft.warnings.join('\n')).toContain('that an earlier recovery saved');
    const { work, draft } = proceeding({ seen });
    expect(draft.warnings.join('\n')).toContain('the template of StatefulSet db');
    expect(work.newClaim).toMatchObject({ replaceUid: null, desired: { metadata: { labels: { from: 'template' } } } });
    expect(work.claimUid).toBeNull();
  });

  it.each([
    ['1Ti', 1024],
    ['500G', 466],
    ['20480Mi', 20],
    ['1e11', 94],
    ['1.5Gi', 10],
  ])('a volume that holds the %s that a claim that is gone asked for', (storage, sizeGiB) => {
    const { spec } = claim.definition as { spec?: object };
    const template = { ...claim.definition, spec: { ...spec, resources: { requests: { storage } } } };
    const { work } = proceeding({ seen: { ...gone, consumers: [{ ...consumer, claimTemplate: template }] } });
    expect(work.source).toMatchObject({ volume: { sizeGiB } });
    expect(work.volumeObject?.template.spec.capacity).toEqual({ storage: `${sizeGiB}Gi` });
  });

  it('a new claim that asks for no more than the living volume has, or it would never be bound', () => {
    const { spec } = claim.definition as { spec?: object };
    const template = { ...claim.definition, spec: { ...spec, resources: { requests: { storage: '1Ti' } } } };
    const seen = { ...gone, consumers: [{ ...consumer, claimTemplate: template }] };
    const { work } = proceeding({ seen, ec2Volume: alive });
    expect(work.newClaim?.desired.spec.resources?.requests).toEqual({ storage: '10Gi' });
  });

  it('the volume of EKS Auto Mode by EC2 as well, under its own driver', () => {
    const driver = 'ebs.csi.eks.amazonaws.com';
    const seen = { volume: { ...volume, source: { kind: 'csi', driver, handle: 'vol-01' } as const } };
    const { work, draft } = proceeding({ seen });
    expect(work.source).toMatchObject({ kind: 'ebs-snapshot', volume: { tags: { 'eks:eks-cluster-name': 'prod' } } });
    expect(draft.preconditions).toContainEqual(expect.objectContaining({ name: `CSI driver ${driver} is registered` }));
  });

  it('the PersistentVolume of a claim that nobody describes any more by the name in the snapshot’s tags', () => {
    const tagged = { ...snapshot, tags: { 'kubernetes.io/created-for/pv/name': 'pvc-old' } };
    const { work } = proceeding({ seen: gone, ec2Snapshots: { vantage, candidates: [tagged], missing: [] } });
    expect(work.volumeObject?.name).toBe('pvc-old');
    expect(work.newClaim?.desired.spec).toMatchObject({ volumeName: 'pvc-old', accessModes: ['ReadWriteOnce'] });
  });

  it('names the PersistentVolume of a claim that came back empty and never bound by its uid', () => {
    const { work } = proceeding({ seen: { claim: { ...claim, volumeName: null }, volume: null } }, { force: true });
    expect(work.volumeObject?.name).toBe('pvc-claim-uid');
    expect(work.claimUid).toBe('claim-uid');
  });

  const snapshotting = ['kubernetes.io/pvc-protection', 'snapshot.storage.kubernetes.io/pvc-as-source-protection'];
  it.each<[string, Parameters<typeof verdict>, boolean, string]>([
    ['known guards of the PersistentVolume', [], true, 'known finalizers only'],
    [
      'somebody unknown who guards the PersistentVolume',
      [{ seen: { volume: { ...volume, finalizers: ['example.com/mine'] } } }],
      false,
      'the old PV has finalizer example.com/mine (find the controller',
    ],
    [
      'a snapshot that keeps the claim from going',
      [{ seen: { claim: { ...claim, terminating: true, finalizers: snapshotting } }, ec2Volume: alive }],
      false,
      'the old PVC has finalizer snapshot.storage.kubernetes.io/pvc-as-source-protection (a snapshot of the PVC',
    ],
    [
      'a snapshot of a claim that another driver must replace',
      [
        { seen: { volume: ceph, claim: { ...claim, finalizers: snapshotting } }, clusterSnapshots: cephSnapshots },
        { force: true },
      ],
      false,
      'the old PVC has finalizer snapshot.storage',
    ],
    [
      'a snapshot of a claim that stays',
      [{ seen: { claim: { ...claim, finalizers: snapshotting } } }],
      true,
      'known finalizers only',
    ],
  ])('with %s in mind, before anything is stopped', (_title, asked, met, detail) => {
    const found = proceeding(...asked).draft.preconditions.find(({ name }) => name.startsWith('no unknown finalizer'));
    expect(found).toMatchObject({ blocking: true, met, detail: expect.stringContaining(detail) });
  });

  it('tells who else holds the workload, but not in what is hashed', () => {
    const held = { seen: { consumers: [{ ...consumer, heldBy: ['volume-rebind/prod/production/wal-db-0'] }] } };
    expect(proceeding(held).draft.warnings).toEqual(proceeding().draft.warnings);
    expect(JSON.stringify(proceeding(held).work)).toBe(JSON.stringify(proceeding().work));
    expect(JSON.stringify(proceeding(held).draft.preconditions)).toContain('wal-db-0');
  });

  it('another driver’s claim through its newest ready snapshot, by the operator’s word', () => {
    const snapshots = [
      clusterSnapshot('old', { createdAt: '2025-01-01T00:00:00Z' }),
      clusterSnapshot('good'),
      clusterSnapshot('unready', { createdAt: '2026-01-02T00:00:00Z', readyToUse: false }),
      clusterSnapshot('foreign', { createdAt: '2026-01-02T00:00:00Z', driver: 'other.csi' }),
    ];
    const { work } = proceeding(
      { seen: { volume: ceph }, clusterSnapshots: { supported: true, snapshots }, ec2Snapshots: null, ec2Volume: null },
      { force: true },
    );
    expect(work.source).toMatchObject({
      kind: 'csi-snapshot',
      snapshot: { snapshotHandle: 'good' },
      boundBeforeStart: false,
    });
    expect(work.newClaim?.replaceUid).toBe('claim-uid');
    expect(work.undoClaim?.spec.volumeName).toBe('pvc-1');
  });
});
