import { isCancellation } from '@temporalio/workflow';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Plan, PlanDraft } from '../../contracts/recovery/plan.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { type PlanOutcome, type PlanRequest, requestPlan } from './create-plan.ts';
import { type Continuation, runUntilResolved } from './execute.ts';
import { failureFacts } from './failure.ts';
import { setActivitySummary } from './journal.ts';
import { publishPlan } from './open-runs.ts';
import { verifyOutcome } from './outcome.ts';
import type { RecoveryRun } from './recovery-run.ts';
import type { Scenario } from './scenario.ts';

export interface PlanningOptions {
  /** Whether it has a parent. A client cannot fake this. */
  readonly isPart: boolean;
  /** The parent's approval covers this recovery and its data loss, whatever its plan is. */
  readonly agreed: boolean;
  /** The hash of the plan that was approved before continue-as-new or a migration. */
  readonly approved: string | null;
  /** An earlier release was waiting for approval, so an upgrade must not start the recovery. */
  readonly wasAsked: boolean;
  /** Called before an assessment that an operator's retry or a changed plan has caused. May continue as new. */
  readonly beforeRepeating: (approved: string | null) => Continuation;
}

/** Assesses, plans and asks for approval, until a fresh assessment gives the approved plan. */
export async function planAndApprove<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  admitted: Admitted<Input>,
  run: RecoveryRun,
  { isPart, agreed, approved: approvedEarlier, wasAsked, beforeRepeating }: PlanningOptions,
): Promise<{ work: Work } | { result: RecoveryResult }> {
  const { settings } = admitted;
  let approved = approvedEarlier;
  let approvedFacts: Facts | undefined;
  let mustAsk = wasAsked;
  for (;;) {
    run.journal.enter('assessing');
    await run.gate.pass();
    const namesOpenRuns = !isPart && approved === null;
    const request = {
      ...createPlanRequest(scenario, admitted, run, approvedFacts),
      ...(namesOpenRuns && { namesOpenRuns }),
    };
    const assess = () => requestPlan(scenario, request, run.context(settings));
    const assessed = await attempt(run, 'assess', 'Assessment', assess, () => beforeRepeating(approved));
    if ('ended' in assessed) return { result: assessed.ended };
    const outcome: PlanOutcome<Facts, Work> = assessed.value;
    if (outcome.outcomeScope) run.journal.state.outcomeScope = outcome.outcomeScope;
    if (outcome.kind !== 'proceed') return { result: await endWithoutPlan(outcome, run) };
    const { work, plan, because, approvalBecause } = outcome;
    if (approved === plan.hash) {
      // A migration may have known only the hash.
      if (run.journal.state.plan?.hash !== approved) run.journal.setPlan(plan);
      return { work };
    }
    if (approved !== null) {
      run.journal.note('The cluster changed after the plan was approved, so a new plan was created');
    }
    const result = proposePlan(outcome, admitted, run);
    if (result !== null) return { result };
    if (!isPart) publishPlan(scenario.scopes(work), plan);
    const { planHash: seen } = admitted.input;
    if (isPart && seen === plan.hash && !request.lostRunUnknown) return { work };
    const drifted = noteUnexpectedPlan(plan, admitted, run);
    if (!drifted && !mustAsk && !needsApproval(admitted, { ...plan, approvalBecause }, because, agreed))
      return { work };
    run.journal.enter('awaiting-approval');
    const refused = await run.askFor();
    if (run.isPlanDoubted) {
      [approved, approvedFacts, mustAsk] = [null, undefined, true];
      continue;
    }
    if (refused !== null) return { result: run.ending(refused.code, refused.message) };
    // The first approval is confirmed in this run, which has the approved facts.
    const continuation = approved === null ? null : beforeRepeating(plan.hash);
    if (continuation !== null) await continuation;
    approved = plan.hash;
    approvedFacts = outcome.facts;
  }
}

export function createPlanRequest<Input extends RecoveryInput, Facts>(
  { slug }: Pick<PlanRequest<Input, Facts>, 'slug'>,
  admitted: Admitted<Input>,
  run: RecoveryRun,
  approved: Facts | undefined,
): PlanRequest<Input, Facts> {
  return { slug, admitted, approved, lostRunUnknown: run.journal.state.lostRunUnknown === true };
}

/** Shows the plan. Returns the result if the run ends with it. */
export function proposePlan(
  {
    plan,
    reason,
    unmet,
  }: Pick<Extract<PlanOutcome<unknown, unknown>, { kind: 'proceed' }>, 'plan' | 'reason' | 'unmet'>,
  { input }: Admitted<RecoveryInput>,
  run: RecoveryRun,
): RecoveryResult | null {
  run.journal.adopt(plan);
  run.journal.note(`Reason: ${reason}`);
  // Checked before a dry run ends, so that it shows how the real run would end.
  if (unmet !== null) return run.ending('precondition-unmet', unmet.message, unmet.next);
  return input.dryRun ? { status: 'planned', planHash: plan.hash, summary: plan.summary } : null;
}

/** Returns whether the input names another plan. */
export function noteUnexpectedPlan({ hash }: Plan, { input }: Admitted<RecoveryInput>, run: RecoveryRun): boolean {
  const { planHash = hash } = input;
  if (planHash !== hash) run.journal.note(`The plan differs from the expected plan ${planHash.slice(0, 12)}`);
  return planHash !== hash;
}

/** If the scenario found nothing to repair, that is a good result only if the applications work. */
export async function endWithoutPlan(
  outcome: Exclude<PlanOutcome<unknown, unknown>, { kind: 'proceed' }>,
  run: RecoveryRun,
): Promise<RecoveryResult> {
  const { code, message } = outcome;
  run.remark(outcome);
  if (outcome.kind === 'refuse') return run.ending(code, message, outcome.next);
  await verifyOutcome(run, 'unchanged', []);
  const { problems } = run.journal.state;
  if (problems.length === 0) return run.ending(code, message);
  run.journal.note(`Nothing was changed, because this scenario found nothing to repair: ${message}`);
  return { status: 'partial', problems: [...problems] };
}

/** Whether the plan needs an operator's approval. `because` is the reason that the data loss or the scenario gives. */
export function needsApproval(
  { input }: Pick<Admitted<RecoveryInput>, 'input'>,
  draft: Pick<PlanDraft, 'approvedByStep'> & { readonly approvalBecause?: string | undefined },
  because: string | null,
  partOfPlan: boolean,
): boolean {
  if (draft.approvedByStep === true) return false;
  if (draft.approvalBecause !== undefined) return true;
  if (partOfPlan) return false;
  return input.approval === 'required' || because !== null;
}

/**
 * Calls until it succeeds. A refusal or nothing-to-do code becomes the result; any other error waits for an operator.
 */
export async function attempt<T>(
  run: RecoveryRun,
  id: string,
  title: string,
  call: () => Promise<T>,
  beforeRetry?: () => Continuation,
): Promise<{ value: T } | { ended: RecoveryResult }> {
  setActivitySummary(title);
  let ended: RecoveryResult | null = null;
  const value = await runUntilResolved<T | null>(
    id,
    title,
    ['retry', 'abort'],
    run,
    async () => {
      try {
        return await call();
      } catch (error) {
        const { ends, code, message, next } = failureFacts(error);
        if (isCancellation(error) || !ends) throw error;
        ended = run.ending(code, message, next);
        return null;
      }
    },
    beforeRetry,
  );
  return ended === null ? { value: value as T } : { ended };
}
