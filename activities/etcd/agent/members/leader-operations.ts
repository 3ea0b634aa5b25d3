/** Queries and changes that require an etcd leader. */
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import type { EtcdClusterFacts } from '../host/contract.ts';
import { etcdctl, type Host } from '../host/host.ts';
import { etcdClusterFacts } from './etcd-members.ts';

/** A change waits for the quorum. */
export const changeLimitSeconds = 20;

/** @throws RekindleError `etcd-not-healthy` if etcdctl fails */
export async function changeEtcd(
  host: Host,
  endpoints: readonly string[],
  args: readonly string[],
  pace: ActivityRuntime,
): Promise<string> {
  const { exitCode, stdout } = await etcdctl(host, endpoints, args, changeLimitSeconds, pace.signal());
  if (exitCode === 0) return stdout;
  throw new RekindleError('etcd-not-healthy', `etcdctl ${args.slice(0, 2).join(' ')} exited with code ${exitCode}`);
}

/** Reads the cluster state. Throws `etcd-not-healthy` if there is no leader or the `needed` query failed. */
export async function readFactsFromLeader(
  host: Host,
  endpoints: readonly string[],
  pace: ActivityRuntime,
  needed: 'members' | 'alarms' = 'members',
): Promise<EtcdClusterFacts> {
  const facts = await etcdClusterFacts(host, endpoints, pace.signal());
  if (facts.unanswered?.includes(needed))
    throw new RekindleError('etcd-not-healthy', `etcd did not report its ${needed}`);
  if (facts.members.length > 0 && facts.statuses.some(({ leaderId }) => leaderId !== '0')) return facts;
  throw new RekindleError('etcd-not-healthy', 'no etcd member has a leader');
}
