import type { ClusterAddress } from '../activities/kubernetes/client.ts';
import { findNativeLogin, getAwsAccess } from '../config/aws-access.ts';
import type { Cluster, Inventory } from '../config/schema.ts';

/** How each cluster of the inventory is reached. */
export function clusterAddresses({ clusters }: Inventory): Record<string, ClusterAddress> {
  return Object.fromEntries(Object.entries(clusters).map(([name, cluster]) => [name, getAddress(name, cluster)]));
}

function getAddress(name: string, cluster: Cluster): ClusterAddress {
  const eksName = findNativeLogin(cluster);
  if (eksName !== null) return { eks: { name: eksName, access: getAwsAccess(cluster) } };
  return { context: cluster.context ?? name, kubeconfig: cluster.kubeconfig ?? null };
}
