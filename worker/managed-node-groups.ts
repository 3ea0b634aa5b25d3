import { connectEks } from '../activities/eks/client.ts';
import type { EksApi, ManagedNodeGroup } from '../activities/eks/port.ts';
import { getAwsAccess, getAwsClusterName } from '../config/aws-access.ts';
import type { Inventory } from '../config/schema.ts';

/** Lists a cluster's managed node groups through the EKS API. A cluster without `eks.name` has none. */
export function createNodeGroupLister(inventory: Inventory): (cluster: string) => Promise<readonly ManagedNodeGroup[]> {
  const clients = new Map<string, EksApi>();
  for (const [name, cluster] of Object.entries(inventory.clusters)) {
    if (cluster.kind !== 'eks' || cluster.eks === undefined) continue;
    clients.set(name, connectEks(getAwsAccess(cluster), getAwsClusterName(name, cluster)));
  }
  return async (cluster) => (await clients.get(cluster)?.listNodeGroups()) ?? [];
}
