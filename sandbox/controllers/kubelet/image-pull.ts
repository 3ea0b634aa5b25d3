/** Stands in for pulling an image from ECR. */

import { DescribeImagesCommand, ECRClient } from '@aws-sdk/client-ecr';
import { awsCode, type CloudOptions } from '../cloud.ts';
import { userAgent } from '../user-agent.ts';

/** Returns why the pull fails, or undefined. */
export type ImagePuller = (image: string) => Promise<string | undefined>;

export function createImagePuller({ endpoint, credentials }: Omit<CloudOptions, 'region'>): ImagePuller {
  return async (image) => {
    const [, registryId, region, repositoryName, imageTag] =
      /^(\d{12})\.dkr\.ecr\.([a-z0-9-]+)\.amazonaws\.com\/(.+):(.+)$/.exec(image) ?? [];
    if (region === undefined) return undefined;
    const client = new ECRClient({ endpoint, region, credentials, customUserAgent: userAgent, maxAttempts: 1 });
    try {
      await client.send(new DescribeImagesCommand({ registryId, repositoryName, imageIds: [{ imageTag }] }));
      return undefined;
    } catch (error) {
      return `Back-off pulling image "${image}": ${awsCode(error)}`;
    } finally {
      client.destroy();
    }
  };
}
