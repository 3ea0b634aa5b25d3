/** Where everything of a cluster's etcd lies in its bucket; another cluster may share the bucket. */
export function etcdFolder(cluster: string): string {
  return `etcd/${cluster}/`;
}

/** Where `latest` is looked for. */
export function snapshotPrefix(cluster: string): string {
  return `${etcdFolder(cluster)}snapshots/`;
}

/**
 * A restore sets etcd's revision to at least the Unix time multiplied by this rate. The rate is above what etcd can write, so the clock
 * stays ahead of every revision that a client has seen. The product has 15 digits until the year 2286, and so is exact in JSON.
 */
export const revisionsPerSecond = 100_000;

/** Added to the highest known revision. Covers writes that reached the WAL but not the db file, and members that could not be read. */
export const revisionMargin = 1_000_000;

/** A revision at or above this value in a db file or a snapshot record is treated as damage. Leaves room below 2^53. */
export const maxPlausibleRevision = 2 ** 52;
