/** The account that every caller acts for. */
export const accountId = '123456789012';
/** The account that foreign snapshots are seeded for. */
export const otherAccountId = '999988887777';
/** The region whose calls get AWS's semantics; calls for another region go to moto as they are, except DescribeSnapshots. */
export const homeRegion = 'us-east-1';

/** Those of Rekindle; each cluster's Velero has one of its own. */
export const buckets = {
  artefacts: { name: 'rekindle-artefacts', objectLock: true },
  etcd: { name: 'rekindle-etcd', objectLock: true },
} as const;
