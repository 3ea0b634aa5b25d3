import { z } from 'zod';
import { label } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  olderThanSeconds: z
    .int()
    .min(0, 'at least 0')
    .max(315_360_000, 'at most 10 years')
    .optional()
    .describe('Keep everything that is younger than this. Default: 7 days.'),
  namespaces: z
    .array(label('the name of a namespace'))
    .min(1, 'at least one namespace')
    .max(100, 'at most 100 namespaces')
    .optional()
    .describe('Namespaces of the PVCs to clean up after. Default: all.'),
});
