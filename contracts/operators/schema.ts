/** The parts of an operator's row that the inventory and the inputs of activities share. */
import { z } from 'zod';

const isPauseField = ([top, second, ...rest]: readonly string[]): boolean =>
  top === 'spec'
    ? second !== undefined
    : top === 'metadata' && /^(annotations|labels)$/.test(`${second}`) && rest.length === 1;

export const pauseSchema = z
  .strictObject({
    field: z
      .array(z.string().regex(/^(?!__proto__$)[\w./-]{1,317}$/, 'the name of a field, annotation or label'))
      .max(8, 'at most 8 names')
      .refine(isPauseField, 'a path such as [spec, paused] or [metadata, annotations, example.com/paused]')
      .describe('Path of a field in `spec`, an annotation or a label: `[spec, paused]`.'),
    value: z.union([z.string().max(253), z.boolean()]).describe('Its value while the operator is paused.'),
  })
  .refine(({ field, value }) => field[0] !== 'metadata' || typeof value === 'string', {
    path: ['value'],
    message: 'a string for an annotation or label, such as "true" in quotes',
  });

export const operatorResourceFields = {
  apiVersion: z
    .string()
    .regex(
      /^[a-z0-9-]+(\.[a-z0-9-]+)+\/v[a-z0-9]+$/,
      'the group and version of a custom resource, such as example.com/v1',
    )
    .describe('API group and version of its custom resource.'),
  kind: z
    .string()
    .regex(/^[A-Za-z][A-Za-z0-9]{0,62}$/, 'a kind such as Database')
    .describe('Kind of its custom resource. Pods and StatefulSets are recognised by an ownerReference to it.'),
  plural: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,62}$/, 'a lower-case resource name such as databases')
    .describe('Plural name of its custom resource.'),
  nameLabel: z
    .string()
    .regex(/^[\w./-]{1,317}$/, 'a label key such as example.com/cluster')
    .optional()
    .describe('Label of its pods whose value is the name of the custom resource.'),
  healthyCondition: z
    .string()
    .regex(/^[\w./-]{1,316}$/, 'a condition type such as Ready')
    .optional()
    .describe('Condition of the custom resource that is True when it is healthy.'),
} as const;

const { kind: _kind, ...resource } = operatorResourceFields;

/** A plan carries it, so that an operator is resumed even if its row has changed since. */
export const operatorAccessSchema = z.strictObject({ ...resource, pause: pauseSchema });

export type OperatorAccess = Omit<z.infer<typeof operatorAccessSchema>, 'pause'> & {
  readonly pause: { readonly field: readonly string[]; readonly value: string | boolean };
};
