/**
 * The lease is one long-lived workflow per cluster. It keeps two recoveries from changing the same part of the cluster
 * at once.
 */
import {
  ActivityFailure,
  allHandlersFinished,
  condition,
  continueAsNew,
  isCancellation,
  proxyActivities,
  setCurrentDetails,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import type { CoordinationActivities } from '../../../activities/coordination/contract.ts';
import type { AcquireAnswer, AcquireRequest, LeaseState } from '../../../contracts/lease/contract.ts';
import {
  addHolding,
  findConflicts,
  type Holding,
  removeHolding,
  sameHolder,
} from '../../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { checkFormat, formats } from '../../../errors/formats.ts';
import { waiting } from '../../engine/retries.ts';
import { acquireUpdate, holdingsQuery, releaseUpdate } from './messages.ts';

/** Looks up each conflicting holder, and for one that has just ended waits until its requests have expired. */
const { endedHolders } = proxyActivities<CoordinationActivities>(waiting(120));

/**
 * Invariants:
 * 1. Overlapping scopes are never both held: there is no await between the check and the grant.
 * 2. `acquire` is idempotent, so a lost reply can be retried.
 * 3. A holder is removed by `release` or because its workflow has ended, never by a timeout.
 * 4. The workflow continues as new only after all handlers have finished.
 */
export async function clusterLease(state: LeaseState): Promise<void> {
  // This fails the workflow task, not the workflow, so the holdings are kept for a worker of the newer release.
  checkFormat('lease-state', `workflow ${workflowInfo().workflowId}`, state);
  let holdings: readonly Holding[] = state.holdings;
  const hold = (next: readonly Holding[]) => {
    holdings = next;
    setCurrentDetails(details(state.cluster, holdings));
  };

  setHandler(acquireUpdate, (request) => acquire(request, () => holdings, hold), {
    description: 'Grants the scopes unless another recovery holds an overlapping one.',
    validator: refuseMalformed,
  });
  setHandler(releaseUpdate, (holder) => hold(removeHolding(holdings, holder)), {
    description: 'Releases all scopes of the holder.',
  });
  setHandler(holdingsQuery, () => holdings);
  hold(holdings);

  await condition(() => workflowInfo().continueAsNewSuggested && allHandlersFinished());
  await continueAsNew<typeof clusterLease>({
    version: formats['lease-state'].current,
    cluster: state.cluster,
    holdings,
  });
}

/** Grants the scopes if they are free. Otherwise removes the conflicting holders that have ended, and checks again. */
async function acquire(
  { holder, scopes, within }: AcquireRequest,
  current: () => readonly Holding[],
  hold: (next: readonly Holding[]) => void,
): Promise<AcquireAnswer> {
  const alive: RecoveryIdentity[] = [];
  for (;;) {
    const inTheWay = findConflicts(current(), holder, scopes, within);
    if (inTheWay.length === 0) {
      hold(addHolding(current(), holder, scopes));
      return { granted: true };
    }
    const known = inTheWay.find((other) => alive.some((seen) => sameHolder(seen, other.holder)));
    if (known !== undefined) return { granted: false, heldBy: known.holder.workflowId };
    const asked = inTheWay.map((other) => other.holder);
    const ended = await endedAmong(asked);
    for (const gone of ended) hold(removeHolding(current(), gone));
    alive.push(...asked.filter((other) => !ended.some((gone) => sameHolder(gone, other))));
  }
}

/** The holders that are known to have ended. If the lookup fails, none is. */
async function endedAmong(holders: readonly RecoveryIdentity[]): Promise<readonly RecoveryIdentity[]> {
  try {
    return await endedHolders({ holders, unknownIsEnded: true });
  } catch (error) {
    if (isCancellation(error) || !(error instanceof ActivityFailure)) throw error;
    return [];
  }
}

function refuseMalformed({ holder, scopes }: AcquireRequest): void {
  if (!holder?.workflowId || !holder.recoveryId) throw new Error('holder: expected {"workflowId", "recoveryId"}');
  if (!Array.isArray(scopes) || scopes.some((scope) => typeof scope !== 'string')) {
    throw new Error('scopes: expected a list of paths');
  }
}

function details(cluster: string, holdings: readonly Holding[]): string {
  if (holdings.length === 0) return `No recovery holds a lease on **${cluster}**.`;
  const lines = holdings.map(
    ({ holder, scopes }) => `- \`${holder.workflowId}\`: ${scopes.map((scope) => `\`${scope || '/'}\``).join(', ')}`,
  );
  return [`Lease holders on **${cluster}**:`, '', ...lines].join('\n');
}
