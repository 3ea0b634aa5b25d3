import { z } from 'zod';
import { label, line } from '../../contracts/name-schemas.ts';
import { veleroCron } from './cron.ts';

const kastenPolicy = z
  .string()
  .regex(/^[a-z0-9][-a-z0-9]{0,62}\/[a-z0-9][-a-z0-9.]{0,252}$/, 'a policy of K10 as namespace/name');

const backupPolicySchema = z.strictObject({
  schedule: veleroCron.optional().describe('Cron expression; without one the backup is taken only when asked for.'),
  ttlHours: z
    .number()
    .int('a whole number')
    .min(1, '1 or more')
    .max(876_000, 'at most 100 years')
    .default(168)
    .describe('How long a backup is kept, hours.'),
  namespaces: z
    .array(label('the name of a namespace'))
    .max(1_000, 'at most 1000 namespaces')
    .optional()
    .describe('Default: all.'),
  excludedComponents: z
    .array(line(63, 'the value of a label'))
    .default(['monitoring', 'logging'])
    .describe('Values of the label app.kubernetes.io/component that are not backed up.'),
  fileSystemVolumes: z.boolean().default(true).describe('File-system backup for volumes that cannot be snapshotted.'),
  moveSnapshotData: z
    .boolean()
    .default(false)
    .describe(
      "Velero's data mover uploads CSI snapshots to the bucket, so that they survive the loss of their storage.",
    ),
  keepLastGood: z
    .boolean()
    .default(true)
    .describe('While newer backups lack a namespace or claim, the last one that holds it does not expire.'),
  restoreTest: z
    .boolean()
    .default(false)
    .describe('One claim a day is restored into a scratch namespace, and removed again.'),
  require: z
    .array(z.enum(['other-region', 'object-lock']))
    .max(2, 'each at most once')
    .default([])
    .describe('A run ends as partial unless each claim has a copy in another region, or the bucket has object lock.'),
});

const kastenPolicySchema = z.strictObject({
  policy: kastenPolicy.describe('The policy of K10 that is run; it exports where it has an export action.'),
  namespaces: backupPolicySchema.shape.namespaces
    .unwrap()
    .min(1, 'at least one namespace')
    .describe('Each must get a restore point.'),
  ttlHours: backupPolicySchema.shape.ttlHours,
  importInto: z
    .strictObject({ cluster: label('the name of a cluster'), policy: kastenPolicy })
    .optional()
    .describe('An import policy of another cluster, run after the export.'),
});

export const policiesSchema = z
  .strictObject({
    backups: z
      .record(label('the name of a policy'), backupPolicySchema)
      .optional()
      .describe('Backup policies by name; `default` is taken when none is named.'),
    kasten: z
      .record(label('the name of a policy'), kastenPolicySchema)
      .optional()
      .describe('Backup policies that Kasten K10 carries out, by name.'),
  })
  .refine(
    ({ backups = {}, kasten = {} }) => Object.keys(kasten).every((name) => !Object.hasOwn(backups, name)),
    'each name under only one of backups and kasten',
  );

export type BackupPolicy = z.infer<typeof backupPolicySchema>;

/** Used when a cluster declares no backup policy. */
export const defaultBackupPolicy: BackupPolicy = backupPolicySchema.parse({});
