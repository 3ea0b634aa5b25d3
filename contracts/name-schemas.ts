import { z } from 'zod';
import * as names from './names.ts';

/**
 * The rules of `names.ts` as zod schemas, for the inventory, inputs and the agent. Workflow code never imports this
 * file.
 */
function named(rule: names.NameRule, what?: string) {
  const expected = what === undefined ? rule.expected : `${what}: ${rule.expected}`;
  return z
    .string()
    .refine((value) => rule.accepts(value), `${expected}${expected.includes(',') ? ',' : ''} such as ${rule.example}`)
    .meta({ pattern: rule.pattern.source, maxLength: rule.longest });
}

/** `what` appears in the error: "a namespace name: lower-case letters, ...". */
export const label = (what?: string) => named(names.label, what);
export const subdomain = (what?: string) => named(names.subdomain, what);

export const bucketName = named(names.bucket);
export const s3Address = named(names.s3Address);
export const objectKey = named(names.objectKey);
export const instanceId = named(names.instanceId);
export const volumeId = named(names.volumeId);
export const accountId = named(names.accountId);
export const eksClusterName = named(names.eksClusterName);
export const roleArn = named(names.roleArn);
export const externalId = named(names.externalId);
export const region = named(names.region);
export const zone = named(names.zone);
export const anyRegion = named(names.anyRegion);
export const anyBucket = named(names.anyBucket);
export const anyAwsId = named(names.anyAwsId);
export const objectName = named(names.objectName);
export const memberName = named(names.memberName);
export const hostName = named(names.hostName);
export const memberId = named(names.memberId);
export const autoScalingGroup = named(names.autoScalingGroup);
export const hostAndPort = named(names.hostAndPort);
export const httpsEndpoint = named(names.httpsEndpoint);
export const uuid = named(names.uuid);
export const sha256 = named(names.sha256);

/** One line of text: trimmed, not empty, without invisible characters. */
export function line(longest: number, what = 'a text') {
  return z
    .string()
    .max(longest, `${what} of at most ${longest} characters`)
    .trim()
    .min(1, `${what} that is not empty`)
    .refine(names.isPlainLine, `${what} on one line, without control or invisible characters`);
}

/** Multi-line text. */
export function paragraphs(longest: number, what = 'a text') {
  return z
    .string()
    .max(longest, `${what} of at most ${longest} characters`)
    .refine(names.isPlainText, `${what} without control or invisible characters`);
}
