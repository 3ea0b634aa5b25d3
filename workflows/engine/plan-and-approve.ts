import { isCancellation, patched } from '@temporalio/workflow';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Plan, PlanDraft } from '../../contracts/recovery/plan.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import type { Code } from '../../errors/codes.ts';
import { hashJson } from '../../lib/canonical-json.ts';
import { buildScenarioPlan, haveSameSteps, identifyWork } from './build-plan.ts';
import { type Continuation, runUntilResolved } from './execute.ts';
import { failureFacts } from './failure.ts';
import { setActivitySummary } from './journal.ts';
import { type ActivityCall, logActivities } from './legacy/activity-log.ts';
import { findLegacyPlan, isReplayingLegacyPlan } from './legacy/legacy-plans.ts';
import { verifyOutcome } from './outcome.ts';
import type { RecoveryRun } from './recovery-run.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';

export interface PlanningOptions {
  /** Whether it has a parent. A client cannot fake this. */
  readonly isPart: boolean;
  /** The parent's approval covers this recovery and its data loss, whatever its plan is. */
  readonly agreed: boolean;
  /** The plan that was approved before continue-as-new. */
  readonly approved: PlanHashes | null;
  /** Called before an assessment that an operator's retry or a changed plan has caused. May continue as new. */
  readonly beforeRepeating: (approved: PlanHashes | null) => Continuation;
}

/** Assesses, plans and asks for approval, until a fresh assessment gives the approved plan. */
export async function planAndApprove<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  admitted: Admitted<Input>,
  run: RecoveryRun,
  { isPart, agreed, approved: approvedEarlier, beforeRepeating }: PlanningOptions,
): Promise<{ work: Work } | { result: RecoveryResult }> {
  const { settings } = admitted;
  let approved = approvedEarlier;
  let approvedFacts: Facts | undefined;
  for (;;) {
    run.journal.enter('assessing');
    await run.gate.pass();
    const context = run.context(settings);
    const assess = () => logActivities(() => scenario.assess(admitted, context, approvedFacts));
    const assessed = await attempt(run, 'assess', 'Assessment', assess, () => beforeRepeating(approved));
    if ('ended' in assessed) return { result: assessed.ended };
    const { result: facts, calls } = assessed.value;
    const verdict = scenario.decide(admitted, facts, Date.now());
    if (verdict.kind === 'refuse') return { result: run.ending(verdict.code, verdict.message, verdict.next) };
    const scope = scenario.outcomeScope?.(admitted.input, facts, verdict.kind === 'proceed' ? verdict.work : null);
    if (scope) run.journal.state.outcomeScope = scope;
    if (verdict.kind === 'nothing-to-do') return { result: await endUnchanged(run, verdict.code, verdict.message) };
    const { work } = verdict;
    const { lostRunUnknown } = run.journal.state;
    const draft = lostRunUnknown ? requireApprovalForUnknownRun(verdict.draft) : verdict.draft;
    const { because, unmet, ...planned } = buildScenarioPlan(
      scenario,
      { work, draft, reason: verdict.reason },
      { ...admitted, facts },
      context,
    );
    const round = { admitted, context, facts, calls, work, plan: planned.plan };
    const hashes: PlanHashes = await resolveHashes(scenario, round, approved);
    if (approved !== null && isSamePlan(approved, hashes)) return { work };
    const plan = { ...planned.plan, hash: hashes.shown };
    if (approved !== null) {
      run.journal.note('The cluster changed after the plan was approved, so a new plan was created');
    }
    run.journal.adopt(plan);
    run.journal.note(`Reason: ${verdict.reason}`);
    // Checked before a dry run ends, so that it shows how the real run would end.
    if (unmet !== null) return { result: run.ending('precondition-unmet', unmet.message, unmet.next) };
    if (admitted.input.dryRun) return { result: { status: 'planned', planHash: plan.hash, summary: draft.summary } };
    const { planHash: seen } = admitted.input;
    if (isPart && seen === plan.hash && !lostRunUnknown) return { work };
    const drifted = seen !== undefined && seen !== plan.hash;
    if (drifted) run.journal.note(`The plan differs from the expected plan ${seen.slice(0, 12)}`);
    if (!drifted && !needsApproval(admitted, draft, because, agreed)) return { work };
    run.journal.enter('awaiting-approval');
    const refused = await run.askFor();
    if (refused !== null) return { result: run.ending(refused.code, refused.message) };
    // The first approval is confirmed in this run, which has the approved facts.
    const continuation = approved === null ? null : beforeRepeating(hashes);
    if (continuation !== null) await continuation;
    approved = hashes;
    approvedFacts = hashes.isReplayed ? undefined : facts;
  }
}

