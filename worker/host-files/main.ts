/**
 * Implements `rekindle host-files`. It uses only S3 and the codec keys, because Temporal and the cluster may be down.
 */
import { awsS3Regions } from '../../activities/aws/s3/client.ts';
import type { S3Region } from '../../activities/aws/s3/port.ts';
import { bucketOwners } from '../../config/aws-access.ts';
import type { Inventory } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { readConfiguredRegion } from '../doctor/configured-region.ts';

export { listArchives, parseArchiveUri, readArchive } from './archive.ts';
export { extractFiles } from './extract.ts';

export interface BucketOptions {
  readonly region?: string;
  readonly pathStyle?: boolean;
}

/** Runs `work` with a client for the bucket. The region is `--region`, else that of the bucket's cluster, else that of the AWS environment. */
export async function withBucket<T>(
  bucket: string,
  options: BucketOptions,
  inventory: Inventory | null,
  work: (store: S3Region) => Promise<T>,
): Promise<T> {
  const cluster = Object.values(inventory?.clusters ?? {}).find(({ buckets }) => buckets.artefacts === bucket);
  const region =
    options.region ?? cluster?.buckets.artefactsRegion ?? cluster?.region ?? (await readConfiguredRegion());
  if (region === null) {
    throw new RekindleError('precondition-unmet', `the AWS region of the bucket ${bucket} is unknown`, {
      advice: 'Pass --region, or set AWS_REGION or a region in the AWS profile.',
    });
  }
  // No role: the role of a cluster may not read host files.
  const s3 = awsS3Regions({
    forcePathStyle: options.pathStyle ?? inventory?.aws.s3ForcePathStyle ?? false,
    ...(inventory !== null && { owners: bucketOwners(inventory) }),
  });
  try {
    return await work(s3.region(region));
  } catch (error) {
    throw withCommandAdvice(error, region);
  } finally {
    s3.close();
  }
}

/** The general advice for an S3 error is written for a step of a recovery ("decide `retry`"). */
function withCommandAdvice(error: unknown, region: string): unknown {
  if (!(error instanceof RekindleError) || error.advice !== undefined) return error;
  const advice: Partial<Record<RekindleError['code'], string>> = {
    forbidden:
      'Use AWS credentials with the permissions in deploy/iam/host-files-reader.json. To list with that policy, pass --cluster.',
    unauthenticated: 'Set or renew your AWS credentials.',
    'bucket-missing': 'Check the name of the bucket.',
    'rejected-by-api': `Check that the bucket is in ${region}, or pass --region.`,
    'key-unusable': 'Enable the KMS key of the bucket, and allow your role to decrypt with it.',
    'object-too-large': 'Use another archive, or restore an earlier version of the object.',
  };
  return new RekindleError(error.code, error.message, {
    cause: error,
    advice: advice[error.code] ?? 'Check the connection to S3, then run the command again.',
  });
}
