import { type ActivityOptions, proxyActivities } from '@temporalio/workflow';
import type { EtcdActivities } from '../../../activities/etcd/cluster/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, waiting } from '../../engine/retries.ts';

/** Timeouts in seconds. */
export const limits = {
  /** An agent polls continuously, so one that has not taken a task by then is unreachable. */
  agent: 20,
  /** For an agent that may be restarting. systemd restarts it within seconds, and a busy host needs up to a minute. */
  agentReturn: 60,
  /** Download and trial restore of a snapshot of several GiB. */
  snapshot: 1_800,
  /** The kubelet's sync period and a grace period of 30 s, with a margin for a slow host. */
  stop: 180,
  /** etcd's clients have no state to flush, and would wait for a broken etcd for the whole grace period. */
  clientGrace: 1,
  start: 180,
  /** etcd rejects a membership change for several seconds after the previous one. */
  membership: 60,
  /** EC2 needs several minutes to stop a hung instance, even with force. */
  fence: 600,
  /** Covers elections and opening a large db file. */
  etcd: 300,
  /** The API server waits for its caches. */
  apiServer: 180,
  /** After an outage a kubelet backs off for up to a minute before it reconnects, and once more before it lists again. */
  kubelets: 180,
} as const;

/** Extra time for an agent to restart during a wait. */
const margin = limits.agentReturn;

/** For a query to an agent. The timeout is short, because an unreachable agent is a valid result. */
export const agentQueryOptions: ActivityOptions = buildAgentQueryOptions(limits.agent);
/** For an agent that has just responded or is expected back. */
export const patientAgentQueryOptions: ActivityOptions = buildAgentQueryOptions(limits.agentReturn);

function buildAgentQueryOptions(seconds: number): ActivityOptions {
  return {
    ...reading,
    scheduleToStartTimeout: seconds * 1000,
    scheduleToCloseTimeout: (seconds + 90) * 1000,
    retry: { ...reading.retry, maximumAttempts: 4 },
  };
}

export const snapshotCheckOptions: ActivityOptions = {
  ...waiting(limits.snapshot),
  scheduleToStartTimeout: limits.agentReturn * 1000,
};
export const snapshotTransferOptions: ActivityOptions = waiting(limits.snapshot);
export const hostWaitOptions = (seconds: number): ActivityOptions => waiting(seconds + margin);
export { changing };

export const { readControlPlane, listEtcdSnapshots, readCloudRewind, readHostMachines, proveFenced, checkClusterApi } =
  proxyReads<EtcdActivities>(reading);
export const { makeRestoreToken, pruneEtcdSnapshots, deleteKubeletProbes } = proxyActivities<EtcdActivities>(changing);
export const { probeKubelets } = proxyActivities<EtcdActivities>(hostWaitOptions(limits.kubelets));
export const fencing = proxyActivities<EtcdActivities>(hostWaitOptions(limits.fence));
