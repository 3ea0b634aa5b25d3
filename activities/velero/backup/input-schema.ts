import { z } from 'zod';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import { identity, name, objectName, text, texts, veleroPlace } from '../../runtime/input-fields.ts';
import type { BackupActivities } from './contract.ts';
import { restoreTest } from './restore-tests.ts';

const ofPolicy = { ...veleroPlace, ...identity, name: objectName, policy: text } as const;

export const backupInputs = inputsOf<BackupActivities>()({
  readVeleroInstallation: z.strictObject(veleroPlace),
  readBackupStanding: z.strictObject({ ...veleroPlace, withoutVelero: z.exactOptional(z.boolean()) }),
  keepLastCopies: z.strictObject({
    ...veleroPlace,
    ...identity,
    policy: name,
    whole: z.boolean(),
    claims: texts,
    newest: objectName,
    until: z.iso.datetime(),
  }),
  readRestoreTests: z.strictObject(veleroPlace),
  recordRestoreTest: z.strictObject({ ...veleroPlace, ...identity, test: restoreTest }),
  listFileCopies: z.strictObject(veleroPlace),
  readSavedVolumes: z.strictObject({ ...veleroPlace, ...identity, backup: objectName }),
  ensureVolumePolicy: z.strictObject({ ...ofPolicy, text: z.string() }),
  ensureBackupSchedule: z.strictObject({ ...ofPolicy, spec: z.record(z.string(), z.unknown()).nullable() }),
  readBackupOutcome: z.strictObject({ ...veleroPlace, ...identity, name: objectName }),
});
