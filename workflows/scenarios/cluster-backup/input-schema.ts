import { z } from 'zod';
import { label } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  policy: label('the name of a policy')
    .optional()
    .describe('Backup policy, from `policies.backups` or `policies.kasten` in the inventory. Default: `default`.'),
  restoreTest: z
    .string()
    .regex(/^[-a-z0-9]{1,63}\/[-a-z0-9.]{1,253}$/, 'a PVC as namespace/name')
    .optional()
    .describe('PVC (namespace/name) to test-restore from the new backup. Default: as set in the policy.'),
  copyOnly: z
    .boolean()
    .optional()
    .describe('Take no backup; copy the policy’s existing backups to its off-site destinations.'),
});
