/** Checks etcd's health and clears obsolete alarms. An alarm blocks all writes, and etcd never clears one automatically. */

import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { plural } from '../../../../lib/text.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import type { DisarmInput, EtcdAlarm, EtcdClusterFacts, HealthyEtcd, HealthyEtcdInput } from '../host/contract.ts';
import type { Host } from '../host/host.ts';
import { pollHost } from '../host/host.ts';
import { completesHandshake } from '../host/tls-probes.ts';
import { etcdClusterFacts } from './etcd-members.ts';
import { changeEtcd, readFactsFromLeader } from './leader-operations.ts';

/** Timeout per query while polling. The hash query has a longer one, because it reads all data. */
const queryTimeoutSeconds = 3;

/** The most important problem of the cluster, or null if it is healthy. */
export function findEtcdProblem(
  facts: EtcdClusterFacts,
  expected: readonly string[],
  minimumRevision: number,
): string | null {
  const { members, statuses, silent, alarms, hashes, unanswered = [] } = facts;
  if (silent.length > 0) return `no response from ${silent.join(', ')}`;
  if (unanswered.length > 0) return `etcd did not report its ${unanswered.join(' and ')}`;
  const names = members.map(({ name }) => name).sort();
  if (names.join() !== [...expected].sort().join()) return `the members are ${names.join(', ') || 'not known'}`;
  const learner = members.find((member) => member.learner);
  if (learner !== undefined) return `${learner.name} is a learner`;
  const distinct = <T>(values: readonly T[]) => new Set(values).size;
  if (distinct(statuses.map(({ clusterId }) => clusterId)) !== 1) return 'the members belong to different clusters';
  if (distinct(statuses.map(({ leaderId }) => leaderId)) !== 1) return 'the members report different leaders';
  if (statuses.some(({ leaderId }) => leaderId === '0')) return 'there is no leader';
  const [alarm] = alarms;
  if (alarm !== undefined) return `alarm ${alarm.alarm} of member ${alarm.memberId}`;
  const complaint = statuses.flatMap(({ errors }) => errors)[0];
  if (complaint !== undefined) return complaint;
  const behind = statuses.find(({ revision }) => revision < minimumRevision);
  if (behind !== undefined)
    return `${behind.endpoint} is at revision ${behind.revision}, expected at least ${minimumRevision}`;
  if (hashes.length !== expected.length) return 'not every member reported its hash';
  if (distinct(hashes.map(({ hash, compactRevision }) => `${hash}/${compactRevision}`)) !== 1) {
    return `the hashes at revision ${facts.hashRevision} differ`;
  }
  return null;
}

/**
 * Waits until all members agree and have reached `minimumRevision`. Alarms that an earlier attempt cleared are not
 * reported again.
 */
export async function waitEtcdHealthy(
  host: Host,
  { endpoints, members, minimumRevision, limitSeconds: limit, clearLeftAlarms = false }: HealthyEtcdInput,
  pace: ActivityRuntime,
): Promise<HealthyEtcd> {
  const clearedAlarms: EtcdAlarm[] = [];
  const look = async () => {
    const served = await Promise.all(
      endpoints.map((endpoint) => completesHandshake(endpoint, queryTimeoutSeconds * 1000)),
    );
    const waiting = endpoints.filter((_endpoint, index) => !served[index]);
    if (waiting.length > 0) return { missing: `${waiting.join(', ')}: not serving yet` };
    const facts = await etcdClusterFacts(host, endpoints, pace.signal(), queryTimeoutSeconds);
    const left = clearLeftAlarms ? findRestoredAlarms(facts, members) : [];
    if (left.length > 0) {
      await clearAlarms(host, endpoints, pace);
      clearedAlarms.push(...left);
      return {
        missing: `cleared alarms that were restored from the snapshot: ${left.map(({ alarm }) => alarm).join(', ')}`,
      };
    }
    const complaint = findEtcdProblem(facts, members, minimumRevision);
    return complaint === null ? { done: { ...facts, clearedAlarms } } : { missing: complaint };
  };
  return pollHost(pace, limit, 'etcd-health', look);
}

/** etcdctl can only clear all alarms, so this requires that each is a CORRUPT alarm of one of the given members. */
export async function disarmCorrupt(
  host: Host,
  { endpoints, memberIds }: DisarmInput,
  pace: ActivityRuntime,
): Promise<string> {
  const { alarms } = await readFactsFromLeader(host, endpoints, pace, 'alarms');
  if (alarms.length === 0) return 'no alarm';
  const other = alarms.find(({ alarm, memberId }) => alarm !== 'CORRUPT' || !memberIds.includes(memberId));
  if (other !== undefined) {
    throw new RekindleError(
      'other-etcd-alarm',
      `the ${other.alarm} alarm of member ${other.memberId} is unrelated to the replaced members`,
    );
  }
  await clearAlarms(host, endpoints, pace);
  return `cleared ${plural(alarms.length, 'CORRUPT alarm')}`;
}

/**
 * The alarms that were restored with the snapshot and name members of the old cluster. Empty until all members have
 * joined, and if a current member has an alarm, because it would be cleared too.
 */
export function findRestoredAlarms(
  { members, alarms }: EtcdClusterFacts,
  expected: readonly string[],
): readonly EtcdAlarm[] {
  const names = members.map(({ name }) => name);
  if (expected.some((name) => !names.includes(name))) return [];
  return alarms.some(({ memberId }) => members.some(({ id }) => id === memberId)) ? [] : alarms;
}

async function clearAlarms(host: Host, endpoints: readonly string[], pace: ActivityRuntime): Promise<void> {
  await changeEtcd(host, endpoints, ['alarm', 'disarm'], pace);
  const after = await readFactsFromLeader(host, endpoints, pace, 'alarms');
  if (after.alarms.length > 0)
    throw new RekindleError('etcd-not-healthy', 'the alarm is still active after `etcdctl alarm disarm`');
}
