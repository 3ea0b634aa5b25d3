import { z } from 'zod';
import { label } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';
import { layers } from './contract.ts';

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  layers: z
    .array(z.enum(layers))
    .min(1)
    .refine((named) => new Set(named).size === named.length, 'names a layer twice')
    .optional()
    .describe('The layers that are looked at and recovered, from the ground up; all by default.'),
  namespaces: z
    .array(label('the name of a namespace'))
    .min(1)
    .max(500)
    .refine((named) => new Set(named).size === named.length, 'names a namespace twice')
    .optional()
    .describe('Look only at the claims of these namespaces, and only at these of the critical ones; all by default.'),
  approveEach: z
    .boolean()
    .optional()
    .describe('Ask for an approval of each recovery when its turn comes, not only for the plan of the whole.'),
});
