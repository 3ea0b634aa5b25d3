/** The sections of the inventory schema, one per file. `config/schema.ts` assembles them. */
import { bech32 } from '@scure/base';
import { z } from 'zod';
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
  subdomain,
} from '../../contracts/name-schemas.ts';
import { policiesSchema } from './backups.ts';
import { consistencyCheckSchema } from './consistency.ts';
import { minutes, path, text } from './names.ts';
import { approvalSchema, contactSchema } from './people.ts';
import { schedulesSchema } from './schedules.ts';

const drillsSchema = z.strictObject({
  outOfReach: z
    .array(hostAndPort)
    .max(50, 'at most 50 addresses')
    .default([])
    .describe(
      'What no drill of this cluster’s loss may reach, such as a production database or a payment service, as host:port. Its API server is always among it.',
    ),
  probeImage: text
    .optional()
    .describe(
      'Image with a shell and `nc`, for drills in this cluster and for pods that mount a restored copy; default: busybox of Docker Hub.',
    ),
});

/** Bytes of the public key behind each prefix: X25519, and its hybrid with ML-KEM-768 (C2SP age specification). */
const keyBytes: Readonly<Record<string, number>> = { age: 32, age1pq: 1216 };

/** The checksum is verified: a mistyped recipient would make the archives undecryptable, unnoticed until a restore. */
const ageRecipient = z
  .string()
  .max(4_096, 'at most 4096 characters')
  .refine(isRecipient, 'an age recipient, age1..., whose checksum holds (one character may be mistyped)')
  .meta({ pattern: '^age1[0-9a-z]+$' });

function isRecipient(text: string): boolean {
  const decoded = bech32.decodeUnsafe(text, false);
  if (decoded === undefined || text !== text.toLowerCase()) return false;
  return bech32.fromWordsUnsafe(decoded.words)?.length === keyBytes[decoded.prefix];
}

const hostSchema = z.strictObject({
  name: hostName.describe('Name of the host; its agent listens on the task queue host/<cluster>/<name>.'),
  address: line(253).optional().describe('Address of the host for people and for etcd peers.'),
  instanceId: instanceId
    .optional()
    .describe('EC2 instance of the host: a host that does not answer can only be fenced by it.'),
});

const bucketsSchema = z.strictObject({
  artefacts: bucketName.describe('Saved definitions and reports.'),
  artefactsRegion: region.optional().describe('Region of that bucket. Default: the region of the cluster.'),
  etcd: bucketName.optional().describe('etcd snapshots.'),
  etcdRegion: region.optional().describe('Region of that bucket. Default: the region of the cluster.'),
  etcdEncryption: z
    .enum(['kms', 'store'])
    .default('kms')
    .describe(
      'Snapshots of etcd hold every Secret. `kms`: they are stored only where the bucket encrypts them with a KMS key. `store`: as the store does by itself, for those without KMS.',
    ),
  velero: bucketName.optional().describe('Velero’s backup storage location.'),
  veleroRegion: region.optional().describe('Region of that bucket. Default: the region of the cluster.'),
  veleroPrefix: objectKey
    .optional()
    .describe('Folder of that bucket, where the storage location names one (`objectStorage.prefix`).'),
  account: accountId
    .optional()
    .describe('AWS account that owns these buckets: S3 then refuses one of the same name that is somebody else’s.'),
});

const criticalNamespaceSchema = z.strictObject({
  name: label('the name of a namespace'),
  priority: z.number().int().min(1).max(1000).describe('1 comes back first; equal priorities come back together.'),
});

const targetsSchema = z.strictObject({
  recoveryTimeMinutes: minutes.optional().describe('RTO: longest time from the start of a recovery to its proof.'),
  recoveryPointMinutes: minutes.optional().describe('RPO: oldest data that is acceptable after a recovery.'),
});

const commonFields = {
  context: text.describe('Context of the kubeconfig.'),
  kubeconfig: path.optional().describe('Default: KUBECONFIG, ~/.kube/config, or the service account of the pod.'),
  region: region.describe('AWS region of the cluster.'),
  roleArn: roleArn
    .optional()
    .describe('IAM role that Rekindle assumes for this cluster. Default: its own credentials.'),
  externalId: externalId.optional().describe('External ID that the trust policy of `roleArn` requires.'),
  autoScalingGroups: z
    .array(autoScalingGroup)
    .max(1_000, 'at most 1000 groups')
    .default([])
    .describe('Auto Scaling groups of the worker nodes.'),
  velero: z
    .strictObject({
      namespace: label('the name of a namespace').default('velero'),
      readCredential: z
        .strictObject({ secret: subdomain('the name of a Secret'), key: line(253).default('cloud') })
        .optional()
        .describe(
          'Secret in the Velero namespace of another cluster that may only read this cluster’s bucket; default: what that Velero may.',
        ),
    })
    .prefault({}),
  buckets: bucketsSchema,
  criticalNamespaces: z.array(criticalNamespaceSchema).default([]),
  targets: targetsSchema.prefault({}),
  consistencyChecks: z.array(consistencyCheckSchema).default([]),
  drill: z
    .boolean()
    .default(false)
    .describe(
      'Whether drills may break this cluster on purpose (`kind` of recovery-drill). Never for one that anybody relies on.',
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
  drills: drillsSchema
    .prefault({})
    .describe('For drills that rehearse the loss of this cluster, or that happen in it.'),
  approval: approvalSchema
    .optional()
    .describe('This cluster’s policy; what it says, also its default, wins over the top-level policy.'),
  contacts: z.array(contactSchema).optional().describe('Instead of the top-level contacts.'),
  policies: policiesSchema.optional(),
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
    })
    .optional()
    .describe('Where else copies of EBS snapshots are looked for. volume-rebind copies one back after an approval.'),
  configBackup: z
    .strictObject({
      recipients: z
        .array(ageRecipient)
        .min(1, 'at least one recipient')
        .describe('Who can open the archives: age recipients, whose identities are kept elsewhere.'),
      identityFile: path
        .optional()
        .describe('File with an age identity, mode 0600: lets the worker check archives and restore from them.'),
      keepCount: z
        .number()
        .int('a whole number')
        .min(1, '1 or more')
        .max(10_000, 'at most 10000')
        .default(30)
        .describe('Archives that are kept.'),
    })
    .optional()
    .describe('Backup of RBAC, network policies, and kube-system’s ConfigMaps and Secrets.'),
  readinessEveryMinutes: minutes
    .default(1_440)
    .describe(
      'How often `/metrics` of the server has the cluster looked at: whether it could be recovered now. A look takes minutes, and costs what a dry run does.',
    ),
  schedules: schedulesSchema
    .default({})
    .describe('What is started by itself, by scenario. `rekindle schedules apply` brings it to Temporal.'),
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
        message: `another ${field} than that of host ${first + 1}`,
      });
  }
}

export const clusterSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('self-managed'),
    controlPlane: z.strictObject({
      hosts: z
        .array(hostSchema)
        .min(1, 'at least one host')
        .max(99, 'at most 99 hosts')
        .superRefine((hosts, context) => {
          for (const field of ['name', 'instanceId'] as const) refuseDuplicates(hosts, field, context);
        }),
    }),
    ...commonFields,
  }),
  z
    .strictObject({
      kind: z.literal('eks'),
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
          'Context of the kubeconfig. With `eks` and no `kubeconfig` it is optional, and only the runbook’s commands use it.',
        ),
      schedules: commonFields.schedules.superRefine((schedules, context) => {
        if (schedules['etcd-backup'] === undefined) return;
        const message = 'no schedule of etcd-backup: on EKS etcd is out of reach; AWS backs it up';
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
