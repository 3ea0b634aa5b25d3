/** The account of every cluster, unless `dr` was moved to the second one. */
export const accountId = '123456789012';
export const secondAccountId = '210987654321';
/** The account that foreign snapshots are seeded for. */
export const otherAccountId = '999988887777';
/** The region of every cluster, unless `dr` was moved to the standby region. */
export const homeRegion = 'us-east-1';
export const standbyRegion = 'us-west-2';

/** The key `aws/ebs` of an account. The front answers DescribeKey for it, and moto for every other key. */
export function awsManagedEbsKey(account: string, region = homeRegion): string {
  return `arn:aws:kms:${region}:${account}:key/00000000-0000-4000-8000-000000000eb5`;
}

/** Those of Rekindle; each cluster's Velero has one of its own. */
export const buckets = {
  artefacts: { name: 'rekindle-artefacts', objectLock: true },
  etcd: { name: 'rekindle-etcd', objectLock: true },
} as const;
