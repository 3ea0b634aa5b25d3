/**
 * Changes etcd's membership. Each operation reads the member list first, so it is safe to retry. A voter is removed
 * only if the remaining members keep the quorum.
 */

import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { plural } from '../../../../lib/text.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import type {
  AddedLearner,
  AddLearnerInput,
  EtcdClusterFacts,
  PromoteInput,
  RemoveMemberInput,
} from '../host/contract.ts';
import { etcdctl, type Host, pollHost } from '../host/host.ts';
import { etcdClusterFacts } from './etcd-members.ts';
import { changeEtcd, changeLimitSeconds, readFactsFromLeader } from './leader-operations.ts';

/** etcdctl takes ids in hexadecimal. */
function hexId(decimal: string): string {
  return BigInt(decimal).toString(16);
}

export async function removeMember(
  host: Host,
  { endpoints, memberId, onlyLearner }: RemoveMemberInput,
  pace: ActivityRuntime,
): Promise<string> {
  const facts = await readFactsFromLeader(host, endpoints, pace);
  const member = facts.members.find(({ id }) => id === memberId);
  if (member === undefined) return `member ${memberId} is not in the member list`;
  if (onlyLearner && !member.learner) return `member ${memberId} is a voter and was not removed`;
  if (!member.learner) {
    const against = findQuorumRisk(facts, memberId);
    if (against !== null) throw new RekindleError('quorum-at-risk', against);
  }
  await changeEtcd(host, endpoints, ['member', 'remove', '--', hexId(memberId)], pace);
  const voters = facts.members.filter(({ id, learner }) => id !== memberId && !learner).length;
  return `removed member ${memberId}; ${plural(voters, 'voter')} left`;
}

export async function addLearner(
  host: Host,
  { endpoints, name, peerUrl }: AddLearnerInput,
  pace: ActivityRuntime,
): Promise<AddedLearner> {
  const before = await readFactsFromLeader(host, endpoints, pace);
  const found = before.members.find((member) => member.peerUrl === peerUrl);
  if (found === undefined) {
    await changeEtcd(host, endpoints, ['member', 'add', '--learner', `--peer-urls=${peerUrl}`, '--', name], pace);
  }
  const { members } = found === undefined ? await readFactsFromLeader(host, endpoints, pace) : before;
  const added = members.find((member) => member.peerUrl === peerUrl);
  if (added === undefined) throw new RekindleError('etcd-not-healthy', `${peerUrl} is not in the member list yet`);
  return {
    memberId: added.id,
    learner: added.learner,
    // A member that never started has no name in the list.
    initialCluster: members.map((member) => ({
      name: member.id === added.id ? name : member.name,
      peerUrl: member.peerUrl,
    })),
  };
}

export async function promoteLearner(
  host: Host,
  { endpoints, memberId, limitSeconds }: PromoteInput,
  pace: ActivityRuntime,
): Promise<string> {
  return pollHost(pace, limitSeconds, 'etcd-learner', async () => {
    const facts = await etcdClusterFacts(host, endpoints, pace.signal());
    const member = facts.members.find(({ id }) => id === memberId);
    if (member === undefined) return { missing: `member ${memberId} is not in the member list` };
    const voters = facts.members.filter(({ learner }) => !learner).length;
    if (!member.learner) return { done: `member ${memberId} is a voter, one of ${voters}` };
    const missing = findLearnerLag(facts, memberId);
    if (missing !== null) return { missing };
    const { exitCode } = await etcdctl(
      host,
      endpoints,
      ['member', 'promote', '--', hexId(memberId)],
      changeLimitSeconds,
      pace.signal(),
    );
    return {
      missing:
        exitCode === 0
          ? 'waiting for the member list to show the promotion'
          : 'etcd has not accepted the promotion yet',
    };
  });
}

/** The number of healthy voters that etcd needs to accept writes. */
function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** Why removing the member would lose the quorum, or null. Members that do not report as healthy count as down. */
export function findQuorumRisk(facts: EtcdClusterFacts, memberId: string): string | null {
  const rest = facts.members.filter(({ id, learner }) => id !== memberId && !learner);
  const good = rest.filter(({ id }) => isHealthy(facts, id));
  const needed = quorumOf(rest.length);
  if (rest.length > 0 && good.length >= needed) return null;
  return `without ${memberId} the cluster would have ${plural(rest.length, 'voter')}, ${good.length} of them healthy; the quorum is ${needed}`;
}

function isHealthy({ statuses }: EtcdClusterFacts, memberId: string): boolean {
  const status = statuses.find((candidate) => candidate.memberId === memberId);
  if (status === undefined || status.leaderId === '0' || status.learner) return false;
  // Every member reports every alarm, and an alarm does not keep a member from voting.
  return status.errors.every((error) => error.includes('alarm:'));
}

/**
 * Why the learner cannot be promoted yet, or null if it has caught up with the leader. A learner does not serve hash
 * queries, so hashes are compared after the promotion.
 */
export function findLearnerLag({ statuses }: EtcdClusterFacts, memberId: string): string | null {
  const learner = statuses.find((status) => status.memberId === memberId);
  if (learner === undefined) return 'the learner is not responding yet';
  const leader = statuses.find((status) => status.memberId === status.leaderId);
  if (leader === undefined) return 'no member reports being the leader';
  if (learner.clusterId !== leader.clusterId) return 'the learner belongs to a different cluster';
  const behind = leader.raftAppliedIndex - learner.raftAppliedIndex;
  return behind > entriesBehind ? `the learner is ${behind} entries behind the leader` : null;
}

/** Allowed lag, because the leader keeps writing during the check. */
const entriesBehind = 100;
