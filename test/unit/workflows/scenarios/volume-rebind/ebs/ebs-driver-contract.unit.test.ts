import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate, VolumeFacts } from '../../../../../../activities/aws/ec2/contract.ts';
import { classParameters } from '../../../../../../contracts/class-parameters.ts';
import { clustersOf } from '../../../../../../contracts/cluster-tags.ts';
import { autoModeDriver, ebsDriver } from '../../../../../../contracts/ebs-driver.ts';
import { newVolumeObject } from '../../../../../../workflows/shared/volumes/volume-object.ts';
import type { NewVolumeFacts } from '../../../../../../workflows/shared/volumes/volume-request.ts';
import { planNewVolume } from '../../../../../../workflows/shared/volumes/volume-request.ts';

const GiB = 1024 ** 3;

/** Keys that `CreateVolume` of aws-ebs-csi-driver v1.64.0 compares with (`pkg/driver/controller.go`, `constants.go`). */
const keysOfTheDriver = [
  ...['fstype', 'csi.storage.k8s.io/fstype', 'type', 'iopspergb', 'allowautoiopspergbincrease', 'iops', 'throughput'],
  ...['allowautoiopsincreaseonmodify', 'volumeinitializationrate', 'encrypted', 'kmskeyid', 'blockexpress'],
  ...['blocksize', 'inodesize', 'bytesperinode', 'numberofinodes', 'ext4bigalloc', 'ext4clustersize'],
  ...['ext4encryptionsupport', 'blockattachuntilinitialized'],
];

const snapshot = {
  snapshotId: 'snap-1',
  sizeGiB: 4,
  encrypted: false,
  kmsKeyId: null,
  tags: { team: 'orders' },
} as unknown as SnapshotCandidate;
const block = { accessModes: ['ReadWriteMany'], volumeMode: 'Block' } as const;

