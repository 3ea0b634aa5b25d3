/** The tags that name the cluster of an EBS volume or snapshot. */
import { autoModeClusterTag, driverClusterTag } from './ebs-driver.ts';
import type { RunSettings } from './recovery/input.ts';

type Tags = Readonly<Record<string, string>>;

/** The rest of the key is the cluster name. */
const ownedBy = 'kubernetes.io/cluster/';
const clusterTag = 'KubernetesCluster';

/**
 * Tags whose value is the cluster name: those of the in-tree provisioner, EKS instances, Auto Mode volumes and the CSI
 * driver.
 */
const namesOfCluster = [clusterTag, 'eks:cluster-name', autoModeClusterTag, driverClusterTag];

/** The cluster names in the tags, sorted. */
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
 * This cluster's name in tags, if the snapshots of its own volumes all agree on one. `others` are the other clusters
 * of the inventory, whose names Velero leaves on restored volumes.
 */
export function inferClusterName(
  ofSnapshots: readonly { readonly clusters: readonly string[] }[],
  others: readonly string[],
): readonly string[] {
  const names = new Set(ofSnapshots.flatMap(({ clusters }) => clusters).filter((name) => !others.includes(name)));
  return names.size === 1 ? [...names] : [];
}

/**
 * The tags that assign a volume to a cluster. With another cluster's tag, a cluster-scoped driver policy (as in kOps)
 * forbids attaching it, and a recovery of that cluster could adopt it.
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

/** Removes the tags that name a cluster. */
export function withoutCluster(tags: Tags): Tags {
  return Object.fromEntries(Object.entries(tags).filter(([key]) => !namesCluster(key)));
}

function namesCluster(key: string): boolean {
  return key.startsWith(ownedBy) || namesOfCluster.includes(key);
}

/** The cluster's EKS name, and its inventory name unless another cluster has that name in AWS. */
export function listOwnNames(
  cluster: string,
  { awsClusterName, otherClusters = [] }: Pick<RunSettings, 'awsClusterName' | 'otherClusters'>,
): readonly string[] {
  return [...new Set([awsClusterName ?? cluster, cluster])].filter((name) => !otherClusters.includes(name));
}

/** The provisioner tags volumes and snapshots with their PVC. */
export const claimTags = {
  namespace: 'kubernetes.io/created-for/pvc/namespace',
  name: 'kubernetes.io/created-for/pvc/name',
} as const;
