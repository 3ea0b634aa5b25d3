import { catalogue, type Slug } from './catalogue.ts';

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

/** Activities and child recoveries inherit it. Within one priority, clusters take turns. */
export function priorityOf(slug: Slug, cluster: string) {
  return { priorityKey: catalogue[slug].priority, fairnessKey: cluster };
}

/** An urgent recovery waits for the lease of its cluster, so the lease must not wait behind anything. */
export function leasePriority(cluster: string) {
  return { priorityKey: 1, fairnessKey: cluster };
}
