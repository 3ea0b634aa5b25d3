import { z } from 'zod';
import { asOfSchema } from '../../../contracts/as-of-schema.ts';
import { backupSourceDescription, backupSources } from '../../../contracts/backup-source.ts';
import { label, subdomain, zone } from '../../../contracts/name-schemas.ts';
import { checkpointedInputFields, initializationFields } from '../../../contracts/recovery/input-schema.ts';
import { backupField, restoreSelectionFields } from '../../shared/velero/input-schema.ts';

const clusterName = label('the name of a cluster in the inventory');
const className = subdomain('the name of a StorageClass');

const notInMove = [
  ...(['asOf', 'promote', 'neutralise', 'replicas', 'excludeNamespaces', 'resources', 'selector'] as const),
  ...(['namespaceMapping', 'volumeSource', 'replaceVolumes', 'snapshotsUntil'] as const),
] as const;

export const inputSchema = z
  .strictObject({
    ...checkpointedInputFields,
    fromCluster: clusterName.describe('The cluster that was backed up. It may be unreachable.'),
    toCluster: clusterName.describe('The cluster to restore into. Must equal `cluster`.'),
    backup: backupField.optional().describe(`${backupField.description} Required without \`asOf\`.`),
    asOf: asOfSchema
      .optional()
      .describe(
        'Restore the newest backup or off-site copy at or before this time. Replaces the data of existing PVCs after approval, and keeps their PVs. Default: none.',
      ),
    backupSource: z.enum(backupSources).optional().describe(backupSourceDescription),
    ...restoreSelectionFields,
    neutralise: z
      .boolean()
      .optional()
      .describe(
        'Suspend CronJobs, disable load balancers, Ingresses and DNS records, and hold back custom resources. Default: true.',
      ),
    replicas: z
      .enum(['keep', 'zero'])
      .optional()
      .describe('`zero` restores Deployments and StatefulSets with no replicas. Default: `keep`.'),
    storageClassMapping: z
      .record(className, className)
      .optional()
      .describe(
        'Maps StorageClasses in the backup to those of the target. Default: unchanged; from an off-site copy, a missing class becomes the default EBS class.',
      ),
    zoneMapping: z
      .record(zone, zone)
      .optional()
      .describe(
        'Maps zones in the backup to those of the target, for volumes and workloads. Default: unchanged; from an off-site copy, a zone without nodes becomes one with nodes.',
      ),
    promote: z
      .boolean()
      .optional()
      .describe('Restore nothing, and re-enable the objects that earlier runs neutralised. Default: false.'),
    excludeNamespaces: restoreSelectionFields.namespaces.describe(
      'Namespaces of the backup that are not restored. Of cluster-scoped objects, only those that the others need are then restored. Default: none.',
    ),
    move: z
      .boolean()
      .optional()
      .describe(
        'Stop `namespaces` in the source, take a final backup, restore it over the data in the target, verify and promote. Default: false.',
      ),
    policy: label('the name of a policy')
      .optional()
      .describe('With `move`: the backup policy of the source for the final backup. Default: `default`.'),
    ...initializationFields,
  })
  .superRefine((input, context) => {
    const expect = (field: string, message: string) => context.addIssue({ code: 'custom', path: [field], message });
    if (!input.move) return input.policy === undefined ? undefined : expect('policy', 'no value, unless `move` is set');
    if (input.namespaces === undefined) expect('namespaces', 'the namespaces to move');
    if ((input.backup ?? 'latest') !== 'latest') expect('backup', '`latest`, because a move takes its own backup');
    for (const field of notInMove.filter((name) => input[name] !== undefined))
      expect(field, 'no value, because a move restores and promotes whole namespaces with their current data');
  })
  .refine(({ cluster, toCluster }) => cluster === toCluster, {
    path: ['toCluster'],
    message: 'must equal `cluster`, the target of the restore',
  })
  .refine(({ fromCluster, toCluster }) => fromCluster !== toCluster, {
    path: ['fromCluster'],
    message: 'must differ from `toCluster`; use namespace-restore within one cluster',
  })
  .refine(({ backup, asOf, move }) => backup !== undefined || asOf !== undefined || move === true, {
    path: ['backup'],
    message: '`latest` or the name of a backup, unless `asOf` is set',
  })
  .refine(({ volumeSource, asOf }) => volumeSource !== 'newest' || asOf === undefined, {
    path: ['volumeSource'],
    message: '`backup` or no value, because `asOf` never uses newer data',
  });
