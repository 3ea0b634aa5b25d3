import { z } from 'zod';
import { label, subdomain } from '../../../contracts/name-schemas.ts';

const namespace = label('the name of a namespace');
const kind = z
  .string()
  .max(320, 'at most 320 characters')
  .regex(/^[a-z0-9][-a-z0-9.]*$/, 'a kind such as deployments or statefulsets.apps');
const rule = z.looseObject({
  conditions: z.looseObject({ groupResource: z.string().min(1, 'a kind such as deployments.apps') }),
});

/** The input fields common to namespace-restore and cross-cluster-restore. */
export const restoreSelectionFields = {
  namespaces: z
    .array(namespace)
    .max(1_000, 'at most 1000 namespaces')
    .min(1, 'at least one namespace')
    .optional()
    .describe('Namespaces as the backup has them; default: all of the backup.'),
  resources: z
    .array(kind)
    .max(1_000, 'at most 1000 kinds')
    .min(1, 'at least one kind')
    .optional()
    .describe('Kinds; default: all but what controllers make again.'),
  selector: z
    .string()
    .min(1, 'a label selector such as tier=frontend')
    .max(1_000, 'at most 1000 characters')
    .optional()
    .describe('Label selector as kubectl takes it; volumes of chosen claims come along.'),
  namespaceMapping: z
    .record(namespace, namespace)
    .optional()
    .describe('From the namespace in the backup to that in the cluster.'),
  existing: z
    .enum(['keep', 'update', 'recreate'])
    .optional()
    .describe(
      'What is there and differs: keep it (default), change it, or delete and create it where it cannot be changed.',
    ),
  volumeSource: z
    .enum(['newest', 'backup'])
    .optional()
    .describe(
      '`newest` (default): a restore in place binds a retained PV again, because it is newer than the backup. `backup`: use the data of the backup, and keep the retained PV unused.',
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
      'Existing PVCs, as namespace/name in the cluster, that get the saved data. Their workloads are stopped meanwhile, and their current PVs are kept. Always needs an approval.',
    ),
  modifiers: z
    .array(rule)
    .max(100, 'at most 100 rules')
    .optional()
    .describe('Rules of a Velero resource modifier, version v1.'),
  restoreStatus: z
    .array(z.union([z.literal('*'), kind]))
    .max(1_000, 'at most 1000 kinds')
    .min(1, 'at least one kind')
    .optional()
    .describe(
      'Kinds whose new objects get the status back that they had, `*` for all; default none. An annotation `velero.io/restore-status` of an object wins.',
    ),
  includeFinished: z
    .array(kind)
    .max(1_000, 'at most 1000 kinds')
    .min(1, 'at least one kind')
    .optional()
    .describe('Kinds whose failed Jobs and finished one-time objects are restored, and so run again; default none.'),
  engine: z
    .enum(['auto', 'direct', 'velero'])
    .optional()
    .describe(
      'Who restores: `direct` this recovery itself, many objects at once; `velero` its server; `auto` directly wherever the result is the same. Default `auto`.',
    ),
  validate: z
    .literal('server')
    .optional()
    .describe(
      '`server`: each creation is tried as a dry run while the plan is made, and the restore is refused if one is. Default: only changes of existing objects are tried.',
    ),
  onCancel: z
    .enum(['take-back', 'leave'])
    .optional()
    .describe(
      'What a cancel does with objects that were created directly: delete those that nobody has changed (default), or leave and list them.',
    ),
};

export const backupField = subdomain('`latest` or the name of a Velero backup').describe(
  '`latest`: the newest completed one that holds the namespaces; or a name.',
);
