/** Which volumes several nodes may attach, and what the plan says of it. */
import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate, VolumeShape } from '../../../../../activities/aws/ec2/contract.ts';
import { planVolumeShape, type ShapeFacts } from '../../../../../workflows/shared/volumes/volume-shape.ts';

const snapshot = { sizeGiB: 10, encrypted: false, kmsKeyId: null } as SnapshotCandidate;
const unknown = { old: null, storageClass: null, requestBytes: null, capacityBytes: null };
const block: ShapeFacts['claim'] = { accessModes: ['ReadWriteMany'], volumeMode: 'Block' };
const old: VolumeShape = {
  type: 'gp3',
  iops: 3000,
  throughputMiBps: 125,
  sizeGiB: 10,
  encrypted: false,
  kmsKeyId: null,
};

describe('several nodes attach the new volume', () => {
  it.each<[string, Partial<ShapeFacts>, boolean, number]>([
    [
      'not where its claim is a file system: the driver refuses that',
      { claim: { ...block, volumeMode: 'Filesystem' } },
      false,
      0,
    ],
    ['not where its claim is for one writer', { claim: { ...block, accessModes: ['ReadWriteOnce'] } }, false, 0],
    ['not where its type is for one node, and the plan warns of that', { claim: block }, false, 1],
    [
      'as they did the old one, whatever the claim says',
      { claim: block, old: { ...old, multiAttach: false } },
      false,
      0,
    ],
  ])('%s', (_when, facts, multiAttach, warnings) => {
    const shape = planVolumeShape({ ...unknown, snapshot, claim: block, ...facts });
    expect([shape.multiAttach, shape.warnings.length]).toEqual([multiAttach, warnings]);
  });
});

it('a volume of a type without IOPS of its own gets none, and nothing is said of them', () => {
  const parameters = { type: 'st1', iopsPerGB: '3' };
  const storageClass = { name: 'cold', provisioner: 'x', parameters, bindingMode: 'Immediate', mountOptions: [] };
  const claim = { accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem' } as const;
  expect(planVolumeShape({ ...unknown, snapshot, claim, storageClass })).toMatchObject({ iops: null, warnings: [] });
});
