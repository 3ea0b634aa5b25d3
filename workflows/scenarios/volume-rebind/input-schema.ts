import { z } from 'zod';
import { asOfSchema } from '../../../contracts/as-of-schema.ts';
import { label, subdomain, volumeId, zone } from '../../../contracts/name-schemas.ts';
import { checkpointedInputFields, initializationFields } from '../../../contracts/recovery/input-schema.ts';
import { changedSecretsField } from '../../shared/velero/input-schema.ts';

/** Strict, so that a misspelt option does not silently get its default. */
export const inputSchema = z.strictObject({
  ...checkpointedInputFields,
  namespace: label('the name of a namespace').describe('Namespace of the PVC.'),
  pvc: subdomain('the name of a PersistentVolumeClaim').describe('Name of the PVC to recover.'),
  snapshotId: subdomain('a snapshot id such as snap-0123456789abcdef0, or the name of a VolumeSnapshot')
    .optional()
    .describe('EBS snapshot id or VolumeSnapshot name to restore. Default: the newest usable snapshot.'),
  volumeId: volumeId
    .optional()
    .describe(
      'Existing EBS volume to bind instead of restoring a snapshot. Default: the PVC’s own volume, if it exists.',
    ),
  fromReplica: subdomain('the name of a PersistentVolumeClaim')
    .optional()
    .describe(
      'PVC of a PostgreSQL or Redis replica to restore a fresh snapshot of. Default: a replica that is newer than every restore point.',
    ),
  backup: subdomain('the name of a Velero backup or of a K10 restore point')
    .optional()
    .describe('Velero backup or K10 restore point whose copy of the PVC to restore. Default: chosen by `prefer`.'),
  withSiblings: z
    .boolean()
    .optional()
    .describe('With `asOf`: roll back the other PVCs of the same pod too. Default: true.'),
  asOf: asOfSchema
    .optional()
    .describe(
      'Restore the newest restore point at or before this RFC 3339 time, even if the volume still exists. Default: the newest data.',
    ),
  changedSecrets: changedSecretsField,
  prefer: z
    .enum(['newest', 'fastest'])
    .optional()
    .describe('How to choose among several sources. Default: the newest that is ready within the RTO target.'),
  zone: zone
    .optional()
    .describe('Availability Zone of the new volume. Default: the old zone, if the pods can run there.'),
  ...initializationFields,
  force: z
    .boolean()
    .optional()
    .describe(
      'Treat the current data as lost, even if the volume exists or its loss cannot be confirmed. Default: false.',
    ),
});
