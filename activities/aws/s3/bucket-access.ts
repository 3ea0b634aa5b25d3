/** The region and role for an S3 call, from the inventory. */
import { bucketOwners, getAwsAccess } from '../../../config/aws-access.ts';
import { findBucketDestination, listCopyBuckets } from '../../../config/copy-destinations.ts';
import type { Cluster, Inventory } from '../../../config/schema.ts';
import { parseWorkflowId } from '../../../contracts/recovery/stored-report.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { clusterRoles, findCommonRole, getAwsCluster } from '../core/cluster-scope.ts';
import type { AwsRole } from '../core/port.ts';
import { folderOf } from './keys.ts';

const uses = ['artefacts', 'etcd', 'velero'] as const;

/** Regions by bucket, as far as the inventory names them. */
function bucketRegions({ clusters }: Pick<Inventory, 'clusters'>): ReadonlyMap<string, string> {
  return new Map(
    Object.values(clusters).flatMap(({ buckets }) =>
      uses.flatMap((use): [string, string][] => {
        const [bucket, region] = [buckets[use], buckets[`${use}Region`]];
        return bucket === undefined || region === undefined ? [] : [[bucket, region]];
      }),
    ),
  );
}

/** For a client that uses the credentials of the process. Add `getRole` for the roles of the clusters. */
export function getS3Options(inventory: Pick<Inventory, 'aws' | 'clusters'>) {
  const copies = listCopyBuckets(inventory);
  return {
    forcePathStyle: inventory.aws.s3ForcePathStyle,
    owners: new Map([
      ...copies.map(({ bucket, accountId }) => [bucket, accountId] as const),
      ...bucketOwners(inventory),
    ]),
    regions: new Map([...copies.map(({ bucket, region }) => [bucket, region] as const), ...bucketRegions(inventory)]),
  };
}

/** `key` may be a prefix, or empty for a call on the bucket itself. */
export type BucketRoleResolver = (bucket: string, key: string) => AwsRole | null;

/**
 * The role of the cluster whose bucket it is. Among clusters that share a bucket, the key decides, then the current cluster.
 * A bucket that the inventory does not name is read with the role of the current cluster.
 */
export function bucketRoles(inventory: Pick<Inventory, 'clusters'>): BucketRoleResolver {
  const getCurrentRole = clusterRoles(inventory);
  return (bucket, key) => {
    const destination = findBucketDestination(inventory, bucket, key);
    if (destination !== undefined) return destination.role;
    const users = Object.entries(inventory.clusters).filter(([, { buckets }]) =>
      uses.some((use) => buckets[use] === bucket),
    );
    if (users.length === 0) return getCurrentRole();
    const owners = users.filter(([name, cluster]) => ownsKey(name, cluster, bucket, key));
    const candidates = owners.length > 0 ? owners : users;
    const common = findCommonRole(candidates.map(([, cluster]) => cluster));
    if (common !== undefined) return common;
    const current = candidates.find(([name]) => name === getAwsCluster());
    if (current !== undefined) return getAwsAccess(current[1]).role;
    const names = candidates.map(([name]) => name).join(', ');
    throw new RekindleError(
      'aws-role-unknown',
      `Cannot choose an IAM role for s3://${bucket}/${key}: ${names} share the bucket and have different roles`,
      { advice: 'Give each of these clusters its own `buckets.veleroPrefix` or its own bucket.' },
    );
  };
}

function ownsKey(name: string, { buckets }: Cluster, bucket: string, key: string): boolean {
  const store = { prefix: buckets.veleroPrefix ?? '' };
  const isOfVelero = key.startsWith(folderOf(store, 'backups')) || key.startsWith(folderOf(store, 'restores'));
  return (buckets.velero === bucket && isOfVelero) || findClusterInKey(key) === name;
}

/** `<folder>/<cluster>/...`, or `reports/<scenario>/<cluster>/...`. */
function findClusterInKey(key: string): string | undefined {
  const [folder = '', second, third] = key.split('/');
  if (folder === 'reports') return parseWorkflowId(`${second}/${third}`)?.cluster ?? third;
  return ['definitions', 'config', 'baselines', 'checkpoints', 'etcd'].includes(folder) ? second : undefined;
}
