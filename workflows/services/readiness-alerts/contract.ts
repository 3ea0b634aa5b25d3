/** A look at a cluster by schedule, which tells people when it could no longer be recovered, or a drill is overdue. */
export interface WatchInput {
  readonly cluster: string;
  /** Where the loss of the cluster is rehearsed; null: no drill is scheduled, so none can be overdue. */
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
