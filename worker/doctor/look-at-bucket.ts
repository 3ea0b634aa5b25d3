import type { S3Region } from '../../activities/s3/port.ts';
import type { BackupStore } from '../../activities/velero/contract.ts';
import { describeStore, folderOf } from '../../activities/velero/stored-backups.ts';
import { type Finding, fail, look, ok, warn } from './finding.ts';

export interface UsedBucket {
  readonly use: 'artefacts' | 'etcd';
  readonly bucket: string;
  /** What the role of `deploy/iam` may list. */
  readonly prefix: string;
  /** Whether it must encrypt with a KMS key; asked where it must. */
  readonly encryptsWithKms?: (signal: AbortSignal) => Promise<boolean>;
}

/** Whether the bucket is there, and whether what lies in it survives whoever caused the disaster. */
export function lookAtBucket(
  cluster: string,
  s3: S3Region,
  { use, bucket, prefix, encryptsWithKms }: UsedBucket,
): Promise<readonly Finding[]> {
  const check = `cluster ${cluster}: bucket ${use}`;
  return look(check, `Create the bucket or correct clusters.${cluster}.buckets.${use}.`, async (signal) => {
    await s3.list(bucket, prefix, signal);
    const { versioning, objectLock } = await s3.protection(bucket, signal);
    const kept = objectLock ? 'versions can be locked' : versioning ? 'versions are kept' : 'no versions are kept';
    const found = `${bucket} can be listed, ${kept}`;
    if (encryptsWithKms !== undefined && !(await encryptsWithKms(signal))) {
      const otherwise = `or set clusters.${cluster}.buckets.etcdEncryption: store where there is no KMS.`;
      return [
        fail(
          check,
          `${found}, no KMS key encrypts them`,
          `aws s3api put-bucket-encryption --bucket ${bucket} ${enableKms}, ${otherwise}`,
        ),
      ];
    }
    if (!versioning) {
      return [warn(check, found, `aws s3api put-bucket-versioning --bucket ${bucket} ${enableVersioning}`)];
    }
    if (use === 'etcd' && !objectLock) {
      return [
        warn(check, found, 'Give it object lock, so that nobody can delete snapshots of etcd before their time.'),
      ];
    }
    return [ok(check, found)];
  });
}

/** Restores into another cluster, and restores while Velero is down, read the bucket directly. */
export function checkVeleroBucket(cluster: string, s3: S3Region, store: BackupStore): Promise<readonly Finding[]> {
  const check = `cluster ${cluster}: bucket velero`;
  const fields = `clusters.${cluster}.buckets.velero and veleroPrefix`;
  const fix = `Check ${fields}, VELERO_BUCKET and VELERO_PREFIX in deploy/iam/orchestrator-buckets.json, and the bucket's KMS key.`;
  return look(check, fix, async (signal) => {
    const folder = folderOf(store, 'backups');
    const records = (await s3.list(store.bucket, folder, signal)).filter(({ key }) =>
      key.endsWith('/velero-backup.json'),
    );
    const newest = records.toSorted((one, other) => one.storedAt.localeCompare(other.storedAt)).at(-1);
    if (newest === undefined) {
      return [warn(check, `${describeStore(store)} holds no backup`, `Take a backup, or correct ${fields}.`)];
    }
    await s3.getText(store.bucket, newest.key, signal);
    const region = await s3.findRegion(store.bucket, folder, signal);
    const found = `${describeStore(store)} in ${region} holds ${records.length} backups, and the newest can be read`;
    if (region === store.region) return [ok(check, found)];
    return [
      warn(
        check,
        `${found}; the inventory expects ${store.region}`,
        `Set clusters.${cluster}.buckets.veleroRegion: ${region}`,
      ),
    ];
  });
}

const enableKms =
  '--server-side-encryption-configuration \'{"Rules":[{"ApplyServerSideEncryptionByDefault":{"SSEAlgorithm":"aws:kms","KMSMasterKeyID":"KEY"}}]}\'';
const enableVersioning = '--versioning-configuration Status=Enabled';
