import { S3Client } from '@aws-sdk/client-s3';
import { homeRegion } from '../../sandbox/aws/account.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';

/** S3 of a sandbox as its administrator sees it, past everything of the product. The caller destroys it. */
export function sandboxS3(endpoint: string, region: string = homeRegion): S3Client {
  return new S3Client({ endpoint, region, credentials: sandboxCredentials, forcePathStyle: true });
}
