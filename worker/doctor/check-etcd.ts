import proto from '@temporalio/proto';
import type { Cluster } from '../../config/schema.ts';
import type { Settings } from '../../config/settings.ts';
import type { Problem, RecoveryResult } from '../../contracts/recovery/result.ts';
import { formatTime, plural } from '../../lib/text.ts';
import { connectClient, type TemporalClient } from '../../temporal/client.ts';
import { createTolerantClient, findUndecodable } from '../../temporal/codec/tolerant-client.ts';
import { parseEtcdutlState } from '../agent-identity.ts';
import { type Finding, fail, ok, runCheck, warn } from './finding.ts';

const { TaskQueueType } = proto.temporal.api.enums.v1;

/** The state of a cluster's agents and etcd backups, as recorded in Temporal. */
export interface EtcdStatusSource {
  hasAgent(cluster: string, host: string): Promise<boolean>;
  /** The last completed backup, or null. */
  lastBackup(cluster: string): Promise<LastBackup | null>;
}

export interface LastBackup {
  readonly endedAt: Date;
  readonly result: RecoveryResult;
}

const dayMs = 24 * 60 * 60 * 1000;
/** Allows one missed nightly backup. */
const oldDays = 2;

/** Checks every self-managed cluster. */
export async function checkEtcdClusters(settings: Settings): Promise<readonly Finding[]> {
  const { clusters, temporal } = settings.inventory;
  const own = Object.entries(clusters).filter(([, { kind }]) => kind === 'self-managed');
  if (own.length === 0) return [];
  // The check of Temporal reports this failure.
  const connected = await connectClient(settings, 5_000).catch(() => null);
  if (connected === null) return [];
  try {
    const witness = createEtcdStatusSource(connected, temporal.namespace);
    const findings = own.flatMap(([name, cluster]) => [
      checkEtcd(name, cluster, witness, Date.now()),
      runCheck(`cluster ${name}: etcdutl`, 'Check Temporal first: agents report through it.', async () =>
        checkEtcdutl(name, await listAgents(connected, temporal.namespace, name, cluster)),
      ),
    ]);
    return (await Promise.all(findings)).flat();
  } finally {
    await connected.close();
  }
}

/**
 * Checks what an etcd restore needs: an agent and an instance id for every control-plane host, and a recent backup.
 * The backup itself checks versions, tools, keys and disk space.
 */
export async function checkEtcd(
  name: string,
  cluster: Cluster,
  witness: EtcdStatusSource,
  now: number,
): Promise<readonly Finding[]> {
  if (cluster.kind !== 'self-managed') return [];
  const { hosts } = cluster.controlPlane;
  const reach = 'Check Temporal first: agents and backups report through it.';
  const agents = runCheck(`cluster ${name}: host agents`, reach, async () => {
    const check = `cluster ${name}: host agents`;
    const polled = await Promise.all(hosts.map((host) => witness.hasAgent(name, host.name)));
    const without = hosts.filter((_host, index) => !polled[index]).map((host) => host.name);
    if (without.length === 0) return [ok(check, `running on all ${plural(hosts.length, 'control-plane host')}`)];
    return [
      warn(
        check,
        `none on ${without.join(', ')}`,
        'Start the agent on each host (deploy/agent/README.md). etcd-restore requires it.',
      ),
    ];
  });
  const unnamed = hosts.filter(({ instanceId }) => instanceId === undefined).map((host) => host.name);
  const check = `cluster ${name}: instances of hosts`;
  const instances =
    unnamed.length === 0
      ? ok(check, 'all hosts have an instanceId')
      : warn(
          check,
          `no instanceId: ${unnamed.join(', ')}`,
          'Set `instanceId` for each host, so that etcd-restore can stop an unreachable host in EC2 and restore on the others.',
        );
  const backups = runCheck(`cluster ${name}: backup of etcd`, reach, async () => [
    checkLastBackup(name, await witness.lastBackup(name), now),
  ]);
  return [...(await agents), instances, ...(await backups)];
}

