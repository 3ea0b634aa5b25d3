import { isCancellation, patched } from '@temporalio/workflow';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { PlanDraft } from '../../contracts/recovery/plan.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { doing } from './current-step.ts';
import { untilSettled } from './execute.ts';
import { failureFacts } from './failure.ts';
import { plannedBy } from './plan-of.ts';
import type { RecoveryRun } from './recovery-run.ts';
import type { Scenario } from './scenario.ts';

/** How a recovery stands to the plan of another one that started it. */
export interface PartOfPlan {
  /** Whether another recovery started it at all. Nobody who merely starts recoveries can bring that about. */
  readonly isPart: boolean;
  /** The other plan was agreed to with all its parts and with what they lose, whatever they find. */
  readonly agreed: boolean;
}

/** Assess and plan, and ask until the plan that is approved is the plan that the facts still give. */
export async function agree<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  admitted: Admitted<Input>,
  run: RecoveryRun,
  { isPart, agreed }: PartOfPlan,
): Promise<{ work: Work } | { result: RecoveryResult }> {
  const { settings } = admitted;
  let approvedHash: string | null = null;
  for (;;) {
    run.journal.enter('assessing');
    await run.gate.pass();
    const assessed = await attempt(run, 'assess', 'Assessment', () => scenario.assess(admitted, run.context(settings)));
    if ('ended' in assessed) return { result: assessed.ended };
    const verdict = scenario.decide(admitted, assessed.value, Date.now());
    if (verdict.kind === 'refuse') return { result: run.ending(verdict.code, verdict.message, verdict.next) };
    if (verdict.kind === 'nothing-to-do') return { result: run.ending(verdict.code, verdict.message) };
    const { work } = verdict;
    const { lostRunUnknown } = run.journal.state;
    const draft = lostRunUnknown ? despiteUnknownRun(verdict.draft) : verdict.draft;
    const { plan, because, unmet } = plannedBy(scenario, { work, draft }, run.context(settings));
    if (plan.hash === approvedHash) return { work };
    if (approvedHash !== null) run.journal.note('The facts drifted from the approved plan: planned again');
    run.journal.adopt(plan);
    run.journal.note(`Reason: ${verdict.reason}`);
    // Before the end of a dry run: it shows how the real one would end.
    if (unmet !== null) return { result: run.ending('precondition-unmet', unmet) };
    if (admitted.input.dryRun) return { result: { status: 'planned', planHash: plan.hash, summary: draft.summary } };
    const { planHash: seen } = admitted.input;
    if (isPart && seen === plan.hash && !lostRunUnknown) return { work };
    const drifted = seen !== undefined && seen !== plan.hash;
    if (drifted) run.journal.note(`The facts give another plan than ${seen.slice(0, 12)}, which was seen before`);
    if (!drifted && !mustAsk(admitted, draft, because, agreed)) return { work };
    run.journal.enter('awaiting-approval');
    const refused = await run.askFor();
    if (refused !== null) return { result: run.ending(refused.code, refused.message) };
    approvedHash = plan.hash;
  }
}

/** A plan from the present state would misread what a lost run left half done, and only a person can rule that out. */
function despiteUnknownRun(draft: PlanDraft): PlanDraft {
  const doubt =
    "the checkpoints in the artefact bucket could not be read: make sure that no earlier run for this target was lost with Temporal's store";
  const approvalBecause = draft.approvalBecause === undefined ? doubt : `${draft.approvalBecause}; ${doubt}`;
  return { ...draft, approvalBecause };
}

/** Whether a person must agree to the plan; `because` is what `approvalBecause` says of it. */
export function mustAsk(
  { input }: Pick<Admitted<RecoveryInput>, 'input'>,
  draft: PlanDraft,
  because: string | null,
  partOfPlan: boolean,
): boolean {
  if (draft.approvedByStep === true) return false;
  if (draft.approvalBecause !== undefined) return true;
  if (partOfPlan) return false;
  return input.approval === 'required' || (because !== null && patched('recovery-point-asks'));
}

/** Calls until it succeeds; what is registered as a refusal or as nothing to do becomes a result, anything else out of retries waits for an operator. */
export async function attempt<T>(
  run: RecoveryRun,
  id: string,
  title: string,
  call: () => Promise<T>,
): Promise<{ value: T } | { ended: RecoveryResult }> {
  doing(title);
  let ended: RecoveryResult | null = null;
  const value = await untilSettled<T | null>(id, title, ['retry', 'abort'], run, async () => {
    try {
      return await call();
    } catch (error) {
      const { ends, code, message, next } = failureFacts(error);
      if (isCancellation(error) || !ends) throw error;
      ended = run.ending(code, message, next);
      return null;
    }
  });
  return ended === null ? { value: value as T } : { ended };
}
