/**
 * The contract of the lease workflow, which keeps recoveries from changing the same part of a cluster. A recovery
 * acquires scopes, which are paths, and overlapping scopes conflict.
 */
import type { RecoveryIdentity } from '../recovery/identity.ts';

/** One long-lived workflow per cluster. */
export const leaseWorkflowType = 'clusterLease';

export function leaseWorkflowId(cluster: string): string {
  return `cluster-lease/${cluster}`;
}

/**
 * The activities of a terminated or timed-out run abort at their next heartbeat. One heartbeat interval plus this time
 * after the run ended, none of its requests is in flight.
 */
export const settleMs = 10_000;

/** The workflow's only argument, carried through continue-as-new. */
export interface LeaseState {
  /** Version of the `lease-state` format. */
  readonly version?: number;
  readonly cluster: string;
  readonly holdings: readonly Holding[];
}

export type LeaseWorkflow = (state: LeaseState) => Promise<void>;

export interface AcquireRequest {
  readonly holder: RecoveryIdentity;
  readonly scopes: readonly string[];
  /** Workflow ids of the holder's ancestors, whose scopes do not conflict with it. */
  readonly within?: readonly string[];
}

export type AcquireAnswer =
  | { readonly granted: true }
  /** `heldBy` is the workflow id of the first conflicting holder. */
  | { readonly granted: false; readonly heldBy: string };

export const acquireUpdateName = 'acquire';
export const releaseUpdateName = 'release';
export const holdingsQueryName = 'holdings';

/** The scopes of one recovery. None may overlap with another holder's. */
export interface Holding {
  readonly holder: RecoveryIdentity;
  readonly scopes: readonly string[];
}

/** Whether one path equals or contains the other. The empty path is the whole cluster. Case-sensitive. */
export function overlaps(left: string, right: string): boolean {
  const [a, b] = [parts(left), parts(right)];
  const shorter = Math.min(a.length, b.length);
  return a.slice(0, shorter).every((part, index) => part === b[index]);
}

export function sameHolder(left: RecoveryIdentity, right: RecoveryIdentity): boolean {
  return left.workflowId === right.workflowId && left.recoveryId === right.recoveryId;
}

/** The holdings of others that overlap the wanted scopes. `within` lists the holder's ancestors. */
export function findConflicts(
  holdings: readonly Holding[],
  holder: RecoveryIdentity,
  wanted: readonly string[],
  within: readonly string[] = [],
): readonly Holding[] {
  return holdings.filter(
    (holding) =>
      !sameHolder(holding.holder, holder) &&
      !within.includes(holding.holder.workflowId) &&
      holding.scopes.some((held) => wanted.some((scope) => overlaps(held, scope))),
  );
}

/** Adds the scopes to those that the holder already has. */
export function addHolding(
  holdings: readonly Holding[],
  holder: RecoveryIdentity,
  scopes: readonly string[],
): readonly Holding[] {
  const held = holdings.find((holding) => sameHolder(holding.holder, holder))?.scopes ?? [];
  return [...removeHolding(holdings, holder), { holder, scopes: [...new Set([...held, ...scopes])] }];
}

export function removeHolding(holdings: readonly Holding[], holder: RecoveryIdentity): readonly Holding[] {
  return holdings.filter((holding) => !sameHolder(holding.holder, holder));
}

function parts(path: string): readonly string[] {
  return path.split('/').filter((part) => part !== '');
}
