import { z } from 'zod';
import { kastenProfile, kastenTransforms } from '../../../contracts/kasten-schemas.ts';
import { checkpointedInputFields } from '../../../contracts/recovery/input-schema.ts';
import { backupField, restoreSelectionFields } from '../../shared/velero/input-schema.ts';

/** Strict, so that a misspelt option does not silently get its default. */
export const inputSchema = z.strictObject({
  ...checkpointedInputFields,
  backup: backupField.describe(
    '`latest`: the newest usable Velero backup or K10 restore point that holds the namespaces; or a name.',
  ),
  ...restoreSelectionFields,
  tool: z.enum(['velero', 'kasten-k10']).optional().describe('Only this backup tool is asked; default both.'),
  verifyFiles: z
    .boolean()
    .optional()
    .describe(
      'Velero only: read file-system backups in full first, and refuse damaged ones. Doubles the time that files take.',
    ),
  holdBackCustomResources: z
    .boolean()
    .optional()
    .describe(
      'Velero only: do not restore custom resources that may act outside the cluster, as in a drill. If omitted, a namespace copy holds back the kinds that are known to, such as TargetGroupBindings.',
    ),
  profile: kastenProfile
    .optional()
    .describe('K10 only: the location profile that an export is read from; default the one it was exported to.'),
  transforms: kastenTransforms.optional().describe('K10 only: changes on the way, as a RestoreAction takes them.'),
});
