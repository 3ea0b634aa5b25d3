import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

/** From the ground up: each layer needs those before it. */
export const layers = ['control-plane', 'nodes', 'data', 'applications'] as const;

export type Layer = (typeof layers)[number];

/** A cluster of which an unknown part is lost. */
export interface ClusterRecoveryInput extends RecoveryInput {
  /** Default: all. They are taken from the ground up, in whatever order they are named. */
  readonly layers?: readonly Layer[];
  /** Only claims of these namespaces, and only these of the critical ones. Default: all. */
  readonly namespaces?: readonly string[];
  /** Each recovery of a layer asks for its own approval when its turn comes. */
  readonly approveEach?: boolean;
}

export const workflowType = 'clusterRecovery';

/** One recovery of a whole cluster at a time: the id is the cluster. */
export function workflowId({ cluster }: Pick<ClusterRecoveryInput, 'cluster'>): string {
  return `cluster-recovery/${cluster}`;
}
