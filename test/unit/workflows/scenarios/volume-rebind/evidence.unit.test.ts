import { describe, expect, it } from 'vitest';
import type { VolumeFacts } from '../../../../../activities/aws/ec2/contract.ts';
import type { ClaimBinding } from '../../../../../activities/kubernetes/volumes/contract.ts';
import {
  evaluateBinding,
  evaluateCsiRestore,
  evaluateEbsRestore,
  evaluateReadiness,
} from '../../../../../workflows/scenarios/volume-rebind/evaluate-evidence.ts';
import type { DataSource } from '../../../../../workflows/scenarios/volume-rebind/model.ts';
import { alive, ceph, cephSnapshots, proceeding } from './rebind-facts.ts';

function sourceOf<Kind extends DataSource['kind']>(kind: Kind, ...plan: Parameters<typeof proceeding>) {
  const { source } = proceeding(...plan).work;
  if (source.kind !== kind) throw new Error(`the source is ${source.kind}`);
  return source as Extract<DataSource, { kind: Kind }>;
}

const made: VolumeFacts = { ...alive, volumeId: 'vol-2', sourceSnapshotId: 'snap-1' };
const shape = { type: 'gp3', iops: 3000, throughputMiBps: 125, sizeGiB: 10, encrypted: false, kmsKeyId: null };

describe('restored is', () => {
  it.each<[string, VolumeFacts, string, string]>([
    ['proved by the planned volume from the snapshot', made, 'proved', 'contents not compared'],
    ['proved while it is attached', { ...made, state: 'in-use' }, 'proved', 'in-use'],
    ['disproved by another snapshot', { ...made, sourceSnapshotId: 'snap-9' }, 'disproved', 'snap-9'],
    ['disproved by no snapshot', { ...made, sourceSnapshotId: null }, 'disproved', 'from null'],
    ['disproved by a volume that is gone', { ...made, state: 'missing', shape: null }, 'disproved', 'missing'],
    ['disproved by a volume in error', { ...made, state: 'error' }, 'disproved', 'error'],
    [
      'disproved by another type',
      { ...made, shape: { ...shape, type: 'gp2' } },
      'disproved',
      'type gp2 instead of gp3',
    ],
    ['disproved by a smaller one', { ...made, shape: { ...shape, sizeGiB: 5 } }, 'disproved', 'GiB 5 instead of 10'],
    [
      'disproved by another zone',
      { ...made, zone: 'us-east-1b' },
      'disproved',
      'zone us-east-1b instead of us-east-1a',
    ],
  ])('%s', (_title, volume, outcome, detail) => {
    const found = evaluateEbsRestore(sourceOf('ebs-snapshot'), volume);
    expect(found).toMatchObject({ outcome, detail: expect.stringContaining(detail) });
  });

  it.each<[string, object, object, string, string]>([
    ['fewer IOPS', { iops: 4000 }, { iops: 3000 }, 'disproved', 'IOPS 3000 instead of 4000'],
    ['less throughput', { throughputMiBps: 250 }, {}, 'disproved', 'throughput 125 instead of 250'],
    ['no throughput, which only gp3 has', { type: 'io2', throughputMiBps: 250 }, { type: 'io2' }, 'proved', 'compared'],
    ['no encryption', { encrypted: true }, {}, 'disproved', 'encrypted false instead of true'],
    ['encryption that the account adds', { encrypted: false }, { encrypted: true }, 'proved', 'compared'],
    [
      'one node at a time',
      { multiAttach: true },
      { multiAttach: false },
      'disproved',
      'multi-attach false instead of true',
    ],
    ['nothing said of several nodes by an older worker', { multiAttach: true }, {}, 'proved', 'compared'],
  ])('with %s', (_what, planned, is, outcome, end) => {
    const source = sourceOf('ebs-snapshot');
    const found = evaluateEbsRestore(
      { ...source, volume: { ...source.volume, ...planned } },
      { ...made, shape: { ...shape, ...is } },
    );
    expect([found.outcome, found.detail.endsWith(end)]).toEqual([outcome, true]);
  });

  it('told with what EC2 says of the volume, as far as it does', () => {
    const told = (volume: VolumeFacts) => evaluateEbsRestore(sourceOf('ebs-snapshot'), volume).detail;
    const rest = 'from snap-1; blocks unknown; contents not compared';
    expect(told(made)).toBe(`available, gp3, 10 GiB in us-east-1a, ${rest}`);
    expect(told({ ...made, state: 'missing', shape: null })).toBe(`missing, ?, ? GiB in us-east-1a, ${rest}`);
  });

  it.each(['proved', 'disproved'] as const)('%s by the old volume itself, as EC2 says', (outcome) => {
    const source = sourceOf('ebs-volume', { seen: { claim: null }, ec2Volume: alive });
    expect(evaluateEbsRestore(source, outcome === 'proved' ? alive : { ...alive, state: 'missing' }).outcome).toBe(
      outcome,
    );
  });

  const binding: ClaimBinding = {
    claimUid: 'uid',
    phase: 'Bound',
    volumeName: 'pvc-9',
    volumePhase: 'Bound',
    handle: 'image-2',
    snapshotName: 'imported',
  };
  const { snapshotName: _name, ...ofOlderWorker } = binding;
  it.each<[string, ClaimBinding | null, string]>([
    ['proved by the bound claim that names the snapshot', binding, 'proved'],
    ['unknown where the claim names another', { ...binding, snapshotName: 'other' }, 'unknown'],
    ['unknown where the claim names none', { ...binding, snapshotName: null }, 'unknown'],
    ['unknown where nothing was read of it', ofOlderWorker, 'unknown'],
    ['unknown where the claim waits', { ...binding, phase: 'Pending' }, 'unknown'],
    ['unknown where the claim has another volume', { ...binding, handle: 'image-3' }, 'unknown'],
    ['unknown where the claim is gone', null, 'unknown'],
  ])('%s, for another driver', (_title, seen, outcome) => {
    const facts = { seen: { volume: ceph }, clusterSnapshots: cephSnapshots, ec2Snapshots: null, ec2Volume: null };
    const source = sourceOf('csi-snapshot', facts, { force: true });
    const learnt = { attempt: 1, claimUid: 'uid', volumeName: 'pvc-9', definitionsUri: null };
    const memory = { ...learnt, volumeId: 'image-2', snapshotName: 'imported' };
    expect(evaluateCsiRestore(source, memory, seen).outcome).toBe(outcome);
  });
});

