/**
 * Reads and writes S3 objects for all other activities. This folder also selects each bucket's region and IAM role,
 * and defines the key layout.
 */
import type { Readable } from 'node:stream';

export interface ObjectInfo {
  readonly key: string;
  readonly bytes: number;
  /** ISO 8601. */
  readonly storedAt: string;
}

export interface StoredObject {
  readonly body: string;
  readonly storedAt: string;
  /** The `x-amz-meta-*` headers, without that prefix. */
  readonly metadata: Readonly<Record<string, string>>;
}

export interface NewObject {
  readonly bucket: string;
  readonly key: string;
  readonly body: string;
  readonly contentType: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** Object Lock: the version cannot be deleted or overwritten until then. */
  readonly lockedUntil?: Date | null;
}

/** An object that does not fit in memory. */
export interface LargeObject extends Omit<NewObject, 'body'> {
  readonly body: Readable;
}

export interface LargeStoredObject {
  readonly body: Readable;
  readonly bytes: number;
  /** Changes whenever the content changes. */
  readonly version: string;
  /** Absent in a bucket without versioning. */
  readonly versionId?: string | undefined;
  readonly metadata?: Readonly<Record<string, string>>;
}

export interface BucketProtection {
  readonly versioning: boolean;
  /** Implies versioning. */
  readonly objectLock: boolean;
  /** The default retention of new versions. Absent if there is none. */
  readonly retentionDays?: number;
}

/** Methods throw only `RekindleError` or a cancellation. */
export interface S3Region {
  /** Overwrites. S3 verifies the body's SHA-256. */
  put(object: NewObject): Promise<void>;
  /** Leaves an existing object unchanged and returns `already-there`. */
  putIfAbsent(object: NewObject): Promise<'stored' | 'already-there'>;
  /** Null when there is no such object. A missing bucket is an error. @throws RekindleError `object-too-large` */
  get(bucket: string, key: string, signal?: AbortSignal): Promise<StoredObject | null>;
  getText(bucket: string, key: string, signal?: AbortSignal): Promise<string | null>;
  /** A multipart upload. The object appears only when it is complete. */
  upload(object: LargeObject, signal?: AbortSignal): Promise<void>;
  /** Null when there is no such object. The stream must be read to its end or destroyed. A `versionId` needs `s3:GetObjectVersion`. */
  download(bucket: string, key: string, signal?: AbortSignal, versionId?: string): Promise<LargeStoredObject | null>;
  /** In a versioned bucket this adds a delete marker; locked versions remain. */
  remove(bucket: string, key: string): Promise<void>;
  /** All pages, sorted by key. */
  list(bucket: string, prefix: string, signal?: AbortSignal): Promise<readonly ObjectInfo[]>;
  /** The bucket's region. Lists `prefix`, so it needs no further permission. */
  findRegion(bucket: string, prefix: string, signal?: AbortSignal): Promise<string>;
  protection(bucket: string, signal?: AbortSignal): Promise<BucketProtection>;
  /** Whether the bucket defaults to SSE-KMS, so that read access to the bucket alone reveals nothing. */
  encryptsWithKms(bucket: string, signal?: AbortSignal): Promise<boolean>;
  /** The bucket's default KMS key. Null without KMS encryption, or with the AWS managed key. */
  findKmsKey(bucket: string, signal?: AbortSignal): Promise<string | null>;
}

export interface S3Regions {
  region(name: string): S3Region;
}
