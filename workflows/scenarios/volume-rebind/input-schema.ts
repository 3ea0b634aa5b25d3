import { z } from 'zod';
import { label, subdomain, volumeId, zone } from '../../../contracts/name-schemas.ts';
import { checkpointedInputFields } from '../../../contracts/recovery/input-schema.ts';

/** Strict, so that a misspelt option does not silently get its default. */
export const inputSchema = z.strictObject({
  ...checkpointedInputFields,
  namespace: label('the name of a namespace'),
  pvc: subdomain('the name of a PersistentVolumeClaim'),
  snapshotId: subdomain('a snapshot id such as snap-0123456789abcdef0, or the name of a VolumeSnapshot')
    .optional()
    .describe('Snapshot to use instead of the newest completed one.'),
  volumeId: volumeId.optional().describe('Existing EBS volume to bind the claim to, instead of restoring a snapshot.'),
  backup: subdomain('the name of a Velero backup or of a K10 restore point')
    .optional()
    .describe('Restore the copy that it holds of the claim: files, moved snapshot data, or a volume of K10.'),
  prefer: z
    .enum(['newest', 'fastest'])
    .optional()
    .describe('Among several sources; default: the newest that is usable within the recovery time target.'),
  zone: zone.optional().describe('Default: the zone of the lost volume where the pods can run there.'),
  initializationRateMiBps: z
    .number()
    .int('a whole number')
    .min(100, '100 to 300 MiB/s')
    .max(300, '100 to 300 MiB/s')
    .optional()
    .describe('Paid initialization rate of EBS; default: none.'),
  force: z.boolean().optional().describe('Your word that the data on the volume is lost, where EC2 does not say so.'),
});
