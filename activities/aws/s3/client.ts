import type { Readable } from 'node:stream';
import {
  DeleteObjectCommand,
  GetBucketEncryptionCommand,
  GetBucketVersioningCommand,
  GetObjectCommand,
  GetObjectLockConfigurationCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  type PutObjectCommandInput,
  PutObjectRetentionCommand,
  paginateListObjectsV2,
  S3Client,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { translateStreamErrors } from '../../../lib/streams.ts';
import { abortOptions, withMiddleware } from '../core/client.ts';
import { formatRole } from '../core/cluster-scope.ts';
import { roleConnection, roleOrOwnCredentials } from '../core/connection.ts';
import { awsErrorName, translateAwsError } from '../core/translate.ts';
import type { BucketRoleResolver } from './bucket-access.ts';
import { s3Uri } from './keys.ts';
import type {
  BucketProtection,
  LargeObject,
  LargeStoredObject,
  NewObject,
  ObjectInfo,
  S3Region,
  S3Regions,
  StoredObject,
} from './port.ts';
import { findRedirectRegion, isAlreadyThere, isNoSuchObject, s3ErrorCodes, textOf } from './translate.ts';

export interface S3Options {
  /** Buckets in the path instead of the host name, for S3-compatible stores. */
  readonly forcePathStyle: boolean;
  /** AWS accounts by bucket. */
  readonly owners?: ReadonlyMap<string, string>;
  /** Regions by bucket. */
  readonly regions?: ReadonlyMap<string, string>;
  /** Default: the credentials of the process. */
  readonly getRole?: BucketRoleResolver;
  /** For operators, who may be allowed to read a bucket but not to assume the role of its cluster. */
  readonly fallBackToOwnCredentials?: boolean;
  /** Lets CloudTrail distinguish agents from workers; default: a worker. */
  readonly userAgent?: 'rekindle-agent';
}

/** Their product is the memory that one upload uses. */
const partBytes = 8 * 1024 * 1024;
const partsAtOnce = 3;

/**
 * S3 can take minutes to complete a multipart upload. After an earlier timeout, the retry would get NoSuchUpload
 * although the object is stored.
 */
const multipartTimeout = { requestTimeout: 5 * 60_000 } as const;

/**
 * Makes S3 reject a bucket that belongs to another account than the inventory says. Anyone can reuse the name of a
 * deleted bucket, and could then read Rekindle's writes and supply its reads.
 */
export function requireBucketOwners(client: S3Client, owners: ReadonlyMap<string, string> = new Map()): S3Client {
  client.middlewareStack.add(
    (next) => (args) => {
      const { Bucket } = args.input as { Bucket?: string };
      const owner = owners.get(Bucket ?? '');
      return next(owner === undefined ? args : { ...args, input: { ...args.input, ExpectedBucketOwner: owner } });
    },
    { step: 'initialize', name: 'expectedBucketOwner' },
  );
  return client;
}

interface ReadObject {
  readonly bucket: string;
  readonly key: string;
  readonly signal?: AbortSignal | undefined;
  readonly versionId?: string | undefined;
}

/**
 * Whether a read error means that the object does not exist. If the caller may list only some prefixes, S3 returns
 * `AccessDenied` for a missing object, so a listing decides.
 */
async function isMissing(
  client: S3Client,
  error: unknown,
  { bucket, key, signal, versionId }: ReadObject,
): Promise<boolean> {
  const name = awsErrorName(error);
  if (versionId !== undefined) return name === 'NoSuchVersion' || isNoSuchObject(name);
  if (name !== 'AccessDenied') return isNoSuchObject(name);
  try {
    const listing = new ListObjectsV2Command({ Bucket: bucket, Prefix: key, MaxKeys: 1 });
    const { Contents = [] } = await client.send(listing, abortOptions(signal));
    return Contents[0]?.Key !== key;
  } catch {
    // The original error is more useful than that of the listing.
    return false;
  }
}

/** The real S3. `region(name)` only sets the default: a bucket is called in the region that the inventory or a redirect names. */
export function awsS3Regions(options: S3Options): S3Regions & { close(): void } {
  const buckets = new BucketClients(options);
  return { region: (name) => new AwsS3Region(name, buckets), close: () => buckets.close() };
}

class BucketClients {
  /** By bucket: from the inventory, and from redirects. */
  readonly regions: Map<string, string>;
  readonly #options: S3Options;
  readonly #opened = new Map<string, S3Client>();

  constructor(options: S3Options) {
    this.#options = options;
    this.regions = new Map(options.regions);
  }

  get(region: string, { bucket, key, isUpload = false }: S3Call): S3Client {
    const { forcePathStyle, owners, userAgent, getRole, fallBackToOwnCredentials } = this.#options;
    const role = getRole?.(bucket, key) ?? null;
    const id = `${region} ${isUpload} ${formatRole(role)}`;
    const opened = this.#opened.get(id);
    if (opened !== undefined) return opened;
    const connection = roleConnection('s3', { region, role });
    const client = new S3Client({
      ...connection,
      ...(role !== null && fallBackToOwnCredentials && { credentials: roleOrOwnCredentials({ region, role }) }),
      ...(userAgent !== undefined && { customUserAgent: userAgent }),
      requestHandler: { ...connection.requestHandler, ...(isUpload && multipartTimeout) },
      forcePathStyle,
    });
    this.#opened.set(id, requireBucketOwners(withMiddleware(client), owners));
    return client;
  }

  close(): void {
    for (const client of this.#opened.values()) client.destroy();
    this.#opened.clear();
  }
}

interface S3Call {
  readonly bucket: string;
  /** Or a prefix; empty for the bucket itself. */
  readonly key: string;
  /** Its body is a stream, which cannot be sent twice. */
  readonly isUpload?: boolean;
}

class AwsS3Region implements S3Region {
  readonly #defaultRegion: string;
  readonly #buckets: BucketClients;

  constructor(defaultRegion: string, buckets: BucketClients) {
    this.#defaultRegion = defaultRegion;
    this.#buckets = buckets;
  }

  put(object: NewObject): Promise<void> {
    return this.#call('S3 PutObject', object, true, async (client) => {
      await client.send(new PutObjectCommand({ ...toPutInput(object), Body: object.body }));
    });
  }

  putIfAbsent(object: NewObject): Promise<'stored' | 'already-there'> {
    return this.#call('S3 PutObject', object, true, async (client) => {
      try {
        await client.send(new PutObjectCommand({ ...toPutInput(object), Body: object.body, IfNoneMatch: '*' }));
        return 'stored';
      } catch (error) {
        if (!isAlreadyThere(awsErrorName(error))) throw error;
        return 'already-there';
      }
    });
  }

  get(bucket: string, key: string, signal?: AbortSignal): Promise<StoredObject | null> {
    const command = new GetObjectCommand({ Bucket: bucket, Key: key, ChecksumMode: 'ENABLED' });
    return this.#read({ bucket, key, signal }, async (client) => {
      const answer = await client.send(command, abortOptions(signal));
      return {
        body: await textOf(answer, s3Uri(bucket, key)),
        storedAt: answer.LastModified?.toISOString() ?? '',
        metadata: answer.Metadata ?? {},
      };
    });
  }

  /** Null when there is no such object. */
  #read<T>(object: ReadObject, read: (client: S3Client) => Promise<T>): Promise<T | null> {
    return this.#call('S3 GetObject', object, false, async (client) => {
      try {
        return await read(client);
      } catch (error) {
        if (!(await isMissing(client, error, object))) throw error;
        return null;
      }
    });
  }

  async getText(bucket: string, key: string, signal?: AbortSignal): Promise<string | null> {
    return (await this.get(bucket, key, signal))?.body ?? null;
  }

  upload({ body, ...object }: LargeObject, signal?: AbortSignal): Promise<void> {
    return this.#call('S3 multipart upload', { ...object, isUpload: true }, true, async (client) => {
      const upload = new Upload({
        client,
        partSize: partBytes,
        queueSize: partsAtOnce,
        params: { ...toPutInput(object), Body: body },
      });
      const abort = () => void upload.abort();
      signal?.addEventListener('abort', abort, { once: true });
      try {
        const { VersionId } = await upload.done();
        // Some stores do not apply the lock of the initial request to a multipart object.
        if (object.lockedUntil) await this.#keep(client, object, VersionId, object.lockedUntil);
      } finally {
        signal?.removeEventListener('abort', abort);
      }
    });
  }

  async #keep(
    client: S3Client,
    { bucket, key }: Pick<NewObject, 'bucket' | 'key'>,
    versionId: string | undefined,
    until: Date,
  ) {
    await client.send(
      new PutObjectRetentionCommand({
        Bucket: bucket,
        Key: key,
        ...(versionId !== undefined && { VersionId: versionId }),
        Retention: { Mode: 'COMPLIANCE', RetainUntilDate: until },
        ChecksumAlgorithm: 'SHA256',
      }),
    );
  }

  download(bucket: string, key: string, signal?: AbortSignal, versionId?: string): Promise<LargeStoredObject | null> {
    const about = {
      operation: 'S3 GetObject',
      target: s3Uri(bucket, key),
      region: this.#getRegion(bucket),
      effect: false,
    };
    return this.#read({ bucket, key, signal, versionId }, async (client) => {
      const command = new GetObjectCommand({ Bucket: bucket, Key: key, VersionId: versionId });
      const answer = await client.send(command, abortOptions(signal));
      const translate = (error: unknown) => (signal?.aborted ? error : translateAwsError(error, about, s3ErrorCodes));
      return {
        body: translateStreamErrors(answer.Body as Readable, translate),
        bytes: answer.ContentLength ?? 0,
        version: answer.ETag ?? '',
        versionId: answer.VersionId,
        metadata: answer.Metadata ?? {},
      };
    });
  }

  remove(bucket: string, key: string): Promise<void> {
    return this.#call('S3 DeleteObject', { bucket, key }, true, async (client) => {
      await client.send(new DeleteObjectCommand({ Bucket: bucket, Key: key }));
    });
  }

  list(bucket: string, prefix: string, signal?: AbortSignal): Promise<readonly ObjectInfo[]> {
    return this.#call('S3 ListObjectsV2', { bucket, key: prefix }, false, async (client) => {
      const found: ObjectInfo[] = [];
      const pages = paginateListObjectsV2({ client }, { Bucket: bucket, Prefix: prefix }, abortOptions(signal));
      for await (const page of pages) {
        for (const { Key, Size, LastModified } of page.Contents ?? []) {
          if (Key !== undefined)
            found.push({ key: Key, bytes: Size ?? 0, storedAt: LastModified?.toISOString() ?? '' });
        }
      }
      return found;
    });
  }

  protection(bucket: string, signal?: AbortSignal): Promise<BucketProtection> {
    return this.#call('S3 GetBucketVersioning', { bucket, key: '' }, false, async (client) => {
      const { Status } = await client.send(new GetBucketVersioningCommand({ Bucket: bucket }), abortOptions(signal));
      return { versioning: Status === 'Enabled', ...(await this.#objectLock(client, bucket, signal)) };
    });
  }

  async encryptsWithKms(bucket: string, signal?: AbortSignal): Promise<boolean> {
    return (await this.#kmsEncryption(bucket, signal)) !== null;
  }

  async findKmsKey(bucket: string, signal?: AbortSignal): Promise<string | null> {
    return (await this.#kmsEncryption(bucket, signal))?.key ?? null;
  }

  /** Null if the bucket's default encryption is not KMS. */
  #kmsEncryption(bucket: string, signal?: AbortSignal): Promise<{ readonly key: string | null } | null> {
    return this.#call('S3 GetBucketEncryption', { bucket, key: '' }, false, async (client) => {
      try {
        const command = new GetBucketEncryptionCommand({ Bucket: bucket });
        const answer = await client.send(command, abortOptions(signal));
        const [rule] = answer.ServerSideEncryptionConfiguration?.Rules ?? [];
        const { SSEAlgorithm, KMSMasterKeyID } = rule?.ApplyServerSideEncryptionByDefault ?? {};
        return SSEAlgorithm?.startsWith('aws:kms') ? { key: KMSMasterKeyID || null } : null;
      } catch (error) {
        if (awsErrorName(error) !== 'ServerSideEncryptionConfigurationNotFoundError') throw error;
        return null;
      }
    });
  }

  async #objectLock(
    client: S3Client,
    bucket: string,
    signal?: AbortSignal,
  ): Promise<Omit<BucketProtection, 'versioning'>> {
    try {
      const command = new GetObjectLockConfigurationCommand({ Bucket: bucket });
      const answer = await client.send(command, abortOptions(signal));
      const { ObjectLockEnabled, Rule } = answer.ObjectLockConfiguration ?? {};
      const { Days, Years } = Rule?.DefaultRetention ?? {};
      const retentionDays = Days || (Years ?? 0) * 365;
      return { objectLock: ObjectLockEnabled === 'Enabled', ...(retentionDays > 0 && { retentionDays }) };
    } catch (error) {
      if (awsErrorName(error) !== 'ObjectLockConfigurationNotFoundError') throw error;
      return { objectLock: false };
    }
  }

  findRegion(bucket: string, prefix: string, signal?: AbortSignal): Promise<string> {
    return this.#call('S3 ListObjectsV2', { bucket, key: prefix }, false, async (client) => {
      await client.send(new ListObjectsV2Command({ Bucket: bucket, Prefix: prefix, MaxKeys: 1 }), abortOptions(signal));
      return this.#getRegion(bucket);
    });
  }

  #getRegion(bucket: string): string {
    return this.#buckets.regions.get(bucket) ?? this.#defaultRegion;
  }

  /** The SDK's `followRegionRedirects` remembers nothing, and switches the region of a client that concurrent calls share. */
  async #call<Answer>(
    operation: string,
    call: S3Call,
    effect: boolean,
    run: (client: S3Client) => Promise<Answer>,
    mayRedirect = true,
  ): Promise<Answer> {
    const { bucket, key } = call;
    const region = this.#getRegion(bucket);
    try {
      return await run(this.#buckets.get(region, call));
    } catch (error) {
      const target = key === '' ? bucket : s3Uri(bucket, key);
      const redirect = mayRedirect ? findRedirectRegion(error, region) : null;
      if (redirect === null) throw translateAwsError(error, { operation, target, region, effect }, s3ErrorCodes);
      this.#buckets.regions.set(bucket, redirect);
      if (!call.isUpload) return this.#call(operation, call, effect, run, false);
      throw new RekindleError('unavailable', `${operation} of ${target}: the bucket is in ${redirect}, not ${region}`);
    }
  }
}

function toPutInput(object: Omit<NewObject, 'body'>): Omit<PutObjectCommandInput, 'Body'> {
  const { bucket, key, contentType, metadata, lockedUntil } = object;
  return {
    Bucket: bucket,
    Key: key,
    ContentType: contentType,
    Metadata: { ...metadata },
    ChecksumAlgorithm: 'SHA256',
    ...(lockedUntil && { ObjectLockMode: 'COMPLIANCE', ObjectLockRetainUntilDate: lockedUntil }),
  };
}
