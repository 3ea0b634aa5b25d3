import { z } from 'zod';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';

const kinds = [
  'ClusterRole',
  'ClusterRoleBinding',
  'Role',
  'RoleBinding',
  'ConfigMap',
  'Secret',
  'NetworkPolicy',
  'GlobalNetworkPolicy',
] as const;

export const inputSchema = z.strictObject({
  ...recoveryInputFields,
  restore: z
    .strictObject({
      archive: z
        .string()
        .max(1_024, 'at most 1024 characters')
        .regex(
          /^(latest|config\/[a-z0-9][-a-z0-9]*\/[^/\\\s]+\.yaml\.age)$/,
          '`latest`, or the key of an archive: config/<cluster>/....yaml.age',
        )
        .describe('`latest`, or the S3 key of the archive to restore. Required.'),
      kinds: z
        .array(z.enum(kinds))
        .min(1, 'at least one kind')
        .optional()
        .describe('Kinds to restore. Default: all kinds in the archive.'),
    })
    .optional()
    .describe('Restore instead of backing up: `{"archive": "latest", "kinds": [...]}`. Default: back up.'),
});
