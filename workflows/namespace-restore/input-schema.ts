import { z } from 'zod';
import { checkpointedInputFields } from '../../contracts/recovery/input-schema.ts';
import { backupField, restoreSelectionFields } from '../velero/input-schema.ts';

/** Unknown fields are an error: a misspelt option must not be taken for its default. */
export const inputSchema = z.strictObject({
  ...checkpointedInputFields,
  backup: backupField,
  ...restoreSelectionFields,
});
