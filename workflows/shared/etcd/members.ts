/**
 * Logic that etcd-backup and etcd-restore share. It reads the control-plane hosts through their agents and evaluates
 * members, alarms, certificates and disks.
 */

import type { EtcdClusterFacts, MemberStatus } from '../../../activities/etcd/agent/host/contract.ts';
import { plural } from '../../../lib/text.ts';
import { corruptMembers } from './alarms.ts';

export interface BrokenMember {
  readonly name: string;
  /** Null if it is not in the member list. */
  readonly memberId: string | null;
  /** It responds, but has no leader or no comparable hash yet. A slow disk may be the only cause. */
  readonly late: boolean;
  /** Its hash differs from that of a quorum of voters. */
  readonly differs: boolean;
}

/** The state of etcd, derived from the members' statuses. */
export type EtcdVerdict =
  | { readonly kind: 'healthy' }
  /** The others hold the quorum and agree. */
  | {
      readonly kind: 'minority-broken';
      readonly clusterId: string;
      readonly broken: readonly BrokenMember[];
      readonly detail: string;
    }
  /** Members follow the leaders of two different clusters. An operator must decide which one to keep. */
  | { readonly kind: 'two-clusters'; readonly detail: string }
  | {
      readonly kind: 'lost';
      readonly detail: string;
      /** A quorum of members responds, with no sign of diverged data, but has no leader. */
      readonly leaderless: boolean;
    };

interface MemberProblem {
  readonly text: string;
  readonly late: boolean;
  readonly differs?: boolean;
}

export interface ExpectedMember {
  readonly name: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
  /** The member counts as broken even if it responds. */
  readonly lostDataDirectory?: boolean;
}

/**
 * A member is healthy if it responds, is a voter of the cluster that has a leader, reports no error and no CORRUPT
 * alarm, and has the majority hash. The quorum comes from etcd's member list, not from the inventory. `hosts` includes
 * unreachable hosts.
 */
export function evaluateEtcd(
  facts: EtcdClusterFacts | null,
  expected: readonly ExpectedMember[],
  hosts: number = expected.length,
): EtcdVerdict {
  const statuses = facts?.statuses ?? [];
  const led = statuses.filter(({ leaderId }) => leaderId !== '0');
  const clusterIds = [...new Set(led.map(({ clusterId }) => clusterId))];
  if (clusterIds.length > 1) {
    const each = clusterIds.map(
      (id) =>
        `${led
          .filter(({ clusterId }) => clusterId === id)
          .map(describeMember)
          .join(' and ')}`,
    );
    return { kind: 'two-clusters', detail: each.join('; ') };
  }
  const [clusterId = null] = clusterIds;
  const members = facts?.members ?? [];
  const listed = members.filter(({ learner }) => !learner).length;
  const quorum = quorumOf(listed > 0 ? listed : hosts);
  const complaints = findMemberProblems(facts, expected, clusterId, quorum);
  if (complaints.size === 0 && expected.length === hosts) return { kind: 'healthy' };
  const unasked = hosts > expected.length ? [`no response from ${plural(hosts - expected.length, 'host')}`] : [];
  const detail = [...[...complaints].map(([name, { text }]) => `${name} ${text}`), ...unasked].join('; ');
  const good = expected.length - complaints.size;
  if (clusterId === null || good < quorum) {
    const late = [...complaints.values()].filter((complaint) => complaint.late).length;
    return { kind: 'lost', detail, leaderless: good + late >= quorum && sameData(facts) };
  }
  const broken = expected.flatMap(({ name, peerUrl }) => {
    const complaint = complaints.get(name);
    const memberId = members.find((found) => found.peerUrl === peerUrl)?.id ?? null;
    return complaint === undefined
      ? []
      : [{ name, memberId, late: complaint.late, differs: complaint.differs ?? false }];
  });
  return { kind: 'minority-broken', clusterId, broken, detail };
}

export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

