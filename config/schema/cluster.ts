/** The sections of the inventory schema, one per file. `config/schema.ts` assembles them. */

import { bech32 } from '@scure/base';
import { z } from 'zod';
import { featureNames } from '../../contracts/features.ts';
import {
  accountId,
  autoScalingGroup,
  bucketName,
  eksClusterName,
  externalId,
  hostAndPort,
  hostName,
  instanceId,
  label,
  line,
  objectKey,
  region,
  roleArn,
  skippedWorkloads,
  subdomain,
} from '../../contracts/name-schemas.ts';
import { initializationFields } from '../../contracts/recovery/input-schema.ts';
import { completionMinutes, policiesSchema } from './backups.ts';
import { consistencyCheckSchema } from './consistency.ts';
import { criticalNamespaceSchema, targetsSchema } from './critical-namespaces.ts';
import { minutes, path, text } from './names.ts';
import { heartbeatSchema } from './notifications.ts';
import { operatorsSchema } from './operators.ts';
import { approvalSchema, contactSchema } from './people.ts';
import { schedulesSchema } from './schedules.ts';
import { standbySchema } from './standby.ts';

const drillsSchema = z.strictObject({
  skipWorkloads: skippedWorkloads
    .optional()
    .describe(
      'Deployments and StatefulSets (`namespace/name`) that drills of this cluster restore without replicas, because they need something outside the drill, such as RDS.',
    ),
  outOfReach: z
    .array(hostAndPort)
    .max(50, 'at most 50 addresses')
    .default([])
    .describe(
      'Endpoints (`host:port`) that drills of this cluster must not reach, such as a production database. Its API server is always included.',
    ),
  metadataEndpoint: hostAndPort
    .optional()
    .describe(
      'Instance metadata service (`host:port`) that drill pods in this cluster must not reach. Default: `169.254.169.254:80`.',
    ),
  probeImage: text
    .optional()
    .describe(
      'Image with a shell and `nc`, for drill probes and for pods that mount a restored copy. Default: busybox from Docker Hub.',
    ),
});

/** Bytes of the public key behind each prefix: X25519, and its hybrid with ML-KEM-768 (C2SP age specification). */
const keyBytes: Readonly<Record<string, number>> = { age: 32, age1pq: 1216 };

/** The checksum is verified: a mistyped recipient would make the archives undecryptable, unnoticed until a restore. */
const ageRecipient = z
  .string()
  .max(4_096, 'at most 4096 characters')
  .refine(isRecipient, 'an age recipient (age1...) with a valid checksum; check for a typo')
  .meta({ pattern: '^age1[0-9a-z]+$' });

function isRecipient(text: string): boolean {
  const decoded = bech32.decodeUnsafe(text, false);
  if (decoded === undefined || text !== text.toLowerCase()) return false;
  return bech32.fromWordsUnsafe(decoded.words)?.length === keyBytes[decoded.prefix];
}

const hostSchema = z.strictObject({
  name: hostName.describe('Host name. Its agent polls the task queue `host/<cluster>/<name>`.'),
  address: line(253).optional().describe('IP address or DNS name, for operators and etcd peers.'),
  instanceId: instanceId.optional().describe('EC2 instance id. Required to fence the host when it is unreachable.'),
});

const bucketsSchema = z.strictObject({
  artefacts: bucketName.describe('Bucket for saved definitions, checkpoints and reports.'),
  artefactsRegion: region.optional().describe('Region of the artefact bucket. Default: the cluster’s region.'),
  reportLockDays: z
    .int()
    .min(1, '1 or more')
    .max(36_500, 'at most 36500')
    .optional()
    .describe(
      'Lock each report in compliance mode for this many days. The artefact bucket needs S3 Object Lock. Clusters that share it get the longest time.',
    ),
  etcd: bucketName.optional().describe('Bucket for etcd snapshots.'),
  etcdRegion: region.optional().describe('Region of the etcd bucket. Default: the cluster’s region.'),
  etcdEncryption: z
    .enum(['kms', 'store'])
    .default('kms')
    .describe(
      'etcd snapshots contain every Secret. `kms` requires the bucket to encrypt with a KMS key. `store` accepts the store’s own encryption, for stores without KMS.',
    ),
  velero: bucketName.optional().describe('Bucket of Velero’s BackupStorageLocation.'),
  veleroRegion: region.optional().describe('Region of the Velero bucket. Default: the cluster’s region.'),
  veleroPrefix: objectKey.optional().describe('Key prefix in the Velero bucket (`objectStorage.prefix`).'),
  artefactsAccount: accountId.optional().describe('AWS account that owns the artefact bucket. Default: `account`.'),
  etcdAccount: accountId.optional().describe('AWS account that owns the etcd bucket. Default: `account`.'),
  veleroAccount: accountId.optional().describe('AWS account that owns the Velero bucket. Default: `account`.'),
  account: accountId
    .optional()
    .describe('AWS account that owns these buckets. S3 then rejects a bucket of the same name in another account.'),
});

