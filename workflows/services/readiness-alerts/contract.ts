/**
 * A scheduled readiness check of one cluster. It sends a notification when the cluster is not recoverable or a drill
 * is overdue.
 */

export interface WatchInput {
  readonly cluster: string;
  /** Null if no drill is scheduled, so none can be overdue. */
  readonly drillCluster: string | null;
}

export interface Watched {
  readonly notReady: boolean;
  readonly drillOverdue: boolean;
}

export const workflowType = 'clusterWatch';

export function workflowId({ cluster }: Pick<WatchInput, 'cluster'>): string {
  return `watch/${cluster}`;
}
