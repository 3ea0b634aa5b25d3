import type { RecoveryIdentity } from '../recovery/identity.ts';
import type { Holding } from './scopes.ts';

/** The type of the lease workflow: one entity a cluster, which lives for ever and says who may act on what. */
export const leaseWorkflowType = 'clusterLease';

/** One lease a cluster, so that two recoveries of a cluster always ask the same one. */
export function leaseWorkflowId(cluster: string): string {
  return `cluster-lease/${cluster}`;
}

/**
 * A run that was terminated or timed out leaves activities that learn of it with their next heartbeat, and then
 * give up their request. One heartbeat interval and this time after its end, nothing of it is under way any more.
 */
export const settleMs = 10_000;

/** What the entity takes along through continue-as-new, and its only argument. */
export interface LeaseState {
  /** Of the format `lease-state`. */
  readonly version?: number;
  readonly cluster: string;
  readonly holdings: readonly Holding[];
}

export type LeaseWorkflow = (state: LeaseState) => Promise<void>;

export interface AcquireRequest {
  readonly holder: RecoveryIdentity;
  readonly scopes: readonly string[];
  /** Workflow ids of the recoveries that the holder is a part of: what they hold is not in its way. */
  readonly within?: readonly string[];
}

export type AcquireAnswer =
  | { readonly granted: true }
  /** `heldBy` is the workflow id of the first holder in the way. */
  | { readonly granted: false; readonly heldBy: string };

export const acquireUpdateName = 'acquire';
export const releaseUpdateName = 'release';
export const holdingsQueryName = 'holdings';
