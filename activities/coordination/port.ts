import type { AcquireAnswer, AcquireRequest } from '../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';

/**
 * The state of a holder's run. `endedAt` is in epoch milliseconds. `abrupt`: it failed, timed out or was terminated.
 */
export type HolderState =
  | { readonly kind: 'running' }
  | { readonly kind: 'ended'; readonly endedAt: number; readonly abrupt: boolean }
  | { readonly kind: 'unknown-to-temporal' };

/** Access to a cluster's lease workflow and to the runs of its holders. Throws RekindleErrors. */
export interface LeaseClient {
  /** A repeated call with the same `updateId` returns the first result. */
  acquire(cluster: string, request: AcquireRequest, updateId: string): Promise<AcquireAnswer>;
  release(cluster: string, holder: RecoveryIdentity, updateId: string): Promise<void>;
  stateOf(holder: RecoveryIdentity): Promise<HolderState>;
}
