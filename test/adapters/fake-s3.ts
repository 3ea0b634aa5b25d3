import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import type {
  BucketProtection,
  LargeObject,
  LargeStoredObject,
  NewObject,
  ObjectInfo,
  S3Region,
  S3Regions,
  StoredObject,
} from '../../activities/aws/s3/port.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

/**
 * S3 in memory, held to the same conformance suite as the real client. Knows the buckets that it is given; without any, every one. What is no text is
 * kept as latin1.
 */
export class FakeS3Region implements S3Region {
  readonly regions: S3Regions = { region: () => this };
  readonly objects = new Map<string, NewObject & { readonly storedAt: string }>();
  /** Keys in the order in which they were written. */
  readonly written: string[] = [];
  /** Paths of what was written as text, which is UTF-8 in a bucket. */
  readonly #texts = new Set<string>();
  readonly #buckets: ReadonlySet<string>;
  #clock = Date.parse('2026-01-01T00:00:00Z');

  constructor(...buckets: readonly string[]) {
    this.#buckets = new Set(buckets);
  }

  async put(object: NewObject): Promise<void> {
    this.#demand(object.bucket);
    this.#clock += 1_000;
    this.objects.set(`${object.bucket}/${object.key}`, { ...object, storedAt: new Date(this.#clock).toISOString() });
    this.written.push(object.key);
    this.#texts.add(`${object.bucket}/${object.key}`);
  }

  async putIfAbsent(object: NewObject): Promise<'stored' | 'already-there'> {
    if (this.objects.has(`${object.bucket}/${object.key}`)) return 'already-there';
    await this.put(object);
    return 'stored';
  }

  /** Puts a text at `bucket/key`, as somebody else would. */
  place(path: string, body: string): this {
    const [bucket = ''] = path.split('/', 1);
    const object = { bucket, key: path.slice(bucket.length + 1), body, contentType: 'text/plain', metadata: {} };
    this.objects.set(path, { ...object, storedAt: new Date(this.#clock).toISOString() });
    return this;
  }

  async upload({ body, ...object }: LargeObject): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of body) chunks.push(Buffer.from(chunk as Uint8Array));
    await this.put({ ...object, body: Buffer.concat(chunks).toString('latin1') });
    this.#texts.delete(`${object.bucket}/${object.key}`);
  }

  async download(bucket: string, key: string): Promise<LargeStoredObject | null> {
    const body = await this.getText(bucket, key);
    if (body === null) return null;
    const bytes = Buffer.from(body, this.#texts.has(`${bucket}/${key}`) ? 'utf8' : 'latin1');
    return {
      body: Readable.from([bytes]),
      bytes: bytes.length,
      version: createHash('md5').update(bytes).digest('hex'),
      metadata: this.objects.get(`${bucket}/${key}`)?.metadata ?? {},
    };
  }

  async getText(bucket: string, key: string): Promise<string | null> {
    return (await this.get(bucket, key))?.body ?? null;
  }

  async remove(bucket: string, key: string): Promise<void> {
    this.#demand(bucket);
    this.objects.delete(`${bucket}/${key}`);
  }

  async get(bucket: string, key: string): Promise<StoredObject | null> {
    this.#demand(bucket);
    return this.objects.get(`${bucket}/${key}`) ?? null;
  }

  async list(bucket: string, prefix: string): Promise<readonly ObjectInfo[]> {
    this.#demand(bucket);
    return [...this.objects.values()]
      .filter((object) => object.bucket === bucket && object.key.startsWith(prefix))
      .sort((left, right) => (left.key < right.key ? -1 : 1))
      .map(({ key, body, storedAt }) => ({ key, bytes: Buffer.byteLength(body), storedAt }));
  }

  async findRegion(): Promise<string> {
    return 'us-east-1';
  }

  async protection(bucket: string): Promise<BucketProtection> {
    this.#demand(bucket);
    return { versioning: true, objectLock: true };
  }

  async encryptsWithKms(bucket: string): Promise<boolean> {
    this.#demand(bucket);
    return true;
  }

  async findKmsKey(bucket: string): Promise<string | null> {
    this.#demand(bucket);
    return null;
  }

  #demand(bucket: string): void {
    if (this.#buckets.size > 0 && !this.#buckets.has(bucket))
      throw new RekindleError('bucket-missing', `NoSuchBucket: ${bucket}`);
  }
}
