/** Tags by which volumes and snapshots name the cluster that they belong to. */
import { autoModeClusterTag, driverClusterTag } from './ebs-driver.ts';
import type { RunSettings } from './recovery/input.ts';

type Tags = Readonly<Record<string, string>>;

/** The rest of the key is the name. */
const ownedBy = 'kubernetes.io/cluster/';
const clusterTag = 'KubernetesCluster';

/** Whose value is the name: of the in-tree provisioner, of EKS for its instances and for Auto Mode's volumes, of the CSI driver. */
const namesOfCluster = [clusterTag, 'eks:cluster-name', autoModeClusterTag, driverClusterTag];

/** Cluster names that tags carry, sorted. */
export function clustersOf(tags: Tags): readonly string[] {
  const names = new Set<string>();
  for (const [key, value] of Object.entries(tags)) {
    if (key.startsWith(ownedBy)) names.add(key.slice(ownedBy.length));
    if (namesOfCluster.includes(key)) names.add(value);
  }
  names.delete('');
  return [...names].sort();
}

/**
 * What our cluster is called by the names on snapshots of its own volumes, provided that all agree which name a cluster. `others`: the other clusters
 * of the inventory, whose names Velero leaves on what it restores. Pure.
 */
export function agreedName(
  ofSnapshots: readonly { readonly clusters: readonly string[] }[],
  others: readonly string[],
): readonly string[] {
  const names = new Set(ofSnapshots.flatMap(({ clusters }) => clusters).filter((name) => !others.includes(name)));
  return names.size === 1 ? [...names] : [];
}

/**
 * By which a volume belongs to that cluster. With the tag of another one its own driver may not attach it, where the driver's policy asks for the
 * cluster (that of kOps does), and a recovery of the other cluster could take it for its own.
 */
export function clusterTags(cluster: string): Tags {
  return { [`${ownedBy}${cluster}`]: 'owned', [clusterTag]: cluster };
}

/** The tags among `tags` that name a cluster, completed with the one that the EBS CSI driver writes together with `KubernetesCluster`. */
export function getRequiredTags(tags: Tags): Tags {
  const name = tags[clusterTag];
  return {
    ...(name !== undefined && { [driverClusterTag]: name }),
    ...Object.fromEntries(Object.entries(tags).filter(([key]) => namesCluster(key))),
  };
}

/** What is left of tags once they name no cluster. */
export function withoutCluster(tags: Tags): Tags {
  return Object.fromEntries(Object.entries(tags).filter(([key]) => !namesCluster(key)));
}

function namesCluster(key: string): boolean {
  return key.startsWith(ownedBy) || namesOfCluster.includes(key);
}

/** The names that the inventory has for a cluster: its EKS name, and its own name unless AWS knows another cluster by that. */
export function listOwnNames(
  cluster: string,
  { awsClusterName, otherClusters = [] }: Pick<RunSettings, 'awsClusterName' | 'otherClusters'>,
): readonly string[] {
  return [...new Set([awsClusterName ?? cluster, cluster])].filter((name) => !otherClusters.includes(name));
}
