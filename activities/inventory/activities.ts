import type { z } from 'zod';
import type { Cluster, Inventory } from '../../config/schema.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { admit, findCluster } from './admission.ts';
import { backupPolicy } from './backup-policy.ts';
import type { InventoryActivities } from './contract.ts';

export interface InventoryDependencies {
  readonly inventory: Inventory;
  readonly inputSchemas: Readonly<Partial<Record<Slug, z.ZodType>>>;
  /** Whether this worker can save checkpoints. */
  readonly checkpoints?: boolean;
}

function getAccount({ roleArn }: Cluster): string | undefined {
  return roleArn?.split(':')[4];
}

export function createInventoryActivities({
  inventory,
  inputSchemas,
  checkpoints,
}: InventoryDependencies): InventoryActivities {
  return {
    async admitRecovery({ slug, input }) {
      const schema = inputSchemas[slug];
      if (schema === undefined) throw new RekindleError('internal', `the scenario ${slug} has no input schema`);
      const admitted = admit(inventory, schema, slug, input);
      return checkpoints ? { ...admitted, settings: { ...admitted.settings, checkpoints } } : admitted;
    },
    async readVeleroSettings({ cluster }) {
      const { velero, criticalNamespaces } = findCluster(inventory, cluster);
      return { veleroNamespace: velero.namespace, criticalNamespaces };
    },
    async readBackupStore({ cluster }) {
      const source = findCluster(inventory, cluster);
      const { region, buckets, velero } = source;
      const foreignClusters = Object.entries(inventory.clusters)
        .filter(([, other]) => getAccount(other) !== getAccount(source))
        .map(([name]) => name);
      return {
        region,
        bucket: buckets.velero ?? null,
        ...(buckets.veleroPrefix !== undefined && { prefix: buckets.veleroPrefix }),
        readCredential: velero.readCredential ?? null,
        artefactBucket: buckets.artefacts,
        ...(foreignClusters.length > 0 && { foreignClusters }),
      };
    },
    async readBackupPolicy({ cluster, policy }) {
      return backupPolicy(policy, findCluster(inventory, cluster));
    },
  };
}
