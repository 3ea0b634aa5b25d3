/** The off-site destinations of backup policies, as far as the inventory alone defines them. */
import { ownValue } from '../lib/objects.ts';
import { getAwsAccess } from './aws-access.ts';
import type { Inventory } from './schema.ts';

type Clusters = Pick<Inventory, 'clusters'>;

export interface CopyDestination {
  /** `us-west-2`, `us-west-2/210987654321` or `us-west-2/210987654321/bucket`. Policies may share a destination. */
  readonly id: string;
  /** The source cluster. */
  readonly cluster: string;
  readonly policy: string;
  readonly region: string;
  /** Null: the credentials of the process. */
  readonly role: { readonly roleArn: string; readonly externalId?: string } | null;
  /** Null without a role. */
  readonly accountId: string | null;
  /** Null: the bucket that `getDefaultCopyBucket` names. */
  readonly bucket: string | null;
  /** The prefix of a BackupStorageLocation that reads the copies. */
  readonly prefix: string;
  readonly ttlHours: number;
  readonly lockDays: number | null;
  readonly kmsKeyId: string | null;
  readonly shareKmsKeyId: string | null;
  readonly completionMinutes?: number | undefined;
}

/** One entry per policy and destination. */
export function listCopyDestinations({ clusters }: Clusters, cluster: string): CopyDestination[] {
  const source = ownValue(clusters, cluster);
  if (source === undefined) return [];
  return Object.entries(source.policies?.backups ?? {}).flatMap(([policy, { copies = [], ttlHours }]) =>
    copies.map((copy): CopyDestination => {
      const { region, roleArn, bucket = null, lockDays = null, kmsKeyId = null, shareKmsKeyId = null } = copy;
      const externalId = copy.externalId ?? Object.values(clusters).find((one) => one.roleArn === roleArn)?.externalId;
      const role =
        roleArn === undefined
          ? getAwsAccess(source).role
          : { roleArn, ...(externalId !== undefined && { externalId }) };
      const accountId = role?.roleArn.split(':')[4] ?? null;
      return {
        id: [region, accountId, bucket].filter((part) => part !== null).join('/'),
        ...{ cluster, policy, region, role, accountId, bucket, lockDays, kmsKeyId, shareKmsKeyId },
        completionMinutes: copy.completionMinutes,
        prefix: `velero/${cluster}`,
        ttlHours: copy.ttlHours ?? ttlHours,
      };
    }),
  );
}

export function getDefaultCopyBucket(accountId: string, region: string): string {
  return `rekindle-copies-${accountId}-${region}`;
}

/** Outside Velero's prefix, because Velero rejects a location with unknown folders. */
export function getManifestFolder(cluster: string): string {
  return `manifests/${cluster}/`;
}

function listAllDestinations(inventory: Clusters): CopyDestination[] {
  return Object.keys(inventory.clusters).flatMap((cluster) => listCopyDestinations(inventory, cluster));
}

/** The destination buckets whose account the inventory names. */
export function listCopyBuckets(inventory: Clusters): { bucket: string; region: string; accountId: string }[] {
  return listAllDestinations(inventory).flatMap(({ bucket, region, accountId }) =>
    accountId === null ? [] : { bucket: bucket ?? getDefaultCopyBucket(accountId, region), region, accountId },
  );
}

/** The destination that an S3 key belongs to. */
export function findBucketDestination(inventory: Clusters, bucket: string, key: string): CopyDestination | undefined {
  const [, namedAccount = ''] = /^rekindle-copies-(\d{12})-/.exec(bucket) ?? [];
  const matching = listAllDestinations(inventory).filter(
    (one) =>
      (one.bucket ?? getDefaultCopyBucket(one.accountId ?? namedAccount, one.region)) === bucket &&
      (key.startsWith(`${one.prefix}/`) || key.startsWith(getManifestFolder(one.cluster))),
  );
  return matching.find(({ accountId }) => accountId !== null) ?? matching[0];
}