function sameData(facts: EtcdClusterFacts | null): boolean {
  const clusterIds = new Set(facts?.statuses.map(({ clusterId }) => clusterId));
  const describeMember = facts?.hashes ?? [];
  const differ = describeMember.some((one) =>
    describeMember.some(({ hash, compactRevision }) => compactRevision === one.compactRevision && hash !== one.hash),
  );
  return clusterIds.size === 1 && !differ;
}

/**
 * Whether all members have compacted to the same revision. Otherwise their hashes differ even if their data is equal.
 */
export function areHashesComparable(facts: EtcdClusterFacts | null): boolean {
  return new Set(facts?.hashes.map(({ compactRevision }) => compactRevision)).size <= 1;
}

function describeMember({ endpoint, clusterId }: MemberStatus): string {
  return `${endpoint} (cluster ${clusterId})`;
}

/**
 * The problem of each member, by name. A quorum of equal hashes decides which member has diverged, because the leader
 * of etcd 3.4 and 3.5 can raise CORRUPT for the wrong member or for none (etcd#14849).
 */
function findMemberProblems(
  facts: EtcdClusterFacts | null,
  expected: readonly ExpectedMember[],
  clusterId: string | null,
  quorum: number,
): Map<string, MemberProblem> {
  const statuses = facts?.statuses ?? [];
  const describeMember = facts?.hashes ?? [];
  const hashes = new Map(describeMember.map((one) => [one.endpoint, one]));
  const compacted = mostCommon(describeMember.map(({ compactRevision }) => compactRevision));
  const common = mostCommon(describeMember.filter((one) => one.compactRevision === compacted).map(({ hash }) => hash));
  const alike = describeMember.filter(({ hash, compactRevision }) => hash === common && compactRevision === compacted);
  const isDecided = alike.length >= quorum;
  const hasDifferent = describeMember.some(
    ({ hash, compactRevision }) => compactRevision === compacted && hash !== common,
  );
  const leader = mostCommon(statuses.map(({ leaderId }) => leaderId).filter((id) => id !== '0'));
  const corrupt = corruptMembers(facts);
  // An empty member list means that the query failed.
  const isListRead = (facts?.members.length ?? 0) > 0;
  const late = (text: string): MemberProblem => ({ text, late: true });
  const broken = (text: string): MemberProblem => ({ text, late: false });
  const complaintOf = ({ peerUrl, clientUrl, lostDataDirectory }: ExpectedMember): MemberProblem | null => {
    const listed = facts?.members.find((member) => member.peerUrl === peerUrl);
    const status = statuses.find(({ endpoint }) => endpoint === clientUrl);
    if (clusterId !== null && isListRead && listed === undefined) return broken('is not in the member list');
    if (status === undefined) return broken('does not respond');
    if (lostDataDirectory) return broken('runs on a data directory that was deleted or moved');
    const own = hashes.get(clientUrl);
    const differs = own !== undefined && own.compactRevision === compacted && own.hash !== common;
    const isCleared = isDecided && hasDifferent && own?.hash === common;
    if (corrupt.has(status.memberId) && !isCleared) {
      return { ...broken('has a CORRUPT alarm'), differs: differs && isDecided };
    }
    if (clusterId !== null && status.clusterId !== clusterId) return broken('has the data of another cluster');
    if (leader === null || status.leaderId !== leader) return late('has no leader');
    if (listed?.learner) return broken('is a learner');
    // Every member reports every alarm. It counts only against the member that it names.
    const error = status.errors.find((text) => !text.includes('alarm:'));
    if (error !== undefined) return broken(error);
    if (common === null || own?.hash === common) return null;
    if (own === undefined) return late('did not report its hash in time');
    if (own.compactRevision !== compacted)
      return late(`is compacted to revision ${own.compactRevision}, not ${compacted}`);
    return { ...broken('has data that differs from the majority'), differs: isDecided };
  };
  const complaints = new Map<string, MemberProblem>();
  for (const member of expected) {
    const complaint = complaintOf(member);
    if (complaint !== null) complaints.set(member.name, complaint);
  }
  return complaints;
}

function mostCommon<T extends string | number>(values: readonly T[]): T | null {
  const counts = new Map<T, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].sort((left, right) => right[1] - left[1])[0]?.[0] ?? null;
}
