import { z } from 'zod';
import { bucketName, externalId, label, line, region, roleArn } from '../../contracts/name-schemas.ts';
import { veleroCron } from './cron.ts';

const kastenPolicy = z
  .string()
  .regex(/^[a-z0-9][-a-z0-9]{0,62}\/[a-z0-9][-a-z0-9.]{0,252}$/, 'a K10 policy as namespace/name');

const hours = z.number().int('an integer').min(1, '1 or more').max(876_000, 'at most 100 years');
const kmsKey = z
  .string()
  .regex(
    /^(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:)?(alias\/[\w/-]{1,250}|(key\/)?(mrk-[0-9a-f]{32}|[0-9a-f-]{36}))$/,
    'a KMS key ID, alias or ARN, such as alias/backups',
  );

export const completionMinutes = z
  .number()
  .min(15, '15 or more')
  .max(2_880, 'at most 2880')
  .multipleOf(15, 'a multiple of 15')
  .optional()
  .describe(
    'Request paid time-based copies, which complete within this many minutes. Default: standard copies, which have no guaranteed time.',
  );

const copySchema = z
  .strictObject({
    region: region.describe('Destination region.'),
    roleArn: roleArn
      .optional()
      .describe('IAM role in the destination account. Default: the account and credentials of the cluster.'),
    externalId: externalId
      .optional()
      .describe('External ID for `roleArn`. Default: that of a cluster with the same role.'),
    lockDays: z
      .number()
      .int('an integer')
      .min(1, '1 or more')
      .max(36_500, 'at most 36500')
      .optional()
      .describe('Lock each copy in compliance mode. Not even the root user can delete it for this many days.'),
    ttlHours: hours.optional().describe('Retention of copies in hours. Default: `ttlHours` of the policy.'),
    bucket: bucketName
      .optional()
      .describe(
        'Existing bucket for Velero’s files. Default: `rekindle-copies-<account>-<region>`, created on first use.',
      ),
    kmsKeyId: kmsKey
      .optional()
      .describe('Destination KMS key for snapshots. Default: the default EBS key of that account and region.'),
    completionMinutes,
    shareKmsKeyId: kmsKey
      .optional()
      .describe(
        'Customer managed key in the cluster’s account and region. Snapshots under `aws/ebs` are re-encrypted with it, so that they can be shared.',
      ),
  })
  .refine(
    (copy) => copy.externalId === undefined || copy.roleArn !== undefined,
    'externalId only together with roleArn',
  );

const backupPolicySchema = z.strictObject({
  schedule: veleroCron
    .optional()
    .describe(
      'Cron expression of the Velero Schedule. Rekindle follows up each of its backups. Without it, backups run only on demand.',
    ),
  ttlHours: hours.default(168).describe('Backup retention in hours.'),
  namespaces: z
    .array(label('the name of a namespace'))
    .max(1_000, 'at most 1000 namespaces')
    .optional()
    .describe('Namespaces to back up. Default: all.'),
  excludedComponents: z
    .array(line(63, 'the value of a label'))
    .default(['monitoring', 'logging'])
    .describe('Values of the label app.kubernetes.io/component that are not backed up.'),
  fileSystemVolumes: z
    .boolean()
    .default(true)
    .describe('Use file-system backup for volumes that do not support snapshots.'),
  moveSnapshotData: z
    .boolean()
    .default(false)
    .describe(
      'Upload CSI snapshots to the bucket with Velero’s data mover, so that they survive the loss of their storage.',
    ),
  keepLastGood: z
    .boolean()
    .default(true)
    .describe(
      'Keep the last backup that contains a namespace or PVC from expiring while newer backups lack it or none is taken.',
    ),
  restoreTest: z
    .union([
      z.boolean(),
      z.strictObject({
        gibPerDay: z.int().min(1, '1 or more').describe('The total size of the volumes that are restored per day.'),
      }),
    ])
    .default(false)
    .describe(
      'Test the restore of each PVC in turn, in a scratch namespace. `true`: one PVC per day. With `gibPerDay`: as many PVCs of the critical namespaces as fit.',
    ),
  require: z
    .array(z.enum(['other-region', 'object-lock']))
    .max(2, 'each at most once')
    .default([])
    .describe(
      'Required protection; otherwise a run ends as `partial`, and a scheduled backup opens a finding. `other-region`: every PVC has a copy in another region. `object-lock`: the bucket has S3 Object Lock.',
    ),
  copies: z
    .array(copySchema)
    .max(5, 'at most 5 destinations')
    .refine(
      (copies) => new Set(copies.map((copy) => `${copy.region} ${copy.roleArn?.split(':')[4]}`)).size === copies.length,
      'each combination of region and account at most once',
    )
    .optional()
    .describe('Off-site destinations for the EBS snapshots and Velero files of each backup.'),
});

const kastenPolicySchema = z.strictObject({
  policy: kastenPolicy.describe('K10 policy to run, as `namespace/name`. It exports if it has an export action.'),
  namespaces: backupPolicySchema.shape.namespaces
    .unwrap()
    .min(1, 'at least one namespace')
    .describe('Namespaces that must each get a restore point.'),
  ttlHours: backupPolicySchema.shape.ttlHours,
  importInto: z
    .strictObject({
      cluster: label('the name of a cluster').describe('Destination cluster.'),
      policy: kastenPolicy.describe('K10 import policy, as `namespace/name`.'),
    })
    .optional()
    .describe('K10 import policy to run in another cluster after the export.'),
});

export const policiesSchema = z
  .strictObject({
    backups: z
      .record(label('the name of a policy'), backupPolicySchema)
      .optional()
      .describe('Velero backup policies by name. `default` is used if the input names none.'),
    kasten: z
      .record(label('the name of a policy'), kastenPolicySchema)
      .optional()
      .describe('Kasten K10 backup policies by name.'),
  })
  .refine(
    ({ backups = {}, kasten = {} }) => Object.keys(kasten).every((name) => !Object.hasOwn(backups, name)),
    'each name under only one of backups and kasten',
  );

export type BackupPolicy = z.infer<typeof backupPolicySchema>;

/** Used when a cluster declares no backup policy. */
export const defaultBackupPolicy: BackupPolicy = backupPolicySchema.parse({});
