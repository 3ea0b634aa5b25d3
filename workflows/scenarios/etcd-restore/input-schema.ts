import { z } from 'zod';
import { s3Address, subdomain } from '../../../contracts/name-schemas.ts';
import { checkpointedInputFields } from '../../../contracts/recovery/input-schema.ts';

export const inputSchema = z.strictObject({
  ...checkpointedInputFields,
  snapshot: z
    .union([z.literal('latest'), s3Address])
    .optional()
    .describe('Snapshot to restore; default: the newest.'),
  force: z
    .boolean()
    .optional()
    .describe('Restore although etcd is healthy, or only a minority of its members is broken.'),
  fence: z
    .boolean()
    .optional()
    .describe(
      'Stop hosts that do not answer in EC2, by the instance that the inventory names, and restore on the others.',
    ),
  fallback: z
    .enum(['velero', 'none'])
    .optional()
    .describe(
      'Where etcd is out of reach (EKS, or no host answers): restore the critical namespaces from Velero. Default none.',
    ),
  backup: subdomain('`latest`, or the name of a backup').optional().describe('Velero backup of the fallback.'),
});
