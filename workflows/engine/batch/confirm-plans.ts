/**
 * Confirms the plans of many child recoveries in one activity, whose reads they share. A child then becomes a member of
 * the batch. One that needs an operator, or whose plan has changed, plans again.
 */
import { isCancellation, workflowInfo } from '@temporalio/workflow';
import type { Slug } from '../../../contracts/catalogue.ts';
import type { Admitted, RecoveryInput } from '../../../contracts/recovery/input.ts';
import { formats } from '../../../errors/formats.ts';
import type { ContinueAsNewState, ExecutionState } from '../carry.ts';
import { createPlan } from '../create-plan.ts';
import { Journal, newJournal } from '../journal.ts';
import { needsApproval } from '../plan-and-approve.ts';
import { callDirectActivity } from '../planner.ts';
import { admitRecovery, findLostRun } from '../retries.ts';
import type { Scenario, ScenarioContext } from '../scenario.ts';

export interface BatchRequest {
  readonly slug: Slug;
  readonly members: readonly { readonly workflowId: string; readonly input: RecoveryInput }[];
}

/**
 * Each state is stored in the parent's history, compressed to about a fifth. Temporal allows 50 MiB in all, and 4 MiB for the children that
 * start together.
 */
const limits = { historyBytes: 30 * 1024 ** 2, stateLength: 100_000 } as const;

/** With which a parent starts a member of its batch. */
export type MemberState = ContinueAsNewState & ExecutionState;

/** The state with which each member starts; null if it must plan again. */
export async function requestBatch(
  request: BatchRequest,
  context: ScenarioContext,
): Promise<readonly (MemberState | null)[]> {
  if (workflowInfo().historySize > limits.historyBytes) return [];
  try {
    const { value } = await callDirectActivity<(MemberState | null)[]>('planBatch', request, context);
    const { runId: parentRunId } = workflowInfo();
    return value.map((state) => state && { ...state, parentRunId, awaitsHandOver: true });
  } catch (error) {
    if (isCancellation(error)) throw error;
    return [];
  }
}

/** The body of the `planBatch` activity. */
export function planBatch(
  scenario: Scenario<RecoveryInput, unknown, unknown, unknown>,
  { slug, members }: BatchRequest,
  context: ScenarioContext,
): Promise<(MemberState | null)[]> {
  const confirm = async ({ workflowId, input }: BatchRequest['members'][number]): Promise<MemberState | null> => {
    const admitted: Admitted<RecoveryInput> = await admitRecovery({ slug, input: { ...input } });
    const { settings } = admitted;
    const place = { region: settings.region, bucket: settings.artefactBucket, cluster: input.cluster, workflowId };
    const hasCheckpoints = scenario.checkpointed && settings.checkpoints;
    const own = { ...context, workflowId, settings, isPart: true, isConfirmation: true } as const;
    const [lost, outcome] = await Promise.all([
      hasCheckpoints ? findLostRun(place) : null,
      createPlan(scenario, { slug, admitted, lostRunUnknown: false }, own),
    ]);
    if (lost !== null || outcome.kind !== 'proceed' || outcome.unmet !== null) return null;
    const { plan, work, reason, because, approvalBecause, outcomeScope } = outcome;
    const isApproved =
      input.planHash === undefined
        ? !needsApproval(admitted, { ...plan, approvalBecause }, because, input.approval === 'automatic')
        : input.planHash === plan.hash;
    if (!isApproved) return null;

    const journal = new Journal(newJournal(Date.now()), Date.now, () => {});
    journal.adopt(plan);
    journal.note(`Reason: ${reason}`);
    const state: MemberState = {
      ...{ version: formats['recovery-state'].current, admitted, work, memory: scenario.memory(work), scopes: [] },
      undo: { registered: [], committed: null },
      journal: {
        ...{ ...journal.state, isBatched: true },
        ...(hasCheckpoints && { checkpoints: 'kept' }),
        ...(outcomeScope && { outcomeScope }),
      },
    };
    return JSON.stringify(state).length > limits.stateLength ? null : state;
  };
  // The child meets the same failure, and asks an operator.
  const orNull = (error: unknown): Promise<null> =>
    isCancellation(error) ? Promise.reject(error) : Promise.resolve(null);
  return Promise.all(members.map((member) => confirm(member).catch(orNull)));
}
