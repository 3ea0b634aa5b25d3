/**
 * Schemas for common input fields. Values end up in request paths, S3 keys and search filters, so characters with a
 * special meaning there are rejected.
 */
import { z } from 'zod';
import {
  anyBucket as bucket,
  label,
  objectKey,
  objectName,
  anyRegion as region,
  uuid,
} from '../../contracts/name-schemas.ts';

export { anyAwsId as awsId, autoScalingGroup, objectKey, sha256 } from '../../contracts/name-schemas.ts';
export { objectName, region };

/** Longer than any name, handle or message that activities exchange. */
export const text = z.string().max(10_000);
/** A manually started workflow can have any ID. */
export const workflowId = z.string().max(1_000);
export const name = label();
export const recoveryId = uuid;

/** Empty for cluster-scoped objects. */
export const anyNamespace = z.literal('').or(name);

export const seconds = z
  .number()
  .min(0)
  .max(30 * 86_400);
export const count = z.int().min(0);
export const texts = z.array(text);
export const labels = z.record(z.string(), text);

export const ofCluster = { cluster: name } as const;

/** Overrides how many of the newest restore points a listing keeps for each volume, namespace or cluster. */
export const listingDepth = { keep: z.int().min(1).max(500).exactOptional() } as const;
export const identity = { recoveryId, workflowId } as const;
export const store = { region, bucket } as const;
/** Where Velero keeps backups. */
export const backupStore = { ...store, prefix: z.exactOptional(objectKey) } as const;
export const veleroPlace = { cluster: name, veleroNamespace: name } as const;
export const claimName = z.object({ namespace: name, name: objectName });

/**
 * A Kubernetes object that is written as given. Only its name and namespace are checked; the API server validates the
 * rest.
 */
export function definition<Kind>(): z.ZodType<Kind> {
  const metadata = z.looseObject({ name: objectName, namespace: anyNamespace.optional() });
  return z.looseObject({ metadata }) as unknown as z.ZodType<Kind>;
}
