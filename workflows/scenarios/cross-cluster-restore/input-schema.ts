import { z } from 'zod';
import { label, subdomain, zone } from '../../../contracts/name-schemas.ts';
import { checkpointedInputFields } from '../../../contracts/recovery/input-schema.ts';
import { backupField, restoreSelectionFields } from '../../shared/velero/input-schema.ts';

const clusterName = label('the name of a cluster of the inventory');
const className = subdomain('the name of a storage class');

export const inputSchema = z
  .strictObject({
    ...checkpointedInputFields,
    fromCluster: clusterName.describe('The cluster that was backed up; it need not live.'),
    toCluster: clusterName.describe('The cluster that is restored into; the same as `cluster`.'),
    backup: backupField,
    ...restoreSelectionFields,
    neutralise: z
      .boolean()
      .optional()
      .describe(
        'Default true: CronJobs suspended, no load balancer, no ingress controller, no DNS record, custom resources held back.',
      ),
    replicas: z.enum(['keep', 'zero']).optional().describe('`zero`: workloads come back with no replica.'),
    storageClassMapping: z
      .record(className, className)
      .optional()
      .describe('From the storage class in the backup to that of the target.'),
    zoneMapping: z
      .record(zone, zone)
      .optional()
      .describe('From the zone in the backup to that of the target: volumes are made there, workloads sent there.'),
    promote: z.boolean().optional().describe('Restore nothing, but make what was neutralised act here.'),
  })
  .refine(({ cluster, toCluster }) => cluster === toCluster, {
    path: ['toCluster'],
    message: 'the same cluster as `cluster`, which is the one that is acted on',
  })
  .refine(({ fromCluster, toCluster }) => fromCluster !== toCluster, {
    path: ['fromCluster'],
    message: 'another cluster than `toCluster`; namespace-restore restores into the same',
  });