const commonFields = {
  context: text.describe('Kubeconfig context.'),
  kubeconfig: path
    .optional()
    .describe('Kubeconfig file. Default: KUBECONFIG, ~/.kube/config, or the pod’s service account.'),
  region: region.describe('AWS region of the cluster.'),
  roleArn: roleArn
    .optional()
    .describe('IAM role that Rekindle assumes for this cluster. Default: its own credentials.'),
  externalId: externalId.optional().describe('External ID that the trust policy of `roleArn` requires.'),
  features: z
    .array(z.enum(featureNames))
    .min(1, 'at least one feature')
    .optional()
    .describe(
      'Features whose permissions `rekindle rbac` prints and `rekindle doctor` requires. Default: those of the on-call guide and the backups.',
    ),
  autoScalingGroups: z
    .array(autoScalingGroup)
    .max(1_000, 'at most 1000 groups')
    .default([])
    .describe('Auto Scaling groups of the worker nodes.'),
  velero: z
    .strictObject({
      namespace: label('the name of a namespace').default('velero').describe('Namespace in which Velero runs.'),
      readCredential: z
        .strictObject({
          secret: subdomain('the name of a Secret').describe('Secret name.'),
          key: line(253).default('cloud').describe('Key in the Secret.'),
        })
        .optional()
        .describe(
          'Secret with read-only credentials for this cluster’s bucket, in the Velero namespace of the destination cluster. Default: that Velero’s own credentials.',
        ),
    })
    .prefault({})
    .describe('Velero installation.'),
  buckets: bucketsSchema.describe('S3 buckets of this cluster.'),
  criticalNamespaces: z
    .array(criticalNamespaceSchema)
    .default([])
    .describe('Namespaces that a cluster recovery restores and that readiness checks, by name, pattern or label.'),
  targets: targetsSchema.prefault({}).describe('Recovery objectives, unless a critical namespace has its own.'),
  consistencyChecks: z
    .array(consistencyCheckSchema)
    .default([])
    .describe('Data checks for verification, drills and consistency-check.'),
  requireDataChecks: z
    .array(label('the name of a namespace'))
    .optional()
    .describe(
      'Namespaces in which every restored PVC needs a data check, and a recovery waits for its full scan. Elsewhere, a PVC without one gets a note.',
    ),
  initializationRateMiBps: initializationFields.initializationRateMiBps.describe(
    'Paid EBS initialization rate of restored volumes whose StorageClass sets none, 100 to 300 MiB/s. Default: none.',
  ),
  fullScanAfterRecovery: z
    .boolean()
    .optional()
    .describe(
      'Start a full scan of each database that a recovery could only sample. With `false`, the result has its command. Default: true.',
    ),
  drill: z
    .boolean()
    .default(false)
    .describe(
      'Allow drills to inject failures into this cluster (`kind` of recovery-drill). Never set this on a production cluster.',
    ),
  allowedCustomResources: z
    .array(
      z
        .string()
        .max(317, 'at most 317 characters')
        .regex(
          /^[a-z0-9][a-z0-9-]*(\.[a-z0-9][a-z0-9-]*)+$/,
          'an API group such as example.com, or <plural>.<group> such as widgets.example.com; lower case, no wildcard',
        ),
    )
    .max(500, 'at most 500 entries')
    .optional()
    .describe(
      'Custom resources that drills and unpromoted restores may create in this cluster, by API group or as `<plural>.<group>`. Others are held back unless known to act only inside the cluster.',
    ),
  operators: operatorsSchema
    .optional()
    .describe('Further operators whose volumes Rekindle recovers. A row replaces the built-in one of its kind.'),
  standbyFor: standbySchema
    .optional()
    .describe(
      'By source cluster: how its references are translated when it is restored into this one. Readiness checks each standby.',
    ),
  drills: drillsSchema
    .prefault({})
    .describe('Settings for drills that rehearse the loss of this cluster or run in it.'),
  approval: approvalSchema
    .optional()
    .describe('Approval policy of this cluster. Its fields, including `default`, override the top-level policy.'),
  contacts: z.array(contactSchema).optional().describe('Replaces the top-level contacts for this cluster.'),
  policies: policiesSchema.optional().describe('Backup policies for cluster-backup.'),
  snapshotCopies: z
    .strictObject({
      regions: z
        .array(region)
        .max(20, 'at most 20 regions')
        .default([])
        .describe('Other regions that snapshots are copied to.'),
      accounts: z
        .array(accountId)
        .max(20, 'at most 20 accounts')
        .default([])
        .describe('Accounts that share their snapshots with the account of the cluster.'),
      completionMinutes,
    })
    .optional()
    .describe('Other locations to search for copies of EBS snapshots. volume-rebind copies one back after approval.'),
  configBackup: z
    .strictObject({
      recipients: z
        .array(ageRecipient)
        .min(1, 'at least one recipient')
        .describe('age recipients (public keys) that archives are encrypted to.'),
      identityFile: path
        .optional()
        .describe('File with an age identity (mode 0600). Lets the worker verify and restore archives.'),
      keepCount: z
        .number()
        .int('an integer')
        .min(1, '1 or more')
        .max(10_000, 'at most 10000')
        .default(30)
        .describe('Number of archives to keep.'),
    })
    .optional()
    .describe('Backup of RBAC, network policies, and kube-system’s ConfigMaps and Secrets.'),
  heartbeat: heartbeatSchema
    .optional()
    .describe('An outside monitor that is called after each scheduled check, and alerts when the calls stop.'),
  readinessEveryMinutes: minutes
    .default(1_440)
    .describe(
      'Minutes between the readiness checks that the server’s `/metrics` triggers. A check performs dry runs and can take minutes.',
    ),
  schedules: schedulesSchema
    .default({})
    .describe('Schedules by scenario, or `readiness`. Apply them with `rekindle schedules apply`.'),
};

