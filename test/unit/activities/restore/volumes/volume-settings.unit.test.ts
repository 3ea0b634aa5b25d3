import { expect, it } from 'vitest';
import {
  applySettings,
  findRestoredAttributes,
  listEncryptionShortfalls,
  listMissingTags,
} from '../../../../../activities/restore/volumes/volume-settings.ts';
import { planVolumeFromSnapshot } from '../../../../../workflows/shared/volumes/snapshot-volume.ts';

const key = (id) => `arn:aws:kms:us-east-1:123456789012:key/${id}`;
const plain = { encrypted: false, kmsKeyId: null };
const withKey = { encrypted: true, kmsKeyId: key('one') };

it.each([
  [{}, plain, { encrypted: false }, 0],
  [{}, withKey, { encrypted: true }, 0],
  [{ encrypted: 'true' }, plain, { encrypted: true }, 1],
  [{ encrypted: 'true', kmsKeyId: key('one') }, withKey, withKey, 0],
  [{ encrypted: 'true', kmskeyid: key('two') }, withKey, { kmsKeyId: key('two') }, 1],
])('encrypts a volume of class %j from snapshot %j', (parameters, snapshot, expected, shortfalls) => {
  const storageClass = { name: 'data', provisioner: 'ebs.csi.aws.com', parameters };
  const saved = {
    ...{ storageClass, zone: 'us-east-1a', type: 'gp3', iops: null },
    volume: { metadata: { name: 'pv' }, spec: { capacity: { storage: '1Gi' } } },
    claim: { metadata: { namespace: 'shop', name: 'data' }, spec: {} },
  };
  expect(
    planVolumeFromSnapshot('prod', saved, { snapshotId: 'snap-1', sizeGiB: 1, tags: {}, ...snapshot }),
  ).toMatchObject(expected);
  expect(listEncryptionShortfalls(storageClass, snapshot, true)).toHaveLength(shortfalls);
});

const claim = { metadata: { namespace: 'shop', name: 'data' }, spec: { storageClassName: 'saved' } };
const volumeWith = (spec) => ({ metadata: { name: 'pv' }, spec: { capacity: { storage: '100Gi' }, ...spec } });
const [addOn, autoMode] = ['ebs.csi.aws.com', 'ebs.csi.eks.amazonaws.com'];

it.each([
  ['a chosen class without a type', 'gp2', { saved: { type: 'gp2' }, target: { iops: '6000' } }, true],
  ['the saved class, not the default one', 'gp3', { saved: { iops: '6000' }, target: {} }, false],
])('requests the performance of %s', (_title, type, parameters, isChosen) => {
  const classes = { storage: { parameters }, attributes: { parameters: {} } };
  expect(
    findRestoredAttributes(
      { claim, volume: volumeWith() },
      { type, iops: null },
      classes,
      { saved: 'target' },
      isChosen,
    ),
  ).toMatchObject({ type: 'gp3', iops: 6000 });
});

it.each([
  [{ csi: { driver: addOn, fsType: 'xfs' } }, autoMode, true, autoMode],
  [{ awsElasticBlockStore: { volumeID: 'vol-1', fsType: 'xfs' } }, autoMode, true, autoMode],
  [{ csi: { driver: autoMode, fsType: 'xfs' } }, 'kubernetes.io/aws-ebs', true, addOn],
  [{ csi: { driver: addOn, fsType: 'xfs' } }, autoMode, false, addOn],
])(
  'gives %j the driver and tags of a class of %s if that is another class: %s',
  (spec, provisioner, isOtherClass, driver) => {
    const storageClass = { name: 'target', provisioner, parameters: { tagSpecification_1: 'plan=dr' } };
    const [settings, tags] = [{ storageClass, isOtherClass }, { plan: 'prod' }];
    const one = applySettings({ claim, volume: volumeWith(spec), type: 'gp3', iops: null }, settings);
    const request = planVolumeFromSnapshot('dr', one, { sizeGiB: 1, tags, ...plain });
    expect(one.volume).toMatchObject({ spec: { csi: { driver, fsType: 'xfs' } } });
    expect(one.volume.spec.awsElasticBlockStore).toBeUndefined();
    expect('eks:eks-cluster-name' in request.tags).toBe(driver === autoMode);
    expect([request.tags.plan, listMissingTags(one, settings, tags).length]).toEqual(
      isOtherClass ? ['dr', 1] : ['prod', 0],
    );
  },
);
