import { findConfiguredRegion } from '../../activities/aws/core/client.ts';
import { EnvironmentError } from '../../config/environment/environment.ts';
import * as names from '../../contracts/names.ts';

/** The region of the AWS environment or profile, or null. Throws EnvironmentError when the value is not a region. */
export async function readConfiguredRegion(): Promise<string | null> {
  const region = await findConfiguredRegion();
  if (region === null || names.region.accepts(region)) return region;
  throw new EnvironmentError(
    `AWS_REGION, AWS_DEFAULT_REGION or the AWS profile: got ${JSON.stringify(region.slice(0, 100))}, expected an AWS region, such as ${names.region.example}. Correct it, or pass --region.`,
  );
}
