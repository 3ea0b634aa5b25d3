/** The region and the account of a bucket, which moto ignores. The sandbox has no bucket policies, so no other account has access. */
import { AwsFailure } from '../wire/failure.ts';
import type { Caller } from './caller.ts';
import type { S3Call } from './s3-requests.ts';
import type { World } from './world.ts';

export interface Bucket {
  readonly accountId: string;
  readonly region: string;
  /** The key of its default encryption, which the front applies to all its objects. */
  readonly kmsKeyId?: string | undefined;
}

export function getBucketName({ path }: S3Call): string {
  return path.split('/')[1] ?? '';
}

/** Called after a successful request. */
export function recordBucket(world: World, { region }: Caller, s3: S3Call, body?: Buffer): void {
  const name = getBucketName(s3);
  const bucket = world.buckets.get(name);
  if (bucket !== undefined && /^(Put|Delete)BucketEncryption$/.test(s3.operation))
    world.buckets.put(name, { ...bucket, kmsKeyId: /<KMSMasterKeyID>([^<]+)</.exec(body?.toString() ?? '')?.[1] });
  if (s3.operation === 'DeleteBucket') world.buckets.delete(name);
  if (s3.operation === 'CreateBucket' && bucket === undefined)
    world.buckets.put(name, { accountId: world.accountId, region });
}

export function checkBucket(world: World, { region }: Caller, s3: S3Call): AwsFailure | undefined {
  const bucket = world.buckets.get(getBucketName(s3));
  // An unsigned request names no region.
  if (bucket === undefined || region === '' || s3.operation === 'CreateBucket') return undefined;
  if (region !== bucket.region && s3.operation !== 'GetBucketLocation') {
    const message =
      'The bucket you are attempting to access must be addressed using the specified endpoint. Please send all future requests to this endpoint.';
    return new AwsFailure('PermanentRedirect', message, 301, { 'x-amz-bucket-region': bucket.region });
  }
  return bucket.accountId === world.accountId ? undefined : new AwsFailure('AccessDenied', 'Access Denied', 403);
}
