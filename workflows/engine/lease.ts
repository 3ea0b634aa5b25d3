import { proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { CoordinationActivities } from '../../activities/coordination/contract.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { attempt } from './attempt.ts';
import type { RecoveryRun } from './recovery-run.ts';
import { acquireScopes, changing, releaseScopes } from './retries.ts';

/** `acquireLease` follows, with the usual retries. */
const { acquireScopes: tryScopes } = proxyActivities<CoordinationActivities>({
  ...changing,
  retry: { ...changing.retry, maximumAttempts: 3 },
});

export async function acquireLease(scopes: readonly string[], run: RecoveryRun): Promise<RecoveryResult | null> {
  const { leased: cluster } = run;
  // A run without scopes changes nothing in the cluster and needs no lease.
  if (scopes.every((scope) => run.grantedScopes.includes(scope))) return null;
  // Set first, so that the scopes are released even if the reply is lost.
  run.scopes = scopes;
  const answer = await attempt(run, 'scope', 'Acquire the lease', () =>
    acquireScopes({ cluster, scopes: [...scopes], holder: run.identity, ...getAncestors() }),
  );
  if ('ended' in answer) return answer.ended;
  if (answer.value.granted) return null;
  return run.ending('scope-held', `${answer.value.heldBy} is changing the same part of ${cluster}`);
}

/**
 * Acquires the scopes of an approved plan while `confirm` assesses again, and keeps them only if `isConfirmed`. If they are not granted,
 * `acquireLease` tries again and reports why.
 */
export async function withEarlyLease<T>(
  run: RecoveryRun,
  scopes: readonly string[],
  confirm: () => Promise<T>,
  isConfirmed: (outcome: T) => boolean,
): Promise<T> {
  const lease = { cluster: run.leased, scopes: [...scopes], holder: run.identity };
  // Set first, so that the scopes are released even if the reply is lost.
  run.scopes = scopes;
  const [outcome, answer] = await Promise.allSettled([confirm(), tryScopes({ ...lease, ...getAncestors() })]);
  if (outcome.status === 'fulfilled' && isConfirmed(outcome.value)) {
    if (answer.status === 'fulfilled' && answer.value.granted) run.grantedScopes = scopes;
    return outcome.value;
  }
  // A run that waits for an operator must not block other recoveries.
  await releaseScopes(lease);
  run.scopes = [];
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}

/** The ancestors of this recovery, whose scopes do not conflict with it. */
function getAncestors(): { readonly within?: readonly string[] } {
  const { parent, root } = workflowInfo();
  const ids = new Set([parent, root].flatMap((one) => one?.workflowId ?? []));
  return ids.size === 0 ? {} : { within: [...ids] };
}
