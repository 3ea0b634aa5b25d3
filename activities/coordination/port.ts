import type { AcquireAnswer, AcquireRequest } from '../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { Acted } from '../../contracts/recovery/messages.ts';
import type { OpenRun } from './contract.ts';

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

/** The other runs of a cluster. A run that has ended meanwhile is no error. Throws RekindleErrors. */
export interface OpenRuns {
  list(cluster: string, only?: 'awaiting-approval'): Promise<readonly OpenRun[]>;
  /** Null once the run has ended. */
  findPhase(workflowId: string): Promise<string | null>;
  cancel(workflowId: string, acted: Acted): Promise<void>;
  reassess(workflowId: string, why: string): Promise<void>;
}
