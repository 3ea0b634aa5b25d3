import type { RecoveryIdentity } from '../recovery/identity.ts';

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

/** What a recovery holds: paths of which none may overlap with another holder's. */
export interface Holding {
  readonly holder: RecoveryIdentity;
  readonly scopes: readonly string[];
}

/** Whether one path is the other or lies within it; the empty path is the whole cluster. Case matters. */
export function overlaps(left: string, right: string): boolean {
  const [a, b] = [parts(left), parts(right)];
  const shorter = Math.min(a.length, b.length);
  return a.slice(0, shorter).every((part, index) => part === b[index]);
}

export function sameHolder(left: RecoveryIdentity, right: RecoveryIdentity): boolean {
  return left.workflowId === right.workflowId && left.recoveryId === right.recoveryId;
}

/** The holdings of others that stand in the way of the wanted scopes. `within`: workflow ids of those that hold for this one as well. */
export function conflicts(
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

/** The holdings with the scopes added to those that the holder has already. */
export function granted(
  holdings: readonly Holding[],
  holder: RecoveryIdentity,
  scopes: readonly string[],
): readonly Holding[] {
  const held = holdings.find((holding) => sameHolder(holding.holder, holder))?.scopes ?? [];
  return [...without(holdings, holder), { holder, scopes: [...new Set([...held, ...scopes])] }];
}

export function without(holdings: readonly Holding[], holder: RecoveryIdentity): readonly Holding[] {
  return holdings.filter((holding) => !sameHolder(holding.holder, holder));
}

function parts(path: string): readonly string[] {
  return path.split('/').filter((part) => part !== '');
}