type Host = z.infer<typeof hostSchema>;

/** With a duplicate name or instance, a recovery would act twice on one host and never on another. */
function refuseDuplicates(hosts: readonly Host[], field: keyof Host, context: z.RefinementCtx): void {
  const seen = new Map<string, number>();
  for (const [index, { [field]: value }] of hosts.entries()) {
    if (value === undefined) continue;
    const first = seen.get(value);
    if (first === undefined) seen.set(value, index);
    else
      context.addIssue({
        code: 'custom',
        path: [index, field],
        message: `a unique ${field}; host ${first + 1} has the same`,
      });
  }
}

export const clusterSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('self-managed').describe('A cluster whose control plane and etcd you run.'),
    controlPlane: z
      .strictObject({
        hosts: z
          .array(hostSchema)
          .min(1, 'at least one host')
          .max(99, 'at most 99 hosts')
          .superRefine((hosts, context) => {
            for (const field of ['name', 'instanceId'] as const) refuseDuplicates(hosts, field, context);
          })
          .describe('Control-plane hosts that run etcd.'),
      })
      .describe('The control plane.'),
    ...commonFields,
  }),
  z
    .strictObject({
      kind: z.literal('eks').describe('An Amazon EKS cluster.'),
      eks: z
        .strictObject({ name: eksClusterName.describe('Name of the cluster in EKS, as in its AWS tags.') })
        .optional()
        .describe(
          'Rekindle gets the endpoint and CA from the EKS API and signs its own token, unless `kubeconfig` is set.',
        ),
      ...commonFields,
      context: text
        .optional()
        .describe(
          'Kubeconfig context. With `eks` and no `kubeconfig` it is optional, and only the runbook’s commands use it.',
        ),
      schedules: commonFields.schedules.superRefine((schedules, context) => {
        if (schedules['etcd-backup'] === undefined) return;
        const message = 'no etcd-backup schedule, because AWS manages etcd on EKS';
        context.addIssue({ code: 'custom', path: ['etcd-backup'], message });
      }),
    })
    .superRefine(({ eks, context, kubeconfig }, issues) => {
      if (context !== undefined || (eks !== undefined && kubeconfig === undefined)) return;
      const message =
        eks === undefined ? '`context` or `eks.name`, to log in with' : '`context` when `kubeconfig` is set';
      issues.addIssue({ code: 'custom', path: ['context'], message });
    }),
]);

export type Cluster = z.infer<typeof clusterSchema>;
