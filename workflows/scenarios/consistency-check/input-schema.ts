import { z } from 'zod';
import { label } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  namespace: label('the name of a namespace').optional().describe('Default: every namespace.'),
  checks: z
    .array(label('the name of a check of the inventory'))
    .min(1, 'at least one name')
    .max(50, 'at most 50 names')
    .optional()
    .describe('Checks of the inventory, by name; default: all, and the databases that are recognised.'),
  baseline: z
    .enum(['record', 'compare'])
    .optional()
    .describe('`record` keeps the counts on S3; `compare` says what is missing against the newest that were kept.'),
  acceptLoss: z
    .boolean()
    .optional()
    .describe('With `baseline: record`: record counts that fell since the previous baseline, and empty databases.'),
});
