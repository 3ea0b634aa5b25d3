import type { Readable } from 'node:stream';

export interface ObjectInfo {
  readonly key: string;
  readonly bytes: number;
  /** ISO 8601; when the bucket took the object. */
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
  /** Until then nobody can delete or overwrite this version. */
  readonly lockedUntil?: Date | null;
}

/** An object that does not fit in memory. */
export interface LargeObject extends Omit<NewObject, 'body'> {
  readonly body: Readable;
}

export interface LargeStoredObject {
  readonly body: Readable;
  readonly bytes: number;
  /** Another one as soon as other bytes lie under the key. */
  readonly version: string;
  readonly metadata?: Readonly<Record<string, string>>;
}

/** What keeps an object of a bucket from being lost by a deletion or an overwriting. */
export interface BucketProtection {
  readonly versioning: boolean;
  /** Versions can be locked against deletion; it implies versioning, and can be had only when a bucket is made or by request. */
  readonly objectLock: boolean;
  /** For how long a new version is locked without its writer asking for it; absent: not at all. */
  readonly retentionDays?: number;
}

/** S3 in one region, as narrow as the recoveries need. Every method throws `RekindleError` alone (or a cancellation). */
export interface S3Region {
  /** Writes, replacing what was there. S3 checks the body against its SHA-256 on arrival. */
  put(object: NewObject): Promise<void>;
  /** Writes only where nothing is; `already-there` leaves the other object untouched. */
  putIfAbsent(object: NewObject): Promise<'stored' | 'already-there'>;
  /** Null when there is no such object. A missing bucket is an error. @throws RekindleError `object-too-large` */
  get(bucket: string, key: string, signal?: AbortSignal): Promise<StoredObject | null>;
  /** The text alone. */
  getText(bucket: string, key: string, signal?: AbortSignal): Promise<string | null>;
  /** Streams in parts; nothing is there before all of it is. */
  upload(object: LargeObject, signal?: AbortSignal): Promise<void>;
  /** Null when there is no such object. The stream must be read to its end or destroyed. */
  download(bucket: string, key: string, signal?: AbortSignal): Promise<LargeStoredObject | null>;
  /** Puts a delete marker where versions are kept; locked versions stay. */
  remove(bucket: string, key: string): Promise<void>;
  /** All pages, in the order of their keys. */
  list(bucket: string, prefix: string, signal?: AbortSignal): Promise<readonly ObjectInfo[]>;
  /** The region in which the bucket answers. It lists `prefix`, so it needs no further permission. */
  findRegion(bucket: string, prefix: string, signal?: AbortSignal): Promise<string>;
  protection(bucket: string, signal?: AbortSignal): Promise<BucketProtection>;
  /** Whether S3 encrypts what is stored there with a KMS key, so that reading the bucket alone gives nothing away. */
  encryptsWithKms(bucket: string, signal?: AbortSignal): Promise<boolean>;
  /** The bucket's default KMS key. Null without KMS encryption, or with the AWS managed key. */
  findKmsKey(bucket: string, signal?: AbortSignal): Promise<string | null>;
}

export interface S3Regions {
  region(name: string): S3Region;
}
