import { z } from 'zod';
import { label, subdomain } from '../../../contracts/name-schemas.ts';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';
import { drillKinds } from './contract.ts';

export const inputSchema = z
  .strictObject({
    ...recoveryInputFields,
    drillCluster: label('the name of a cluster of the inventory').describe(
      'Where the loss of `cluster` is rehearsed; it must be another one.',
    ),
    backup: subdomain('`latest`, `random` or the name of a Velero backup')
      .optional()
      .describe('`latest` (default), `random` (one of the ten newest that can be used), or a name.'),
    namespaces: z
      .array(label('the name of a namespace'))
      .min(1, 'at least one namespace')
      .max(100, 'at most 100 namespaces')
      .optional()
      .describe('Default: the critical namespaces of the inventory.'),
    kind: z
      .enum(drillKinds)
      .optional()
      .describe(
        'Break the drill cluster on purpose and let the production scenario recover it; only where the inventory says `drill: true`.',
      ),
  })
  .refine(({ cluster, drillCluster }) => cluster !== drillCluster, {
    path: ['drillCluster'],
    message: 'another cluster than `cluster`, whose loss is assumed',
  });
