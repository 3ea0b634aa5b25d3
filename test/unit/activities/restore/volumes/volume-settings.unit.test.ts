import { expect, it } from 'vitest';
import { listEncryptionShortfalls } from '../../../../../activities/restore/volumes/volume-settings.ts';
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
