import { workflowInfo } from '@temporalio/workflow';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { attempt } from './plan-and-approve.ts';
import type { RecoveryRun } from './recovery-run.ts';
import { acquireScopes } from './retries.ts';

export async function acquireLease(scopes: readonly string[], run: RecoveryRun): Promise<RecoveryResult | null> {
  const { leased: cluster } = run;
  // A run without scopes changes nothing in the cluster and needs no lease.
  if (scopes.length === 0) return null;
  // Set first, so that the scopes are released even if the reply is lost.
  run.scopes = scopes;
  const answer = await attempt(run, 'scope', 'Acquire the lease', () =>
    acquireScopes({ cluster, scopes: [...scopes], holder: run.identity, ...getAncestors() }),
  );
  if ('ended' in answer) return answer.ended;
  if (answer.value.granted) return null;
  return run.ending('scope-held', `${answer.value.heldBy} is changing the same part of ${cluster}`);
}

/** The ancestors of this recovery, whose scopes do not conflict with it. */
function getAncestors(): { readonly within?: readonly string[] } {
  const { parent, root } = workflowInfo();
  const ids = new Set([parent, root].flatMap((one) => one?.workflowId ?? []));
  return ids.size === 0 ? {} : { within: [...ids] };
}
