import { z } from 'zod';
import { asOfSchema } from '../../../contracts/as-of-schema.ts';
import { label, subdomain } from '../../../contracts/name-schemas.ts';
import { initializationFields, recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';
import { layers } from './contract.ts';

export const inputSchema = z
  .strictObject({
    ...recoveryInputFields,
    layers: z
      .array(z.enum(layers))
      .min(1)
      .refine((named) => new Set(named).size === named.length, 'contains a duplicate layer')
      .optional()
      .describe('Layers to assess and recover: control-plane, nodes, data, applications. Default: all.'),
    namespaces: z
      .array(label('the name of a namespace'))
      .min(1)
      .max(500)
      .refine((named) => new Set(named).size === named.length, 'contains a duplicate namespace')
      .optional()
      .describe('Limit the PVCs and critical namespaces to these namespaces. Default: all.'),
    pvcs: z
      .array(subdomain('the name of a PVC'))
      .min(1)
      .max(1000)
      .refine((named) => new Set(named).size === named.length, 'contains a duplicate PVC')
      .optional()
      .describe('Recover only these PVCs. Needs one namespace, and only the layer `data`. Default: all that are lost.'),
    asOf: asOfSchema
      .optional()
      .describe(
        'Restore lost data from the newest restore point at or before this RFC 3339 time. Default: the newest.',
      ),
    approveEach: z
      .boolean()
      .optional()
      .describe('Approve each layer before it starts, instead of the whole plan. Default: false.'),
    ...initializationFields,
  })
  .refine((input) => input.pvcs === undefined || (input.namespaces?.length === 1 && input.layers?.join() === 'data'), {
    path: ['pvcs'],
    error: 'needs one entry in `namespaces`, and `layers: ["data"]`',
  });