/** The scenario found nothing to repair. That is a good result only if the applications work. */
async function endUnchanged(run: RecoveryRun, code: Code, message: string): Promise<RecoveryResult> {
  await verifyOutcome(run, 'unchanged');
  const { problems } = run.journal.state;
  if (problems.length === 0) return run.ending(code, message);
  run.journal.note(`Nothing was changed, because this scenario found nothing to repair: ${message}`);
  return { status: 'partial', problems: [...problems] };
}

/** One assessment and its plan. */
interface Round<Input extends RecoveryInput, Facts, Work> {
  readonly admitted: Admitted<Input>;
  readonly context: ScenarioContext;
  readonly facts: Facts;
  readonly calls: readonly ActivityCall[];
  readonly work: Work;
  readonly plan: Plan;
}

export interface PlanHashes {
  /** The hash that an approver reads and sends. It is that of release 0.1.0 if the plan was first shown by that release. */
  readonly shown: string;
  /** The hash of this release; null if the plan has other steps than the one that `shown` stands for. */
  readonly current: string | null;
  /** Release 0.1.0 made this plan, and the workflow is replaying it. */
  readonly isReplayed: boolean;
}

/** A hash of release 0.1.0 is kept only for a plan that the same facts give there, and that does the same here. */
async function resolveHashes<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { admitted, context, facts, calls, work, plan }: Round<Input, Facts, Work>,
  approved: PlanHashes | null,
): Promise<PlanHashes> {
  const isReplayed = isReplayingLegacyPlan();
  const hashes = { shown: plan.hash, current: plan.hash, isReplayed };
  const expected = approved === null ? admitted.input.planHash : approved.isReplayed ? approved.shown : undefined;
  if (!isReplayed && (expected === undefined || expected === plan.hash)) return hashes;
  const legacy = await findLegacyPlan(scenario.slug, admitted, context, calls);
  if (legacy === null) return hashes;
  const hasSameSteps = haveSameSteps(legacy, plan);
  if (isReplayed) return { shown: legacy.hash, current: hasSameSteps ? plan.hash : null, isReplayed };
  if (legacy.hash !== expected || !hasSameSteps) return hashes;
  const hashWork = (one: Work) => hashJson(identifyWork(scenario, one, { ...admitted, facts }));
  return hashWork(legacy.work as Work) === hashWork(work) ? { ...hashes, shown: legacy.hash } : hashes;
}

/** A replay must decide as release 0.1.0 did, which compared only its own hashes. */
function isSamePlan(approved: PlanHashes, planned: PlanHashes): boolean {
  return planned.shown === approved.shown || (!planned.isReplayed && planned.current === approved.current);
}

/** A new plan could misread the half-finished changes of a lost run, and only an operator can rule that out. */
function requireApprovalForUnknownRun(draft: PlanDraft): PlanDraft {
  const doubt =
    "the checkpoints in the artefact bucket could not be read: confirm that no earlier run for this target was lost with Temporal's store. While the bucket is unreachable, definitions are saved in the workflow history instead";
  const approvalBecause = draft.approvalBecause === undefined ? doubt : `${draft.approvalBecause}; ${doubt}`;
  return { ...draft, approvalBecause };
}

/** Whether the plan needs an operator's approval. `because` is the reason that the data loss or the scenario gives. */
export function needsApproval(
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