function checkLastBackup(name: string, last: LastBackup | null, now: number): Finding {
  const check = `cluster ${name}: backup of etcd`;
  const schedule = 'Set schedules.etcd-backup of the cluster and run `rekindle schedules apply`.';
  if (last === null) return warn(check, 'no backup found', schedule);
  const { endedAt, result } = last;
  const when = formatTime(endedAt);
  if (result.status === 'partial') {
    const summary = result.problems.map(({ message }: Problem) => message).join('; ');
    return warn(check, `the backup at ${when} has problems: ${summary}`, 'Fix them now, before a restore is needed.');
  }
  if (result.status === 'refused') return warn(check, `refused at ${when}: ${result.message}`, result.next);
  if (result.status !== 'recovered')
    return warn(check, `the last backup ended as ${result.status} at ${when}`, schedule);
  if (now - endedAt.getTime() > oldDays * dayMs)
    return warn(check, `the last backup is more than ${oldDays} days old (${when})`, schedule);
  return ok(check, `backed up at ${when}; the test restore and the host checks passed`);
}

async function listAgents(
  connected: TemporalClient,
  namespace: string,
  name: string,
  cluster: Cluster,
): Promise<AgentIdentity[]> {
  const hosts = cluster.kind === 'self-managed' ? cluster.controlPlane.hosts : [];
  return Promise.all(
    hosts.map(async ({ name: host }) => {
      // Temporal lists a poller for some minutes after it has stopped.
      const [newest] = (await listPollers(connected, namespace, name, host)).toSorted(
        (left, right) => Number(right.lastAccessTime?.seconds ?? 0) - Number(left.lastAccessTime?.seconds ?? 0),
      );
      return { host, identity: newest?.identity ?? null };
    }),
  );
}

async function listPollers({ connection }: TemporalClient, namespace: string, cluster: string, host: string) {
  const { pollers } = await connection.workflowService.describeTaskQueue({
    namespace,
    taskQueue: { name: `host/${cluster}/${host}` },
    taskQueueType: TaskQueueType.TASK_QUEUE_TYPE_ACTIVITY,
  });
  return pollers ?? [];
}

function createEtcdStatusSource(connected: TemporalClient, namespace: string): EtcdStatusSource {
  const tolerant = createTolerantClient(connected.client);
  return {
    async hasAgent(cluster, host) {
      return (await listPollers(connected, namespace, cluster, host)).length > 0;
    },
    async lastBackup(cluster) {
      const query = `RekindleScenario = 'etcd-backup' AND RekindleCluster = '${cluster}' AND ExecutionStatus = 'Completed'`;
      for await (const { workflowId, runId, closeTime } of tolerant.workflow.list({ query, pageSize: 1 })) {
        const result = (await tolerant.workflow.getHandle(workflowId, runId).result()) as RecoveryResult;
        // Reported by the check of the runs.
        if (findUndecodable([result]) !== null) continue;
        // A dry run takes no snapshot.
        if (result.status !== 'planned') return { endedAt: closeTime ?? new Date(0), result };
      }
      return null;
    },
  };
}

/** A control-plane host and the Temporal identity of its agent; null when no agent polls. */
export interface AgentIdentity {
  readonly host: string;
  readonly identity: string | null;
}

/** Whether etcdutl on every host has the flags that a snapshot restore needs, as each agent found when it started. Pure. */
export function checkEtcdutl(cluster: string, agents: readonly AgentIdentity[]): readonly Finding[] {
  // The check of the agents already reports that there are none.
  if (agents.every(({ identity }) => identity === null)) return [];
  const check = `cluster ${cluster}: etcdutl`;
  const hostsWith = (state: ReturnType<typeof parseEtcdutlState>) =>
    agents
      .filter(({ identity }) => parseEtcdutlState(identity ?? '') === state)
      .map(({ host }) => host)
      .join(', ');
  const [tooOld, missing, unknown] = [hostsWith('too-old'), hostsWith('missing'), hostsWith(null)];
  const problems = [
    ...(tooOld === '' ? [] : [`lacks --bump-revision or --mark-compacted on ${tooOld}`]),
    ...(missing === '' ? [] : [`cannot be run on ${missing}`]),
  ];
  if (problems.length > 0) {
    const fix =
      "Install etcdutl 3.5.10 or later, of the member's minor version, and restart the agent. Until then no snapshot can be restored.";
    return [fail(check, problems.join('; '), fix)];
  }
  if (unknown !== '') return [warn(check, `not checked on ${unknown}`, 'Start or upgrade the agent there.')];
  return [ok(check, `supports snapshot restore on ${plural(agents.length, 'host')}`)];
}
