/**
 * The fields of which inputs of activities are made. They become parts of request paths, keys of S3 and search expressions, so what could mean
 * something else there does not come in.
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

/** Longer than any name, handle or message that one activity hands to another. */
export const text = z.string().max(10_000);
/** Whoever starts a workflow by hand names it as they like. */
export const workflowId = z.string().max(1_000);
export const name = label();
export const recoveryId = uuid;

/** Empty for objects of the whole cluster. */
export const anyNamespace = z.literal('').or(name);

export const seconds = z
  .number()
  .min(0)
  .max(30 * 86_400);
export const count = z.int().min(0);
export const texts = z.array(text);
export const labels = z.record(z.string(), text);

export const ofCluster = { cluster: name } as const;
export const identity = { recoveryId, workflowId } as const;
export const store = { region, bucket } as const;
/** Where Velero keeps backups. */
export const backupStore = { ...store, prefix: z.exactOptional(objectKey) } as const;
export const veleroPlace = { cluster: name, veleroNamespace: name } as const;
export const claimName = z.object({ namespace: name, name: objectName });

/**
 * An object of Kubernetes that is written as it is handed over, with whatever its kind has: only what makes its address is checked. The rest is for
 * the API server to judge.
 */
export function definition<Kind>(): z.ZodType<Kind> {
  const metadata = z.looseObject({ name: objectName, namespace: anyNamespace.optional() });
  return z.looseObject({ metadata }) as unknown as z.ZodType<Kind>;
}
