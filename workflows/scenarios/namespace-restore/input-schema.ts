import { z } from 'zod';
import { asOfSchema } from '../../../contracts/as-of-schema.ts';
import { kastenProfile, kastenTransforms } from '../../../contracts/kasten-schemas.ts';
import { checkpointedInputFields, initializationFields } from '../../../contracts/recovery/input-schema.ts';
import { backupField, restoreSelectionFields } from '../../shared/velero/input-schema.ts';

/** Strict, so that a misspelt option does not silently get its default. */
const fields = z.strictObject({
  ...checkpointedInputFields,
  backup: backupField
    .optional()
    .describe(
      'A name, or `latest` for the newest usable Velero backup or K10 restore point that contains the namespaces. Required without `asOf`.',
    ),
  asOf: asOfSchema
    .optional()
    .describe(
      'Restore the newest restore point at or before this time. Replaces the data of existing PVCs after approval, and keeps their PVs. Default: none.',
    ),
  ...restoreSelectionFields,
  tool: z
    .enum(['velero', 'kasten-k10'])
    .optional()
    .describe('The only backup tool to consider. Kasten K10 is experimental. Default: both.'),
  verifyFiles: z
    .boolean()
    .optional()
    .describe(
      'Velero only: read file-system backups in full first and refuse damaged ones, which doubles their time. Default: false.',
    ),
  holdBackCustomResources: z
    .boolean()
    .optional()
    .describe(
      'Velero only: skip custom resources that may act outside the cluster. Default: true for a neutralised namespace copy.',
    ),
  neutralise: z
    .boolean()
    .optional()
    .describe(
      'Velero only: disable the CronJobs, load balancers, Ingresses and DNS records of a namespace copy. Default: true.',
    ),
  prune: z
    .boolean()
    .optional()
    .describe(
      'Velero only: delete objects created after the backup, except PVCs and custom resources. Needs approval. Default: false.',
    ),
  profile: kastenProfile
    .optional()
    .describe('K10 only: the location profile to read an export from. Default: the profile it was exported to.'),
  transforms: kastenTransforms
    .optional()
    .describe('K10 only: transforms to apply, in RestoreAction format. Default: none.'),
  ...initializationFields,
});

export const inputSchema = fields.superRefine(({ backup, asOf, volumeSource, prune, existing = 'keep' }, context) => {
  const expect = (field: string, message: string) => context.addIssue({ code: 'custom', path: [field], message });
  if (prune && existing === 'keep')
    expect('existing', '`update` or `recreate` with `prune`, because kept objects may use the deleted ones');
  if (asOf === undefined) {
    if (backup === undefined) expect('backup', '`latest` or the name of a backup, unless `asOf` is set');
    return;
  }
  if (volumeSource === 'newest') expect('volumeSource', '`backup` or no value, because `asOf` never uses newer data');
});
