import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import { ofCluster } from '../input-fields.ts';
import type { BackupToolActivities } from './contract.ts';

export const backupToolInputs = inputsOf<BackupToolActivities>()({
  findMirroredPools: z.strictObject(ofCluster),
  findBackupTools: z.strictObject(ofCluster),
});
