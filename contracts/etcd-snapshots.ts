/** The key prefix of a cluster's etcd objects. Clusters may share a bucket. */
import { plural } from '../lib/text.ts';
export function etcdFolder(cluster: string): string {
  return `etcd/${cluster}/`;
}

/** The prefix that is searched for `latest`. */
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

/** A backup that is listed in a bucket and cannot be used. */
export interface UnreadableBackup {
  readonly key: string;
  /** Names the object and the cause. */
  readonly message: string;
  /** Whether a newer release wrote it. Otherwise it is damaged. */
  readonly isNewer: boolean;
}

/** The newest backup that a newer release wrote after the backup `key`. Backup keys sort by time, and `unreadable` is newest first. */
export function findNewerFormatAfter(
  key: string | null | undefined,
  unreadable: readonly UnreadableBackup[] = [],
): UnreadableBackup | undefined {
  return unreadable.find((one) => one.isNewer && one.key > (key ?? ''));
}

/** Plan warnings for the five newest unreadable backups. */
export function warnOfUnreadable(unreadable: readonly UnreadableBackup[] = []): string[] {
  const warnings = unreadable.slice(0, 5).map(({ message }) => `Backup skipped: ${message}.`);
  return unreadable.length > 5
    ? [...warnings, `${plural(unreadable.length - 5, 'more backup')} cannot be read.`]
    : warnings;
}

/** The result of a retention step. `unsupported` has one message for each expired backup in a newer format. */
export function describeRetention(removed: number, kept: number, unsupported: readonly string[]): string {
  const counts = `${removed} removed, ${kept} kept`;
  if (unsupported.length === 0) return counts;
  return `${counts}; ${unsupported.length} expired but in a newer format, such as ${unsupported[0]}`;
}
