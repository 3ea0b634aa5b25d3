import { z } from 'zod';
import { parseReference } from '../../contracts/aws-references.ts';
import { label, subdomain } from '../../contracts/name-schemas.ts';

const expected =
  'an ECR registry host, an ARN, an AWS endpoint, a region, or the ID of a subnet, security group, VPC, Elastic IP, EFS file system or access point';

const references = z
  .record(z.string().max(2_048, 'at most 2048 characters'), z.string().max(2_048, 'at most 2048 characters'))
  .superRefine((mapping, context) => {
    for (const [from, to] of Object.entries(mapping)) {
      const kind = parseReference(from)?.kind;
      if (kind !== undefined && parseReference(to)?.kind === kind) continue;
      const message =
        kind === undefined
          ? `as the key ${expected}`
          : `the ${kind} to use in this cluster, or the key itself to keep it`;
      context.addIssue({ code: 'custom', path: [from], message });
    }
  });

const className = subdomain('the name of a StorageClass');

export const standbySchema = z.record(
  label('the name of a cluster'),
  z.strictObject({
    references: references
      .optional()
      .describe(`Maps the source’s AWS resources to those of this cluster. Each key is ${expected}.`),
    storageClasses: z
      .record(className, className)
      .optional()
      .describe('Maps the source’s StorageClasses to those of this cluster.'),
  }),
);

/** A mapping for a misspelt source would never be applied. */
export function refuseUnknownSources(
  { clusters }: { readonly clusters: Readonly<Record<string, { readonly standbyFor?: object | undefined }>> },
  context: z.RefinementCtx,
): void {
  for (const [name, { standbyFor = {} }] of Object.entries(clusters)) {
    const others = Object.keys(clusters).filter((other) => other !== name);
    for (const source of Object.keys(standbyFor).filter((one) => !others.includes(one))) {
      const message = `another cluster of the inventory (${others.join(', ') || 'there is none'})`;
      context.addIssue({ code: 'custom', path: ['clusters', name, 'standbyFor', source], message });
    }
  }
}
