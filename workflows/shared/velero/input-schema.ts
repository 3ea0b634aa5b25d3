import { z } from 'zod';
import { asOfSchema } from '../../../contracts/as-of-schema.ts';
import { label, subdomain } from '../../../contracts/name-schemas.ts';

const namespace = label('the name of a namespace');
const kind = z
  .string()
  .max(320, 'at most 320 characters')
  .regex(/^[a-z0-9][-a-z0-9.]*$/, 'a kind such as deployments or statefulsets.apps');
const rule = z.looseObject({
  conditions: z.looseObject({ groupResource: z.string().min(1, 'a kind such as deployments.apps') }),
});

export const changedSecretsField = z
  .enum(['revert', 'keep'])
  .optional()
  .describe(
    'For Secrets that a pod reads and that are newer than its restored data: `revert` them after approval, or `keep` them. Default: `revert`.',
  );

/** The input fields common to namespace-restore and cross-cluster-restore. */
export const restoreSelectionFields = {
  namespaces: z
    .array(namespace)
    .max(1_000, 'at most 1000 namespaces')
    .min(1, 'at least one namespace')
    .optional()
    .describe('Namespaces to restore, by their names in the backup. Default: the whole backup.'),
  resources: z
    .array(kind)
    .max(1_000, 'at most 1000 kinds')
    .min(1, 'at least one kind')
    .optional()
    .describe('Kinds to restore, such as `statefulsets.apps`. Default: all, except those that controllers recreate.'),
  selector: z
    .string()
    .min(1, 'a label selector such as tier=frontend')
    .max(1_000, 'at most 1000 characters')
    .optional()
    .describe('Label selector in kubectl syntax. The PVs of selected PVCs are included. Default: all objects.'),
  namespaceMapping: z
    .record(namespace, namespace)
    .optional()
    .describe('Maps namespaces in the backup to namespaces in the cluster. Default: unchanged.'),
  existing: z
    .enum(['keep', 'update', 'recreate'])
    .optional()
    .describe(
      'For objects that differ: `keep` them, `update` them, or also delete and `recreate` those with immutable changes. Default: `keep`.',
    ),
  volumeSource: z
    .enum(['newest', 'backup'])
    .optional()
    .describe(
      '`newest` prefers a retained PV, and with `backup: latest` a newer EBS snapshot; `backup` uses the backup’s data. Default: `newest`.',
    ),
  snapshotsUntil: asOfSchema
    .optional()
    .describe(
      'PVCs that need a snapshot get the newest one up to this time, even if `backup` names an older one. `asOf` and `volumeSource: backup` take precedence. Default: none.',
    ),
  replaceVolumes: z
    .array(
      z
        .string()
        .max(317, 'at most 317 characters')
        .regex(/^[a-z0-9][-a-z0-9]*\/[a-z0-9][-a-z0-9.]*$/, 'a PVC such as production/data-db-0'),
    )
    .max(50, 'at most 50 PVCs')
    .min(1, 'at least one PVC')
    .optional()
    .describe(
      'Existing PVCs (namespace/name) to restore data into. Stops their workloads, keeps their PVs and needs approval. Default: none.',
    ),
  changedSecrets: changedSecretsField,
  modifiers: z
    .array(rule)
    .max(100, 'at most 100 rules')
    .optional()
    .describe('Velero resource modifier rules (version v1) to apply. Default: none.'),
  restoreStatus: z
    .array(z.union([z.literal('*'), kind]))
    .max(1_000, 'at most 1000 kinds')
    .min(1, 'at least one kind')
    .optional()
    .describe(
      'Kinds whose status is restored, or `*`. The annotation `velero.io/restore-status` takes precedence. Default: none.',
    ),
  includeFinished: z
    .array(kind)
    .max(1_000, 'at most 1000 kinds')
    .min(1, 'at least one kind')
    .optional()
    .describe(
      'Kinds whose finished Jobs and one-time objects are restored. A Job that had succeeded comes back as completed, and the others run again. Default: none.',
    ),
  engine: z
    .enum(['auto', 'direct', 'velero'])
    .optional()
    .describe(
      '`direct` restores with Rekindle, `velero` with Velero, and `auto` directly where the result is the same. Default: `auto`.',
    ),
  validate: z
    .literal('server')
    .optional()
    .describe(
      '`server` dry-runs every creation during planning, and refuses if one is rejected. Default: only updates are dry-run.',
    ),
  onCancel: z
    .enum(['take-back', 'leave'])
    .optional()
    .describe(
      'On cancel, `take-back` deletes unmodified objects that were created directly, and `leave` lists them. Default: `take-back`.',
    ),
};

export const backupField = subdomain('`latest` or the name of a Velero backup').describe(
  'A backup name, or `latest` for the newest completed backup that contains the namespaces.',
);
