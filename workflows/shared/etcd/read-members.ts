/** Reads the state of etcd and its disks through the agents. */

import { ApplicationFailure, sleep } from '@temporalio/workflow';
import type { EtcdClusterFacts, HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import { reportWait } from '../../engine/journal.ts';
import { areHashesComparable, type EtcdVerdict, evaluateEtcd } from './members.ts';
import { onHost, orNull } from './on-host.ts';
import { patientAgentQueryOptions } from './proxies.ts';
import { type ReachableHost, readEtcd } from './read-hosts.ts';
import type { DiskReading } from './slow-disks.ts';

/**
 * Reads etcd's state, and retries while it may be transient: a leader election, a late response, or hashes that cannot
 * be compared because a compaction has not reached all members.
 */
export async function readStableEtcd(cluster: string, hosts: readonly HostFacts[], known: number) {
  const members = hosts.map(({ etcd }) => etcd);
  for (let looks = 1; ; looks += 1) {
    const etcd = await readEtcd(cluster, hosts.map(toReachableHost));
    const passing =
      mayBeTransient(evaluateEtcd(etcd, members, known)) ||
      !areHashesComparable(etcd) ||
      (etcd?.unanswered ?? []).length > 0;
    if (!passing) return etcd;
    if (looks === longestElection.looks) {
      requireList(etcd);
      return etcd;
    }
    reportWait('waiting for all etcd members to respond and agree; a leader election may be in progress');
    await sleep(longestElection.pauseMs);
    reportWait(null);
  }
}

function toReachableHost({ host, etcd: { clientUrl } }: HostFacts): ReachableHost {
  return { host, clientUrl };
}

/** Member ids are never guessed, so a cluster with a leader but no member list needs an operator. */
function requireList(etcd: EtcdClusterFacts | null): void {
  const led = etcd?.statuses.some(({ leaderId }) => leaderId !== '0') ?? false;
  if (!led || !etcd?.unanswered?.includes('members')) return;
  throw ApplicationFailure.nonRetryable('etcd has a leader, but did not return its member list', 'etcd-not-healthy');
}

/** An election appears as no leader, as one member without a leader, or as an old and a new leader. */
function mayBeTransient(state: EtcdVerdict): boolean {
  if (state.kind === 'lost') return state.leaderless;
  return state.kind === 'minority-broken' && state.broken.some(({ late }) => late);
}

/** kubeadm's election timeout is one second, and a split vote repeats the election. */
const longestElection = { looks: 3, pauseMs: 3_000 } as const;

/** Measures disk latency on all hosts in parallel. */
export async function measureDisks(cluster: string, hosts: readonly HostFacts[]): Promise<readonly DiskReading[]> {
  return Promise.all(
    hosts.map(async ({ host }) => ({
      host,
      disk: await orNull(() => onHost(cluster, host, patientAgentQueryOptions).measureEtcdDisk({ ...diskSample })),
    })),
  );
}

/** An active cluster syncs several times per second. The limit keeps an idle one from delaying the recovery. */
const diskSample = { enoughSyncs: 20, limitSeconds: 5 } as const;
