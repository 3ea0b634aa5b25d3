import { z } from 'zod';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

const days = z.number().int('a whole number').min(0, '0 or more').max(3650, 'at most 3650');

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  keepCount: z
    .number()
    .int('a whole number')
    .min(1, '1 or more')
    .max(1000, 'at most 1000')
    .optional()
    .describe('Number of newest snapshots to keep regardless of age. Default: 30.'),
  keepDays: days.optional().describe('Keep every snapshot for at least this many days. Default: 30.'),
  lockDays: days.optional().describe('Days of S3 Object Lock on the new snapshot, or 0 for none. Default: 7.'),
  force: z
    .boolean()
    .optional()
    .describe("Back up even if etcd's revision is below that of its newest snapshot. Default: false."),
});
