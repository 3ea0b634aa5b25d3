import { CancellationScope } from '@temporalio/workflow';
import { onEveryHost, onHost, orNull } from '../etcd/on-host.ts';
import { asking } from '../etcd/proxies.ts';
import type { Check } from '../recovery/scenario.ts';
import type { HostsWork } from './work.ts';

/**
 * An agent that is a pod of the restored cluster postpones its shutdown while a restore needs it. This releases those agents when the
 * last check has ended. An agent that misses the release, as after a cancel, stops waiting when its own timeout expires.
 */
export function releasingAgents({ cluster, hosts }: HostsWork, checks: readonly Check[]): readonly Check[] {
  const inCluster = hosts.filter(({ agentInCluster }) => agentInCluster);
  if (inCluster.length === 0) return checks;
  const release = () =>
    onEveryHost(inCluster, ({ host }) => orNull(() => onHost(cluster, host, asking).releaseAgent()));
  let running = checks.length;
  return checks.map((check) => ({
    ...check,
    run: async () => {
      try {
        return await check.run();
      } finally {
        running -= 1;
        if (running === 0) await CancellationScope.nonCancellable(release);
      }
    },
  }));
}
