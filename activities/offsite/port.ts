import type { AwsAccess } from '../aws/core/port.ts';
import type { Ec2Region } from '../aws/ec2/port.ts';
import type { S3Region } from '../aws/s3/port.ts';
import type { SnapshotPermissions } from '../aws/snapshot-sharing/port.ts';

export interface CopyRequest {
  readonly sourceRegion: string;
  readonly sourceSnapshotId: string;
  /** Null: the default EBS key of the account and region. */
  readonly kmsKeyId: string | null;
  /** For a time-based copy. */
  readonly completionMinutes?: number | undefined;
  readonly description: string;
  readonly tags: Readonly<Record<string, string>>;
}

export interface ObjectVersion {
  readonly key: string;
  /** `null`, as a string, in a bucket without versioning. */
  readonly versionId: string;
  /** Null for a delete marker. */
  readonly bytes: number | null;
  /** ISO 8601, in whole seconds. S3 sets it, so no writer can choose it. */
  readonly storedAt: string;
  readonly isCurrent: boolean;
}

/** One account and region. Methods throw only `RekindleError` or a cancellation. */
export interface Site {
  readonly accountId: string;
  readonly region: string;
  readonly ec2: Ec2Region;
  readonly permissions: SnapshotPermissions;
  /** S3 rejects these calls if the bucket belongs to another account. */
  openBucket(name: string): SiteBucket;
  /** Not idempotent. Null if EC2's limit of concurrent copies is reached. */
  copySnapshot(request: CopyRequest): Promise<string | null>;
  /** Why a snapshot is in state `error`. */
  getStateMessage(snapshotId: string): Promise<string>;
  /** In compliance mode, without a cooling-off period. Returns when the lock expires. */
  lockSnapshot(snapshotId: string, days: number): Promise<string>;
  /** When the locks in force expire, by snapshot ID. */
  listLocks(snapshotIds: readonly string[]): Promise<ReadonlyMap<string, string>>;
}

export interface SiteBucket {
  readonly objects: S3Region;
  /** Private, versioned and with Object Lock. Succeeds if the account has the bucket already. */
  create(): Promise<void>;
  /** The versions of each key are newest first. Delete markers are included, in any position. */
  listVersions(prefix: string): Promise<readonly ObjectVersion[]>;
  /** Permanent. S3 refuses it for a locked version. */
  deleteVersion(version: ObjectVersion): Promise<void>;
}

export type SiteOpener = (access: AwsAccess) => Promise<Site>;
