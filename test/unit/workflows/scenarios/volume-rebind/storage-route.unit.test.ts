/** How the storage of a claim is reached, and which of the saved definitions still speak for it. */
import { describe, expect, it } from 'vitest';
import type { KubernetesDefinition } from '../../../../../activities/kubernetes/api/objects.ts';
import { autoModeDriver, ebsDriver } from '../../../../../contracts/ebs-driver.ts';
import { isGeneratedName } from '../../../../../contracts/pv-rules.ts';
import {
  dropStaleVolume,
  knownVolumeId,
  storageRoute,
} from '../../../../../workflows/scenarios/volume-rebind/storage.ts';
import { claim, cluster, volume } from './rebind-facts.ts';

const savedClaim = { ...claim.definition, apiVersion: 'v1' } as unknown as KubernetesDefinition;
const savedPv = (name: string, spec: object): KubernetesDefinition => {
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec } as KubernetesDefinition;
};
const ofEbs = savedPv('pvc-1', { csi: { driver: ebsDriver, volumeHandle: 'vol-02' } });

describe('a claim without a PersistentVolume is reached', () => {
  const madeBy = (provisioner: string) => {
    return { ...cluster.storageClass, provisioner } as NonNullable<typeof cluster.storageClass>;
  };
  const ebs = (driver: string) => ({ kind: 'ebs', driver });

  it.each<[string, string | null, readonly KubernetesDefinition[], object]>([
    ['as EBS, where nothing tells', null, [], ebs(ebsDriver)],
    ['by the driver of its class', autoModeDriver, [], ebs(autoModeDriver)],
    ['by the driver that took over from the built-in plugin', 'kubernetes.io/aws-ebs', [], ebs(ebsDriver)],
    [
      'not at all, where its class is of another built-in plugin',
      'kubernetes.io/no-provisioner',
      [],
      { kind: 'unsupported', what: 'provisioner kubernetes.io/no-provisioner' },
    ],
    [
      'through its snapshots, where another driver made it',
      'ceph.example.com',
      [],
      { kind: 'csi', driver: 'ceph.example.com', handle: null },
    ],
    [
      'as its saved PersistentVolume was, whatever the class says now',
      'ceph.example.com',
      [savedClaim, ofEbs],
      ebs(ebsDriver),
    ],
    [
      'as its saved in-tree PersistentVolume was',
      'ceph.example.com',
      [savedPv('pvc-1', { awsElasticBlockStore: { volumeID: 'vol-02' } })],
      ebs(ebsDriver),
    ],
    [
      'by its class, where the saved PersistentVolume names no volume',
      'ceph.example.com',
      [savedPv('pvc-1', {})],
      { kind: 'csi', driver: 'ceph.example.com', handle: null },
    ],
  ])('%s', (_how, provisioner, saved, route) => {
    const storageClass = provisioner === null ? null : madeBy(provisioner);
    expect(storageRoute({ volume: null, storageClass }, saved)).toEqual(route);
  });
});

describe('a saved PersistentVolume', () => {
  it.each<[string, string | null, readonly KubernetesDefinition[]]>([
    ['counts while the claim names it', 'pvc-1', [savedClaim, ofEbs]],
    ['counts while the claim names none', null, [savedClaim, ofEbs]],
    ['is left out once the claim names another one', 'pvc-2', [savedClaim]],
  ])('%s', (_when, volumeName, left) => {
    expect(dropStaleVolume([savedClaim, ofEbs], { ...claim, volumeName })).toEqual(left);
  });

  it('counts where the claim is gone', () => {
    expect(dropStaleVolume([savedClaim, ofEbs], null)).toEqual([savedClaim, ofEbs]);
  });

  it('tells the volume only where the cluster does not', () => {
    expect(knownVolumeId(volume, [ofEbs])).toEqual({ volumeId: 'vol-01', basis: 'PersistentVolume' });
    expect(knownVolumeId(null, [ofEbs])).toEqual({ volumeId: 'vol-02', basis: 'saved definition' });
    expect(knownVolumeId({ ...volume, source: { kind: 'other', plugin: 'nfs' } }, [])).toBeNull();
  });
});

it.each([
  ['pvc-0a1b2c3d-0000-4000-8000-0123456789ab', true],
  ['copy-of-pvc-0a1b2c3d-0000-4000-8000-0123456789ab', false],
  ['pvc-0a1b2c3d-0000-4000-8000-0123456789ab-copy', false],
  ['pvc-1', false],
])('only one PersistentVolume can ever be called %s: %s', (name, generated) => {
  expect(isGeneratedName(name)).toBe(generated);
});