describe('bound is', () => {
  const binding = { claimUid: 'uid', phase: 'Bound', volumeName: 'pvc-1', volumePhase: 'Bound', handle: 'vol-2' };
  it.each<[string, ClaimBinding | null, string | null, string]>([
    ['proved by claim, object and volume', binding, 'vol-2', 'proved'],
    ['proved by an in-tree handle with its zone', { ...binding, handle: 'aws://us-east-1a/vol-2' }, 'vol-2', 'proved'],
    ['disproved by another volume', binding, 'vol-3', 'disproved'],
    ['disproved by a volume whose id ends alike', { ...binding, handle: 'a-vol-2' }, 'vol-2', 'disproved'],
    ['disproved by a claim that waits', { ...binding, phase: 'Pending' }, 'vol-2', 'disproved'],
    ['disproved by an object that was released', { ...binding, volumePhase: 'Released' }, 'vol-2', 'disproved'],
    ['disproved where no volume is known', { ...binding, handle: null }, null, 'disproved'],
    ['disproved where nobody knows which it should be', { ...binding, handle: 'aws://a/null' }, null, 'disproved'],
    ['disproved by a claim that is gone', null, 'vol-2', 'disproved'],
  ])('%s', (_title, seen, volumeId, outcome) => {
    expect(evaluateBinding(seen, volumeId, false).outcome).toBe(outcome);
  });

  it('said with what was not looked for where the claim is another one', () => {
    expect(evaluateBinding(binding, 'vol-2', true).detail).toContain('old uid were not checked');
  });
});

describe('ready is', () => {
  it.each([
    ['proved by a pod that is ready', { missing: null, pods: ['db-0'], detail: '1 of 1' }, 1, 'proved', '1 of 1'],
    ['disproved by one that is not', { missing: '0 of 1', pods: [], detail: '' }, 1, 'disproved', '0 of 1'],
    ['not checked without a workload', { missing: null, pods: [], detail: 'none' }, 0, 'unknown', 'no workload uses'],
  ])('%s', (_title, readiness, workloads, outcome, detail) => {
    expect(evaluateReadiness(readiness, workloads)).toMatchObject({ outcome, detail: expect.stringContaining(detail) });
  });
});

it('a workload at 0 replicas gives no readiness check', () => {
  expect(evaluateReadiness({ missing: null, pods: [], detail: 'none' }, 1)).toBeNull();
});
