import type { RestoreFacts } from './facts.ts';

/**
 * Detects an etcd that started again on an empty data directory. It looks healthy, and other members would be rebuilt from it, but the
 * cluster's objects are gone. Returns the evidence, or null. Pure.
 *
 * All of this must hold: the members are behind the newest snapshot; they were not restored from an older one, since every revision of a
 * cluster that began empty has a raft entry of its own; and the hosts have the snapshot's service account key, so this is not a new
 * cluster with the same name.
 */
export function findEmptiedEtcd({ etcd, snapshots, hosts }: RestoreFacts): string | null {
  const [newest] = snapshots?.records ?? [];
  const statuses = etcd?.statuses ?? [];
  if (newest === undefined || newest.serviceAccountKey === null) return null;
  if (!statuses.some(({ leaderId }) => leaderId !== '0')) return null;
  // `storedRevision` marks a current agent, so that a run of an earlier release replays with the decision that it made.
  const isSameCluster = hosts.every(
    ({ facts }) =>
      facts === null ||
      (facts.etcd.storedRevision !== undefined && facts.serviceAccountKey === newest.serviceAccountKey),
  );
  const beganEmpty = statuses.every(({ revision, raftIndex }) => revision < newest.revision && revision <= raftIndex);
  if (!isSameCluster || !beganEmpty) return null;
  const revision = Math.max(...statuses.map((status) => status.revision));
  return `etcd started again on an empty data directory: it is at revision ${revision}, and the snapshot of ${newest.takenAt} at ${newest.revision}`;
}
