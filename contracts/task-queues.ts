import type { Slug } from './catalogue.ts';

/** The task queue settings of the inventory. */
export interface TaskQueues {
  readonly taskQueue: string;
  readonly ownQueues?: readonly string[] | undefined;
}

/** The queue for a cluster's recoveries, read-only workflows and lease. Their children inherit it. */
export function queueOf({ taskQueue, ownQueues = [] }: TaskQueues, cluster: string): string {
  return ownQueues.includes(cluster) ? `${taskQueue}/${cluster}` : taskQueue;
}

export function queuesOf(queues: TaskQueues, clusters: readonly string[]): string[] {
  return [...new Set(clusters.map((cluster) => queueOf(queues, cluster)))];
}

/** Temporal serves 1 first and 5 last; the default is 3. Lower layers of the cluster come first. */
const priorityKeys: Readonly<Partial<Record<Slug, number>>> = {
  'etcd-restore': 1,
  'cluster-recovery': 2,
  'node-replacement': 2,
  'zone-evacuation': 2,
  'cluster-backup': 4,
  'config-backup': 4,
  'consistency-check': 4,
  'recovery-drill': 5,
  cleanup: 5,
};

/** Activities and child recoveries inherit it. Within one priority, clusters take turns. */
export function priorityOf(slug: Slug, cluster: string) {
  return { priorityKey: priorityKeys[slug] ?? 3, fairnessKey: cluster };
}

/** An urgent recovery waits for the lease of its cluster, so the lease must not wait behind anything. */
export function leasePriority(cluster: string) {
  return { priorityKey: 1, fairnessKey: cluster };
}
