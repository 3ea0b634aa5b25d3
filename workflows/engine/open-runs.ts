/** Other runs on the same targets, which a plan names before it is approved. */

import { upsertMemo } from '@temporalio/workflow';
import type { CoordinationActivities, OpenRun } from '../../activities/coordination/contract.ts';
import { findGivingWay } from '../../contracts/catalogue.ts';
import { overlaps } from '../../contracts/lease/contract.ts';
import type { Plan } from '../../contracts/recovery/plan.ts';
import type { ListedMemo } from '../../contracts/recovery/search-attributes.ts';
import { plural } from '../../lib/text.ts';
import { proxyReads } from './direct-calls.ts';
import { flags } from './flags.ts';
import { reading, tryRead } from './retries.ts';

/** A plan does not wait for a slow visibility store. */
const { listOpenRuns } = proxyReads<CoordinationActivities>({ ...reading, scheduleToCloseTimeout: '3 seconds' });

/** A memo is returned in every listing. */
const limits = { scopes: 100, summary: 300 } as const;
const maxNamed = 5;

/** Lets the plans of other runs name this one. */
export function publishPlan(scopes: readonly string[], { summary }: Plan): void {
  if (scopes.length === 0 || !flags.planPublishesScopes.isOn()) return;
  const planned = { scopes: scopes.length > limits.scopes ? [''] : scopes, summary: summary.slice(0, limits.summary) };
  upsertMemo({ planned } satisfies ListedMemo);
}

/** For a planner. Empty if they cannot be listed: the lease keeps runs apart in any case. */
export async function findOpenRuns(cluster: string, ownId: string): Promise<readonly OpenRun[]> {
  const read = await tryRead(() => listOpenRuns({ cluster }));
  return read.kind === 'answer' ? read.answer.filter(({ workflowId }) => workflowId !== ownId) : [];
}

/** `childIds`: the child recoveries of the plan. Pure. */
export function warnOfOpenRuns(
  runs: readonly OpenRun[],
  own: { readonly workflowId: string; readonly scopes: readonly string[]; readonly childIds: readonly string[] },
): string[] {
  const isRecovery = findGivingWay(own.workflowId) === null;
  const lines = runs.flatMap(({ workflowId, scopes, summary, awaitsApproval }) => {
    const isChild = own.childIds.includes(workflowId);
    if (!isChild && !scopes.some((theirs) => own.scopes.some((ours) => overlaps(theirs, ours)))) return [];
    const givingWay = isRecovery ? findGivingWay(workflowId) : null;
    if (givingWay !== null)
      return givingWay === 'ignore' || awaitsApproval ? [] : `${workflowId} gives way: it is cancelled first`;
    if (!awaitsApproval)
      return `${workflowId} is changing the same target (${summary}), so this plan is refused while it runs. Follow it: rekindle watch ${workflowId}`;
    const effect = isChild
      ? 'Approving this plan cancels that run and takes over its work'
      : 'If this plan is approved, that run is assessed again afterwards';
    return `${workflowId} awaits approval for the same target: ${summary}. ${effect}. To approve that run instead: rekindle approve ${workflowId}`;
  });
  const more = lines.length - maxNamed;
  return more > 0
    ? [...lines.slice(0, maxNamed), `${plural(more, 'further open run')} on the same targets: rekindle list`]
    : lines;
}
