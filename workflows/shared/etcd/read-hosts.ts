import { ActivityFailure, ApplicationFailure, isCancellation } from '@temporalio/workflow';
import type { Machine } from '../../../activities/aws/autoscaling/contract.ts';
import type { EtcdClusterFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import { failureFacts } from '../../engine/failure.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { type HostReading, isInstanceDown, isUnresponsive, machineOf } from './host-state.ts';
import { onHost, orNull } from './on-host.ts';
import { agentQueryOptions, limits, patientAgentQueryOptions, readHostMachines } from './proxies.ts';

export interface HostReadings {
  readonly hosts: readonly HostReading[];
  /** The EC2 state of the unreachable hosts. */
  readonly machines: readonly Machine[];
}

/**
 * Reads each host through its agent. An agent may just be restarting, so a failed host is queried again with a longer
 * timeout, unless its instance is stopped or `fence` is set (the hosts are then read again after approval).
 */
export async function readHosts(
  cluster: string,
  controlPlane: ControlPlane,
  fence: boolean,
  { report }: Pick<ScenarioContext, 'report'>,
): Promise<HostReadings> {
  const hosts = await Promise.all(controlPlane.hosts.map((host) => readHost(cluster, host, agentQueryOptions)));
  const machines = await readMachines(controlPlane, hosts);
  const unseen = hosts.filter(
    ({ host, facts }) => facts === null && !isInstanceDown(machineOf(controlPlane, machines, host)),
  );
  if (fence || unseen.length === 0) return { hosts, machines };
  const away = unseen.map(({ host }) => host);
  const silent = unseen.filter(isUnresponsive).map(({ host }) => host);
  if (silent.length > 0) {
    report(
      `No response from the agent on ${silent.join(', ')}; waiting another ${limits.agentReturn} s in case it is restarting`,
    );
  }
  const again = await Promise.all(
    hosts.map((seen) => (away.includes(seen.host) ? readHost(cluster, seen.host, patientAgentQueryOptions) : seen)),
  );
  return { hosts: again, machines: await readMachines(controlPlane, again) };
}

async function readHost(cluster: string, host: string, options: typeof agentQueryOptions): Promise<HostReading> {
  try {
    return { host, facts: await onHost(cluster, host, options).readHostFacts() };
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message } = failureFacts(error);
    return { host, facts: null, why: `${code}: ${message}`, answered: hasAnswered(error) };
  }
}

/** A failure that the agent reported counts as a response. A timeout does not, even after an earlier response. */
function hasAnswered(error: unknown): boolean {
  return (error instanceof ActivityFailure ? error.cause : error) instanceof ApplicationFailure;
}

async function readMachines({ region, instances }: ControlPlane, hosts: readonly HostReading[]) {
  const silent = hosts.filter(({ facts }) => facts === null).map(({ host }) => instances[host]);
  const instanceIds = silent.filter((id) => id !== undefined);
  return instanceIds.length === 0 ? [] : readHostMachines({ region, instanceIds });
}

/** A reachable host and the client URL of its member. */
export interface ReachableHost {
  readonly host: string;
  readonly clientUrl: string;
}

/**
 * Reads etcd from the first host that responds. If that host cannot reach every member, it may be partitioned, so the
 * host that reaches the most members wins. Null if there are no hosts. Throws if no agent responds, because that must
 * never look like an etcd outage.
 */
export async function readEtcd(cluster: string, hosts: readonly ReachableHost[]): Promise<EtcdClusterFacts | null> {
  const endpoints = hosts.map(({ clientUrl }) => clientUrl);
  const ask = ({ host }: ReachableHost) =>
    onHost(cluster, host, patientAgentQueryOptions).readEtcdCluster({ endpoints });
  let failure: unknown = null;
  for (const [index, host] of hosts.entries()) {
    try {
      const seen = await ask(host);
      if (seen.silent.length === 0) return seen;
      const others = await Promise.all(hosts.slice(index + 1).map((other) => orNull(() => ask(other))));
      return others.reduce<EtcdClusterFacts>(
        (best, other) => (other !== null && reachesMoreMembers(other, best) ? other : best),
        seen,
      );
    } catch (error) {
      if (isCancellation(error)) throw error;
      failure = error;
    }
  }
  if (failure !== null) throw failure;
  return null;
}

/** Whether `one` reaches more members, or equally many but more with a leader. */
function reachesMoreMembers(one: EtcdClusterFacts, other: EtcdClusterFacts): boolean {
  const led = ({ statuses }: EtcdClusterFacts) => statuses.filter(({ leaderId }) => leaderId !== '0').length;
  const more = one.statuses.length - other.statuses.length;
  return more > 0 || (more === 0 && led(one) > led(other));
}
