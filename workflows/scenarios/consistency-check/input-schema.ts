import { z } from 'zod';
import { label, subdomain } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  namespace: label('the name of a namespace').optional().describe('Namespace to check. Default: all namespaces.'),
  checks: z
    .array(label('the name of a check in the inventory'))
    .min(1, 'at least one name')
    .max(50, 'at most 50 names')
    .optional()
    .describe('Names of the configured checks to run. Default: all, plus detected databases.'),
  pvc: subdomain('the name of a PVC').optional().describe('With `namespace`, run only the checks of this PVC.'),
  afterRestore: z
    .boolean()
    .optional()
    .describe('With `namespace`, wait for EBS initialization and take as long as the data needs. Default: false.'),
  baseline: z
    .enum(['record', 'compare'])
    .optional()
    .describe('`record` saves the counts to S3; `compare` compares them with the newest baseline. Default: neither.'),
  acceptLoss: z
    .boolean()
    .optional()
    .describe('With `baseline: record`, accept lower counts and empty databases. Default: false.'),
});
