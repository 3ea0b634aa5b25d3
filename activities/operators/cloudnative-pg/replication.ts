/** Asks the instances of a Cluster what they hold. A Ready pod may be an empty database, or a standby that follows nothing. */
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { formatList } from '../../../lib/text.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { PollResult } from '../../runtime/polling.ts';
import type { ReplicaState } from '../core/contract.ts';
import type { PostgresCluster } from './cluster.ts';

/** Null if the command fails, or the pod cannot be reached. */
export async function execInInstance(
  port: KubernetesPort,
  { metadata: { namespace = '' } }: PostgresCluster,
  pod: string,
  command: readonly string[],
  signal: AbortSignal,
  limitSeconds = 15,
): Promise<string | null> {
  try {
    const { status, stdout } = await port.exec({
      namespace,
      pod,
      container: 'postgres',
      command,
      limitSeconds,
      signal,
    });
    return status === 'success' ? stdout.trim() : null;
  } catch (error) {
    if (!(error instanceof RekindleError) || error.code === 'forbidden' || error.code === 'attempt-unconfirmed')
      throw error;
    return null;
  }
}

/** The rows of the statements, each of which is a transaction. Null if one fails. */
export async function query(
  port: KubernetesPort,
  cluster: PostgresCluster,
  pod: string,
  statements: readonly string[],
  signal: AbortSignal,
): Promise<string[][] | null> {
  const psql = ['psql', '-XAtqw', '-v', 'ON_ERROR_STOP=1', '-U', 'postgres', '-d', 'postgres'];
  const output = await execInInstance(
    port,
    cluster,
    pod,
    [...psql, ...statements.flatMap((one) => ['-c', one])],
    signal,
  );
  return output === null ? null : output.split('\n').map((line) => line.split('|'));
}

/** `pg_control_system` reads from the volume, so it fails on one that is gone. */
const stateQuery = `select system_identifier, pg_is_in_recovery(),
  floor(extract(epoch from pg_last_xact_replay_timestamp()) * 1000) from pg_control_system()`;

/** Its state, or why it does not hold the Cluster's data. */
export async function probeInstance(
  port: KubernetesPort,
  cluster: PostgresCluster,
  pod: string,
  signal: AbortSignal,
): Promise<ReplicaState | string> {
  const [[systemId, isStandby, replayedMs] = []] = (await query(port, cluster, pod, [stateQuery], signal)) ?? [];
  if (!systemId) return 'PostgreSQL does not answer';
  if (systemId !== (cluster.status?.systemID || systemId)) return 'it holds another database, by its system identifier';
  const replayedAt = Number(replayedMs) > 0 ? new Date(Number(replayedMs)).toISOString() : null;
  return { isStandby: isStandby === 't', replayedAt };
}

/** Null once an accepted instance is the primary, according to both the operator and the instance. */
export async function explainNoPrimary(
  port: KubernetesPort,
  cluster: PostgresCluster,
  isAccepted: (instance: string) => boolean,
  signal: AbortSignal,
): Promise<string | null> {
  const { currentPrimary = '', targetPrimary } = cluster.status ?? {};
  if (currentPrimary !== targetPrimary) return `the failover to ${targetPrimary} is in progress`;
  if (!isAccepted(currentPrimary)) return `${currentPrimary} is still the primary`;
  const state = await probeInstance(port, cluster, currentPrimary, signal);
  if (typeof state === 'string') return `the primary ${currentPrimary} is not usable: ${state}`;
  return state.isStandby ? `${currentPrimary} is not promoted yet` : null;
}

const lagQuery = [
  "select pg_current_wal_flush_lsn() - '0/0'",
  "select application_name, replay_lsn - '0/0' from pg_stat_replication where state = 'streaming'",
];

/** Passes once every standby has replayed what the primary had at the first check, so a client that keeps writing does not prevent it. */
export function createCatchUpCheck(
  port: KubernetesPort,
  pace: ActivityRuntime,
): (cluster: PostgresCluster, instances: readonly string[]) => Promise<PollResult<string>> {
  let goal: { readonly primary: string; readonly position: number } | undefined;
  return async (cluster, instances) => {
    const missing = await explainNoPrimary(port, cluster, (name) => instances.includes(name), pace.signal());
    if (missing !== null) return { missing };
    const primary = cluster.status?.currentPrimary ?? '';
    const [[position] = [], ...rows] = (await query(port, cluster, primary, lagQuery, pace.signal())) ?? [];
    if (!position) return { missing: `the primary ${primary} does not answer` };
    if (goal?.primary !== primary) goal = { primary, position: Number(position) };
    const wanted = goal.position;
    const standbys = instances.filter((name) => name !== primary);
    const behind = standbys.filter(
      (name) => !rows.some(([one, replayed]) => one === name && Number(replayed) >= wanted),
    );
    if (behind.length > 0)
      return { missing: `Ready, but not caught up with the primary ${primary}: ${formatList(behind)}` };
    const caughtUp = standbys.length === 0 ? '' : `; streaming from it and caught up: ${formatList(standbys)}`;
    return { done: `${primary} is the primary${caughtUp}` };
  };
}
