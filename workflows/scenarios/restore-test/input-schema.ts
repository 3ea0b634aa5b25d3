import { z } from 'zod';
import { asOfSchema } from '../../../contracts/as-of-schema.ts';
import { label, subdomain } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  namespace: label('the name of a namespace').describe('Namespace of the PVCs to test.'),
  pvc: subdomain('the name of a PVC')
    .optional()
    .describe('Test only the pod that mounts this PVC. Default: every pod of the namespace that has a PVC.'),
  asOf: asOfSchema
    .optional()
    .describe('Test the newest snapshots at or before this RFC 3339 time. Default: the newest.'),
  keepSeconds: z
    .int()
    .min(1, 'at least 1')
    .max(604_800, 'at most 7 days')
    .optional()
    .describe(
      'Leave the copy running this long, to fetch data from it. Through the server, this needs the role `admin`.',
    ),
});
