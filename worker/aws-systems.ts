import { findCluster } from '../activities/admission/admission.ts';
import { awsAutoScalingRegions } from '../activities/aws/autoscaling/client.ts';
import { clusterRoles } from '../activities/aws/core/cluster-scope.ts';
import { awsEc2Regions } from '../activities/aws/ec2/client.ts';
import { connectEks } from '../activities/aws/eks/client.ts';
import { awsQuotaRegions } from '../activities/aws/quotas/client.ts';
import { awsRecycleBins } from '../activities/aws/recycle-bin/client.ts';
import { connectReferencedResources } from '../activities/aws/references/client.ts';
import { bucketRoles, getS3Options } from '../activities/aws/s3/bucket-access.ts';
import { awsS3Regions } from '../activities/aws/s3/client.ts';
import { awsSnapshotPermissions } from '../activities/aws/snapshot-sharing/client.ts';
import type { ClusterAddress } from '../activities/kubernetes/client/client.ts';
import type { Standby } from '../activities/restore/cross-cluster/check-standby.ts';
import type { AwsPlace } from '../activities/restore/cross-cluster/references.ts';
import type { BackupStore } from '../activities/velero/api/contract.ts';
import { findNativeLogin, getAwsAccess } from '../config/aws-access.ts';
import { getAccount } from '../config/offsite-access.ts';
import type { Cluster, Inventory } from '../config/schema.ts';
import { ownValue } from '../lib/objects.ts';

/** The AWS clients for all clusters of the inventory. Call them within `withAwsCluster(name, ...)` to get those of one cluster. */
export function connectAws(inventory: Inventory) {
  const getRole = clusterRoles(inventory);
  return {
    ec2: awsEc2Regions(getRole),
    machines: awsAutoScalingRegions(getRole),
    quotas: awsQuotaRegions(getRole),
    recycleBins: awsRecycleBins(getRole),
    snapshotPermissions: awsSnapshotPermissions(getRole),
    s3: awsS3Regions({ ...getS3Options(inventory), getRole: bucketRoles(inventory) }),
  };
}

/** Finds a cluster's Velero bucket or, given `bucket`, that bucket in any cluster. Null if the inventory has none. */
export function backupStoresOf({ clusters }: Pick<Inventory, 'clusters'>) {
  return (cluster: string, bucket?: string): BackupStore | null => {
    const own = ownValue(clusters, cluster);
    const all = bucket === undefined ? [] : Object.values(clusters);
    const holder = [own, ...all].find(
      (one) => one?.buckets.velero !== undefined && (bucket ?? one.buckets.velero) === one.buckets.velero,
    );
    if (holder?.buckets.velero === undefined) return null;
    const { velero, veleroPrefix, veleroRegion: region = holder.region } = holder.buckets;
    return { region, bucket: velero, ...(veleroPrefix !== undefined && { prefix: veleroPrefix }) };
  };
}

export function clusterAddresses({ clusters }: Inventory): Record<string, ClusterAddress> {
  return Object.fromEntries(Object.entries(clusters).map(([name, cluster]) => [name, getAddress(name, cluster)]));
}

function getAddress(name: string, cluster: Cluster): ClusterAddress {
  const eksName = findNativeLogin(cluster);
  if (eksName !== null) return { eks: { name: eksName, access: getAwsAccess(cluster) } };
  return { context: cluster.context ?? name, kubeconfig: cluster.kubeconfig ?? null };
}

/** The mapping from one cluster to another, and clients with the target's role. */
export function openStandby(inventory: Inventory, from: string, to: string): Standby {
  const locate = (name: string): AwsPlace => {
    const cluster = findCluster(inventory, name);
    return { cluster: name, region: cluster.region, accountId: getAccount(cluster) };
  };
  const target = findCluster(inventory, to);
  const access = getAwsAccess(target);
  const { references = {}, storageClasses = {} } = ownValue(target.standbyFor ?? {}, from) ?? {};
  return {
    ...{ source: locate(from), target: locate(to), mapping: new Map(Object.entries(references)), storageClasses },
    resources: connectReferencedResources(access),
    eks: target.kind === 'eks' && target.eks !== undefined ? connectEks(access, target.eks.name) : null,
  };
}
