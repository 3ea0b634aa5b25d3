import { z } from 'zod';
import { label } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  policy: label('the name of a policy')
    .optional()
    .describe('A policy of `policies.backups` or `policies.kasten` of the cluster; default `default`.'),
  restoreTest: z
    .string()
    .regex(/^[-a-z0-9]{1,63}\/[-a-z0-9.]{1,253}$/, 'a claim as namespace/name')
    .optional()
    .describe('Claim to restore from the new backup into a scratch namespace; default: as the policy says.'),
});
