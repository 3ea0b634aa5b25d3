import { isCancellation } from '@temporalio/workflow';
import type { FailingObject } from '../../activities/kubernetes/health/contract.ts';
import type { OutcomeScope } from '../../activities/kubernetes/outcome/contract.ts';
import type { S3Activities } from '../../activities/storage/reports/contract.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import type { Advice } from '../../contracts/recovery/advice.ts';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { PlanDraft, Verdict } from '../../contracts/recovery/plan.ts';
import type { Remarks } from '../../contracts/recovery/result.ts';
import type { TimedRun } from '../../contracts/recovery/step-times.ts';
import type { Code } from '../../errors/codes.ts';
import { formatList } from '../../lib/text.ts';
import { buildScenarioPlan, type Planned } from './build-plan.ts';
import { findDirectRuntime, proxyReads } from './direct-calls.ts';
import { failureFacts } from './failure.ts';
import { flags } from './flags.ts';
import { findOpenRuns, warnOfOpenRuns } from './open-runs.ts';
import { withOutline } from './outline.ts';
import { callPlanner } from './planner.ts';
import { tryRead } from './retries.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';

/** A plan does not wait for a slow bucket. */
const { readStepTimes } = proxyReads<S3Activities>({
  scheduleToCloseTimeout: '2 seconds',
  retry: { maximumAttempts: 1 },
});

export interface PlanRequest<Input extends RecoveryInput, Facts> {
  readonly slug: Slug;
  readonly admitted: Admitted<Input>;
  /** The checkpoints could not be read. */
  readonly lostRunUnknown: boolean;
  readonly approved?: Facts | undefined;
  readonly fromHosts?: Facts | undefined;
  /** The plan may be shown to an operator, so it names the other runs on its targets. */
  readonly namesOpenRuns?: boolean;
}

/** Everything that the workflow needs from one assessment. JSON only. */
export type PlanOutcome<Facts, Work> = { readonly outcomeScope?: OutcomeScope | null | undefined } & (
  | ({ readonly kind: 'refuse'; readonly code: Code; readonly message: string } & Partial<Advice> & Remarks)
  | ({ readonly kind: 'nothing-to-do'; readonly code: Code; readonly message: string } & Remarks)
  | (Planned & {
      readonly kind: 'proceed';
      readonly reason: string;
      readonly work: Work;
      /** The scenario's own reason for an approval, which a parent's approval does not cover. */
      readonly approvalBecause?: string | undefined;
      /** Only for a scenario that reuses them. */
      readonly facts?: Facts;
    })
);

/** Plans in the `planRecovery` activity, or else in the workflow. */
export async function requestPlan<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  request: PlanRequest<Input, Facts>,
  context: ScenarioContext,
): Promise<PlanOutcome<Facts, Work>> {
  if (!scenario.plansInActivity) return createPlan(scenario, request, context);
  const fromHosts = await scenario.assessHosts?.(request.admitted, context);
  return callPlanner('planRecovery', (own) => createPlan(scenario, own, context), { ...request, fromHosts }, context);
}

/** Assesses, decides, and hashes the plan. Changes nothing. */
export async function createPlan<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { admitted, lostRunUnknown, approved, fromHosts, namesOpenRuns }: PlanRequest<Input, Facts>,
  context: ScenarioContext,
): Promise<PlanOutcome<Facts, Work>> {
  const leased = scenario.actsOn?.(admitted.input) ?? admitted.input.cluster;
  const openRuns =
    namesOpenRuns && findDirectRuntime() ? findOpenRuns(leased, context.workflowId).catch(() => []) : null;
  // The times of single runs say little about a member of a batch.
  const isEstimated = findDirectRuntime() && flags.planHasCurrentFields.isOn() && !context.isConfirmation;
  const earlierRuns = isEstimated ? findEarlierRuns(admitted) : undefined;
  let facts: Facts;
  try {
    facts = await scenario.assess(admitted, context, approved, fromHosts);
  } catch (error) {
    const { ends, code, message, next } = failureFacts(error);
    if (isCancellation(error) || !ends) throw error;
    return { kind: 'refuse', code, message, next };
  }
  const decided = scenario.decide(admitted, facts, Date.now());
  const verdict = scenario.dryRun ? await withDryRun(scenario, decided, context) : decided;
  if (verdict.kind === 'refuse') return verdict;
  const outcomeScope = scenario.outcomeScope?.(admitted.input, facts, verdict.kind === 'proceed' ? verdict.work : null);
  if (verdict.kind === 'nothing-to-do') return { ...verdict, outcomeScope };
  const { kind, work, reason } = verdict;
  const childIds = verdict.draft.children?.map(({ workflowId }) => workflowId) ?? [];
  const own = { workflowId: context.workflowId, scopes: scenario.scopes(work), childIds };
  const others = openRuns === null ? [] : warnOfOpenRuns(await openRuns, own);
  const warned = {
    ...verdict.draft,
    warnings: [...others, ...verdict.draft.warnings, ...warnOfFailing(outcomeScope?.failingBefore)],
  };
  const draft = lostRunUnknown ? requireApprovalForUnknownRun(warned) : warned;
  const planned = buildScenarioPlan(
    scenario,
    { work, draft, reason },
    { ...admitted, facts },
    context,
    await earlierRuns,
  );
  return {
    ...planned,
    plan: withOutline(planned.plan, scenario, work, facts, admitted),
    ...{ kind, work, reason, outcomeScope, approvalBecause: draft.approvalBecause },
    ...(scenario.reusesFacts && { facts }),
  };
}

/** Without them, the estimate is a guess. */
function findEarlierRuns({ input: { cluster }, settings }: Admitted<RecoveryInput>): Promise<readonly TimedRun[]> {
  return readStepTimes({ cluster, region: settings.region, bucket: settings.artefactBucket }).catch(() => []);
}

/** A dry run that gets no answer is no reason to refuse. */
export async function withDryRun<Work>(
  { dryRun }: Pick<Scenario<never, never, Work, never>, 'dryRun'>,
  verdict: Verdict<Work>,
  context: ScenarioContext,
): Promise<Verdict<Work>> {
  if (dryRun === undefined || verdict.kind !== 'proceed' || !flags.planIsDryRun.isOn()) return verdict;
  const { work, draft } = verdict;
  const read = await tryRead(() => dryRun(work, context));
  const added =
    read.kind === 'answer'
      ? read.answer
      : [
          {
            name: 'the dry run could be made',
            problem: 'the dry run failed',
            blocking: false,
            met: false,
            detail: read.because,
            fix: read.next,
          },
        ];
  return { ...verdict, draft: { ...draft, preconditions: [...draft.preconditions, ...added] } };
}

/** A new plan could misread the half-finished changes of a lost run, and only an operator can rule that out. */
function requireApprovalForUnknownRun(draft: PlanDraft): PlanDraft {
  const doubt =
    "the checkpoints in the artefact bucket could not be read: confirm that no earlier run for this target was lost with Temporal's store. While the bucket is unreachable, definitions are saved in the workflow history instead";
  const approvalBecause = draft.approvalBecause === undefined ? doubt : `${draft.approvalBecause}; ${doubt}`;
  return { ...draft, approvalBecause };
}

function warnOfFailing(failing: readonly FailingObject[] = []): string[] {
  if (failing.length === 0) return [];
  const names = formatList(failing.map(({ target, cause }) => `${target} (${cause})`));
  return [`Already failing before the loss, so the result does not depend on them: ${names}`];
}
