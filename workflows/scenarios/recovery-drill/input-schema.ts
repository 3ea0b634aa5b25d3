import { z } from 'zod';
import { backupSourceDescription, backupSources } from '../../../contracts/backup-source.ts';
import { label, skippedWorkloads, subdomain } from '../../../contracts/name-schemas.ts';
import { initializationFields, recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';
import { drillKinds } from './contract.ts';

export const inputSchema = z
  .strictObject({
    ...recoveryInputFields,
    drillCluster: label('the name of a cluster in the inventory').describe(
      'Cluster to run the drill in. It must differ from `cluster`. Required.',
    ),
    backup: subdomain('`latest`, `random` or the name of a Velero backup')
      .optional()
      .describe('Backup name, `latest`, or `random` (one of the ten newest usable). Default: `latest`.'),
    backupSource: z.enum(backupSources).optional().describe(backupSourceDescription),
    namespaces: z
      .array(label('the name of a namespace'))
      .min(1, 'at least one namespace')
      .max(100, 'at most 100 namespaces')
      .optional()
      .describe('Namespaces to restore. Default: the critical namespaces in the inventory.'),
    skipWorkloads: skippedWorkloads
      .optional()
      .describe(
        'Deployments and StatefulSets (`namespace/name`) to restore without replicas, because they cannot run in isolation. Added to `drills.skipWorkloads` of the inventory.',
      ),
    kind: z
      .enum(drillKinds)
      .optional()
      .describe('Failure to inject and recover from. Needs `drill: true` on the drill cluster. Default: none.'),
    ...initializationFields,
  })
  .refine(({ cluster, drillCluster }) => cluster !== drillCluster, {
    path: ['drillCluster'],
    message: 'a cluster other than `cluster`, whose loss is simulated',
  });