function facts(parameters: Record<string, string>, change: Partial<NewVolumeFacts> = {}): NewVolumeFacts {
  return {
    cluster: 'prod',
    clusterNames: ['shop', 'prod'],
    namespace: 'production',
    claimName: 'data-db-0',
    volumeName: 'pvc-1',
    zone: 'us-east-1a',
    driver: ebsDriver,
    snapshot,
    old: null,
    storageClass: { name: 'fast', provisioner: ebsDriver, parameters, bindingMode: 'Immediate', mountOptions: [] },
    claim: { accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem' },
    requestBytes: null,
    capacityBytes: null,
    initializationRateMiBps: null,
    ...change,
  };
}

function oldVolume(shape: object, tags: Record<string, string> = {}): VolumeFacts {
  return {
    shape: { sizeGiB: 4, encrypted: false, kmsKeyId: null, throughputMiBps: null, ...shape },
    tags,
  } as VolumeFacts;
}

describe('a volume that is made in place of the EBS driver', () => {
  it('accounts for every parameter that the driver takes, and for no other', () => {
    expect(Object.keys(classParameters).sort()).toEqual([...keysOfTheDriver].sort());
  });

  it.each<[string, Record<string, string>, object, Partial<NewVolumeFacts>?]>([
    ['is gp3 without a type', {}, { type: 'gp3', iops: null, multiAttach: false, name: 'prod-pvc-1' }],
    ['has the type and IOPS of its class', { type: 'io2', iops: '1000' }, { type: 'io2', iops: 1000 }],
    ['has IOPS by its size', { type: 'io1', iopsPerGB: '50' }, { iops: 1000, sizeGiB: 20 }, { requestBytes: 20 * GiB }],
    ['gets at least what io1 takes', { type: 'io1', iopsPerGB: '10' }, { iops: 100, sizeGiB: 4 }],
    ['gets at most what io1 takes', { type: 'io1', iopsPerGB: '50' }, { iops: 64_000 }, { requestBytes: 1500 * GiB }],
    ['gets at most what io2 takes', { type: 'io2', iops: '300000' }, { iops: 256_000 }, { requestBytes: 1000 * GiB }],
    ['gets no more IOPS than its size allows', { type: 'io1', iops: '5000' }, { iops: 200 }],
    ['gets at least what gp3 takes', { iopsPerGB: '3' }, { type: 'gp3', iops: 3000 }],
    ['ignores IOPS where the type takes none', { type: 'st1', iopsPerGB: '3' }, { iops: null, sizeGiB: 125 }],
    [
      'ignores that io2 was asked to be Block Express: it always is',
      { type: 'io2', iops: '4000', blockExpress: 'false' },
      { iops: 4000 },
    ],
    ['has the throughput of its class', { throughput: '250' }, { throughputMiBps: 250 }],
    ['is encrypted', { encrypted: 'true' }, { encrypted: true, kmsKeyId: null }],
    ['is encrypted where only a key is named', { kmsKeyId: 'arn' }, { encrypted: true, kmsKeyId: 'arn' }],
    ['is filled at the rate of its class', { volumeInitializationRate: '200' }, { initializationRateMiBps: 200 }],
    [
      'is filled at the rate of the input',
      { volumeInitializationRate: '200' },
      { initializationRateMiBps: 300 },
      { initializationRateMiBps: 300 },
    ],
    ['can be attached by several nodes', { type: 'io2', iops: '1000' }, { multiAttach: true }, { claim: block }],
    ['cannot where its type does not allow it', { type: 'gp3' }, { multiAttach: false }, { claim: block }],
    [
      'can where the old one could',
      {},
      { type: 'io1', multiAttach: true },
      { old: oldVolume({ type: 'io1', iops: 100, multiAttach: true }) },
    ],
    [
      'keeps the IOPS of the old one',
      { iops: '9000' },
      { iops: 5000 },
      { old: oldVolume({ type: 'gp3', iops: 5000 }) },
    ],
  ])('%s', (_title, parameters, expected, change) => {
    expect(planNewVolume(facts(parameters, change)).volume).toMatchObject(expected);
  });

  it.each<[string, Record<string, string>, Record<string, string>, Partial<NewVolumeFacts>?]>([
    [
      'the tags of its class',
      { tagSpecification_1: 'cost=a=b', tagSpecification_2: 'empty=' },
      { cost: 'a=b', empty: '' },
    ],
    [
      'names in tags',
      { tagSpecification_1: 'of={{ .PVCNamespace }}/{{.PVCName}}/{{ .PVName }}' },
      { of: 'production/data-db-0/pvc-1' },
    ],
    [
      'the ratio that its driver keeps when it grows',
      { iopsPerGB: '10', allowAutoIOPSIncreaseOnModify: 'true' },
      { 'ebs.csi.aws.com/IOPSPerGb': '10', 'ebs.csi.aws.com/AllowAutoIOPSIncreaseOnModify': 'true' },
    ],
    [
      'the tags of the snapshot, where the old volume is forgotten',
      {},
      { team: 'orders' },
      { old: oldVolume({ type: 'gp3' }) },
    ],
    [
      'the tags of the old volume before all others',
      { tagSpecification_1: 'team=class' },
      { team: 'old' },
      { old: oldVolume({ type: 'gp3' }, { team: 'old' }) },
    ],
    [
      'the cluster of Auto Mode, without which it is not attached',
      {},
      { 'eks:eks-cluster-name': 'shop' },
      { driver: autoModeDriver, old: oldVolume({}, { 'eks:eks-cluster-name': 'shop' }) },
    ],
    [
      'the cluster of Auto Mode that the snapshot names, where the old volume does not',
      {},
      { 'eks:eks-cluster-name': 'shop', team: 'old' },
      {
        driver: autoModeDriver,
        old: oldVolume({}, { team: 'old' }),
        snapshot: { ...snapshot, tags: { 'eks:eks-cluster-name': 'shop' } },
      },
    ],
  ])('carries %s', (_title, parameters, expected, change) => {
    expect(planNewVolume(facts(parameters, change)).volume.tags).toMatchObject(expected);
  });

  it.each([ebsDriver, autoModeDriver])(
    'carries the name of its own cluster alone, whosever the snapshot is: %s',
    (driver) => {
      const tags = {
        ...{ team: 'orders', KubernetesCluster: 'north', 'kubernetes.io/cluster/north': 'owned' },
        ...{ 'eks:eks-cluster-name': 'north', 'eks:cluster-name': 'north', 'ebs.csi.aws.com/cluster-name': 'north' },
      };
      const { volume } = planNewVolume(facts({}, { driver, clusterNames: ['prod'], snapshot: { ...snapshot, tags } }));
      expect(volume.tags).toMatchObject({
        team: 'orders',
        'kubernetes.io/cluster/prod': 'owned',
        KubernetesCluster: 'prod',
      });
      expect(clustersOf(volume.tags ?? {})).toEqual(['prod']);
    },
  );

  it.each<[string, Record<string, string>, string, Partial<NewVolumeFacts>?]>([
    [
      'IOPS that EC2 does not give',
      { type: 'io1', iopsPerGB: '10' },
      'requests 40 IOPS; the nearest that io1 volumes of 4 GiB support is 100',
    ],
    ['IOPS that nothing tells', { type: 'io2' }, 'the minimum, 100'],
    ['a type that one node alone may attach', { type: 'gp3' }, 'multi-node access', { claim: block }],
    ['an attachment that waits for every block', { blockAttachUntilInitialized: 'true' }, 'may take hours'],
    ['a parameter of a later driver', { quantumMode: 'on' }, 'does not support parameter quantumMode'],
    [
      'a tag whose template is not understood',
      { tagSpecification_1: 'id={{ .PVCName | toUpper }}' },
      'the template of tag id',
    ],
    ['a guessed name of the cluster of Auto Mode', {}, 'it is set to prod', { driver: autoModeDriver }],
  ])('warns of %s', (_title, parameters, expected, change) => {
    expect(planNewVolume(facts(parameters, change)).warnings.join('\n')).toContain(expected);
  });

  it('warns of nothing where all is as the driver does it', () => {
    const known = { type: 'io2', iops: '1000', volumeInitializationRate: '200' };
    expect(planNewVolume(facts(known)).warnings).toEqual([]);
    const old = oldVolume({ type: 'io2', iops: 1000 }, { 'eks:eks-cluster-name': 'shop' });
    expect(planNewVolume(facts(known, { driver: autoModeDriver, old })).warnings).toEqual([]);
  });
});

describe('a PersistentVolume that is made in place of the EBS driver', () => {
  const wanted = { name: 'pvc-1', namespace: 'production', claim: 'data-db-0', zone: 'us-east-1a', sizeGiB: 4 };

  it.each<[string, Record<string, string>, object]>([
    ['ext4 without a word', {}, { fsType: 'ext4' }],
    ['the file system of its class', { 'csi.storage.k8s.io/fstype': 'xfs' }, { fsType: 'xfs' }],
    ['the file system by its old name, in any case', { FSType: 'ext3' }, { fsType: 'ext3' }],
    [
      'what its node part is told',
      { blockSize: '4096', ext4BigAlloc: 'false', blockAttachUntilInitialized: 'true' },
      { volumeAttributes: { blocksize: '4096', blockattachuntilinitialized: 'true' } },
    ],
  ])('has %s', (_title, parameters, expected) => {
    const claim = { accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem', storageClassName: 'fast' } as const;
    const { template } = newVolumeObject(wanted, claim, facts(parameters).storageClass, autoModeDriver);
    expect(template.spec.csi).toMatchObject({ driver: autoModeDriver, ...expected });
  });
});
