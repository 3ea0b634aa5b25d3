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
import { refuseUnknownSources } from './schema/standby.ts';
import { codecSchema, refuseQueuesWithoutCluster, temporalSchema } from './schema/temporal.ts';

/**
 * The inventory, `rekindle.yaml`. Unknown fields are errors. It refers to secrets and never contains them, because
 * parts of it are recorded in Temporal's history.
 */
export const inventorySchema = z
  .strictObject({
    $schema: z.string().optional().describe('JSON Schema for editors. Ignored by Rekindle.'),
    version: z.literal(1).default(1).describe('Version of the inventory format.'),
    temporal: temporalSchema.prefault({}).describe('Connection to Temporal.'),
    codec: codecSchema.optional().describe('Encryption of payloads in Temporal.'),
    aws: z
      .strictObject({
        s3ForcePathStyle: z.boolean().default(false).describe('Use path-style URLs, for S3-compatible stores.'),
      })
      .prefault({})
      .describe('AWS client settings.'),
    server: serverSchema.optional().describe('Trusted instances of `rekindle server`.'),
    approval: approvalSchema.optional().describe('Default approval policy for all clusters.'),
    contacts: z.array(contactSchema).default([]).describe('Contacts, in escalation order.'),
    reports: z
      .strictObject({
        signingKeyFile: path.describe(
          'File with an Ed25519 private key (PEM, mode 0600) that signs every stored report. Auditors verify reports with the public key.',
        ),
      })
      .optional()
      .describe('Report signing.'),
    alerts: alertsSchema.optional().describe('Alerts and AWS events that start recoveries through `rekindle server`.'),
    notifications: notificationsSchema.optional().describe('Notifications about approvals, blocked steps and results.'),
    clusters: z
      .record(label('the name of a cluster'), clusterSchema)
      .refine((clusters) => Object.keys(clusters).length > 0, { message: 'at least one cluster' })
      .describe('Clusters, keyed by the name used in inputs, workflow ids and reports.'),
  })
  .superRefine(refuseUnknownChannels)
  .superRefine(refuseUnknownSources)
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
