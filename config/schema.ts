import { z } from 'zod';
import { label } from '../contracts/name-schemas.ts';
import { alertsSchema } from './schema/alerts.ts';
import { clusterSchema } from './schema/cluster.ts';
import { path } from './schema/names.ts';
import { notificationsSchema } from './schema/notifications.ts';
import {
  approvalSchema,
  contactSchema,
  refuseProofWithoutKeys,
  refuseUnknownChannels,
  serverSchema,
} from './schema/people.ts';
import { codecSchema, refuseQueuesWithoutCluster, temporalSchema } from './schema/temporal.ts';

/**
 * The inventory, `rekindle.yaml`. Unknown fields are errors. It refers to secrets and never contains them, because
 * parts of it are recorded in Temporal's history.
 */
export const inventorySchema = z
  .strictObject({
    $schema: z.string().optional().describe('For editors; not read.'),
    version: z.literal(1).default(1).describe('Version of this format.'),
    temporal: temporalSchema.prefault({}).describe('How to reach Temporal.'),
    codec: codecSchema.optional().describe('Encryption of what Temporal stores.'),
    aws: z
      .strictObject({
        s3ForcePathStyle: z.boolean().default(false).describe('Buckets in the path, for S3-compatible stores.'),
      })
      .prefault({}),
    server: serverSchema.optional().describe('What recoveries know of `rekindle server`.'),
    approval: approvalSchema.optional().describe('Approval policy of every cluster without its own.'),
    contacts: z.array(contactSchema).default([]).describe('Whom to call, in the order of escalation.'),
    reports: z
      .strictObject({
        signingKeyFile: path.describe(
          'File with an Ed25519 private key in PEM, mode 0600: every stored report is signed with it, so that an auditor can check it with the public key alone.',
        ),
      })
      .optional()
      .describe('Reports of recoveries.'),
    alerts: alertsSchema.optional().describe('Alerts and AWS events that start recoveries through `rekindle server`.'),
    notifications: notificationsSchema
      .optional()
      .describe('Who is told when a recovery needs a person, and how it ended.'),
    clusters: z
      .record(label('the name of a cluster'), clusterSchema)
      .refine((clusters) => Object.keys(clusters).length > 0, { message: 'at least one cluster' })
      .describe('Clusters by the name that inputs, workflow ids and reports use.'),
  })
  .superRefine(refuseUnknownChannels)
  .superRefine(refuseQueuesWithoutCluster)
  .superRefine(refuseProofWithoutKeys);

export type Inventory = z.infer<typeof inventorySchema>;
/** The inventory as it is written, before defaults. */
export type InventoryFile = z.input<typeof inventorySchema>;
export type { Alertmanager, AlertRule } from './schema/alerts.ts';
export { type BackupPolicy, defaultBackupPolicy } from './schema/backups.ts';
export type { Cluster } from './schema/cluster.ts';
export type { ConsistencyCheck } from './schema/consistency.ts';
export type { NotificationChannel } from './schema/notifications.ts';
export type { ApprovalMode, ApprovalPolicy, Contact } from './schema/people.ts';
export type { Schedule } from './schema/schedules.ts';
