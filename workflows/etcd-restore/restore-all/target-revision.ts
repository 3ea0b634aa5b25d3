/** The revision at which a restored etcd starts. Pure. */
import type { HostFacts } from '../../../activities/hosts/contract.ts';
import { maxPlausibleRevision, revisionMargin, revisionsPerSecond } from '../../../contracts/etcd-snapshots.ts';
import type { RestoreRevisions } from '../work.ts';

/**
 * A client that has seen a higher revision than etcd's current one keeps its watch open and receives no events, so the target must exceed
 * every revision that was ever served. The clock guarantees that when no data can be read. The known revisions guarantee it when the
 * cluster is ahead of the clock, after a manual bump or a clock error. The margin is small on purpose: a large one would put the
 * cluster ahead of the clock, and a later restore without readable data would then lower the revision.
 */
export function chooseRevisions(known: readonly number[], nowMs: number): RestoreRevisions {
  const highestKnown = Math.max(0, ...known.filter((revision) => revision < maxPlausibleRevision));
  const clock = Math.floor((nowMs * revisionsPerSecond) / 1000);
  return { highestKnown, target: Math.max(highestKnown + revisionMargin, clock) };
}

/** The revisions that running members report, and those in the db files of the hosts. */
export function revisionsOnHosts(hosts: readonly HostFacts[]): number[] {
  return hosts.flatMap(({ etcd }) => [etcd.status?.revision ?? 0, etcd.storedRevision ?? 0]);
}
