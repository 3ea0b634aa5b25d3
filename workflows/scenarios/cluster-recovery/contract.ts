/**
 * Recovers a cluster when the extent of the damage is unknown. It runs the other scenarios as child recoveries, layer
 * by layer, and verifies each layer before the next.
 */

import type { InitializationInput, RecoveryInput } from '../../../contracts/recovery/input.ts';

/** Each layer depends on those before it. */
export const layers = ['control-plane', 'nodes', 'data', 'applications'] as const;

export type Layer = (typeof layers)[number];

export interface ClusterRecoveryInput extends RecoveryInput, InitializationInput {
  /** Default: all. They always run bottom layer first. */
  readonly layers?: readonly Layer[];
  /** Limits the PVCs and critical namespaces to these namespaces. Default: all. */
  readonly namespaces?: readonly string[];
  /** Only these PVCs. Needs one entry in `namespaces`, and `layers: ['data']`. */
  readonly pvcs?: readonly string[];
  /** RFC 3339. Whatever is lost is restored from the newest restore point at or before this time. */
  readonly asOf?: string;
  /** Ask for approval of each layer before it starts. */
  readonly approveEach?: boolean;
}

export const workflowType = 'clusterRecovery';

/** One recovery per cluster at a time. */
export function workflowId({ cluster }: Pick<ClusterRecoveryInput, 'cluster'>): string {
  return `cluster-recovery/${cluster}`;
}
