import { z } from 'zod';
import * as names from './names.ts';

/**
 * The rules of `names.ts` as zod schemas, for the inventory, inputs and the agent. Workflow code never imports this
 * file.
 */
function toSchema(rule: names.NameRule, what?: string) {
  const expected = what === undefined ? rule.expected : `${what}: ${rule.expected}`;
  return z
    .string()
    .refine((value) => rule.accepts(value), `${expected}${expected.includes(',') ? ',' : ''} such as ${rule.example}`)
    .meta({ pattern: rule.pattern.source, maxLength: rule.longest });
}

/** `what` appears in the error: "a namespace name: lower-case letters, ...". */
export const label = (what?: string) => toSchema(names.label, what);
export const subdomain = (what?: string) => toSchema(names.subdomain, what);

export const bucketName = toSchema(names.bucket);
export const s3Address = toSchema(names.s3Address);
export const objectKey = toSchema(names.objectKey);
export const instanceId = toSchema(names.instanceId);
export const volumeId = toSchema(names.volumeId);
export const accountId = toSchema(names.accountId);
export const eksClusterName = toSchema(names.eksClusterName);
export const roleArn = toSchema(names.roleArn);
export const externalId = toSchema(names.externalId);
export const region = toSchema(names.region);
export const zone = toSchema(names.zone);
export const anyRegion = toSchema(names.anyRegion);
export const anyBucket = toSchema(names.anyBucket);
export const anyAwsId = toSchema(names.anyAwsId);
export const objectName = toSchema(names.objectName);
export const memberName = toSchema(names.memberName);
export const hostName = toSchema(names.hostName);
export const memberId = toSchema(names.memberId);
export const autoScalingGroup = toSchema(names.autoScalingGroup);
export const hostAndPort = toSchema(names.hostAndPort);
export const httpsEndpoint = toSchema(names.httpsEndpoint);
export const uuid = toSchema(names.uuid);
export const sha256 = toSchema(names.sha256);

/** One line of text: trimmed, not empty, without invisible characters. */
export function line(longest: number, what = 'a string') {
  return z
    .string()
    .max(longest, `${what} of at most ${longest} characters`)
    .trim()
    .min(1, `${what} that is not empty`)
    .refine(names.isPlainLine, `${what} on one line, without control or invisible characters`);
}

/** Multi-line text. */
export function paragraphs(longest: number, what = 'a string') {
  return z
    .string()
    .max(longest, `${what} of at most ${longest} characters`)
    .refine(names.isPlainText, `${what} without control or invisible characters`);
}

export const skippedWorkloads = z
  .array(z.string().regex(/^[a-z0-9-]{1,63}\/[a-z0-9.-]{1,253}$/, 'a workload as namespace/name'))
  .max(100, 'at most 100 workloads');
