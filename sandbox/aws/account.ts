/** The account of every cluster, unless `dr` was moved to the second one. */
export const accountId = '123456789012';
export const secondAccountId = '210987654321';
/** The account that foreign snapshots are seeded for. */
export const otherAccountId = '999988887777';
/** The region whose calls get AWS's semantics; calls for another region go to moto as they are, except DescribeSnapshots. */
export const homeRegion = 'us-east-1';

/** The key `aws/ebs` of an account. The front answers DescribeKey for it, and moto for every other key. */
export function awsManagedEbsKey(account: string): string {
  return `arn:aws:kms:${homeRegion}:${account}:key/00000000-0000-4000-8000-000000000eb5`;
}

/** Those of Rekindle; each cluster's Velero has one of its own. */
export const buckets = {
  artefacts: { name: 'rekindle-artefacts', objectLock: true },
  etcd: { name: 'rekindle-etcd', objectLock: true },
} as const;
