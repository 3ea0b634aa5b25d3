import { z } from 'zod';
import { uuid } from '../../../contracts/name-schemas.ts';
import { checkpointedInputFields } from '../../../contracts/recovery/input-schema.ts';
import { changedSecretsField } from '../../shared/velero/input-schema.ts';

export const inputSchema = z.strictObject({
  ...checkpointedInputFields,
  // It becomes part of an S3 key and of a workflow id.
  recovery: z
    .string()
    .max(255, 'at most 255 characters')
    .regex(/^[a-z-]+(\/[\w*][\w.,:=+*@-]*)+$/, 'a workflow id such as volume-rebind/prod/shop/data-db-0')
    .describe('Workflow id of the recovery to undo.'),
  run: uuid.optional().describe('Run id of that recovery. Default: its latest run that replaced a volume.'),
  changedSecrets: changedSecretsField,
});
