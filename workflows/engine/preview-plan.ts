import { isCancellation } from '@temporalio/workflow';
import type { FailingObject } from '../../activities/kubernetes/health/contract.ts';
import type { PlacedVolume } from '../../activities/kubernetes/volumes/contract.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import { mergeInitializations } from '../../contracts/ebs-timing.ts';
import { type Advice, mergeNextActions } from '../../contracts/recovery/advice.ts';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Plan, PlanDraft, UnplannedStep, Verdict } from '../../contracts/recovery/plan.ts';
import { listConsequences, type PlanConsequences } from '../../contracts/recovery/plan-summary.ts';
import { type Code, entryOf } from '../../errors/codes.ts';
import { buildScenarioPlan } from './build-plan.ts';
import { withDryRun } from './create-plan.ts';
import { failureFacts } from './failure.ts';
import { withOutline } from './outline.ts';
import { callPlanner } from './planner.ts';
import { admitRecovery } from './retries.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';

/** What a recovery would do if it were started now. */
export type PlanPreview =
  | {
      readonly kind: 'planned';
      readonly failingBefore?: readonly FailingObject[];
      readonly plan: Omit<Plan, 'steps'>;
      readonly consequences?: PlanConsequences;
      readonly volumes?: readonly PlacedVolume[];
    }
  | { readonly kind: 'nothing-to-do'; readonly code: Code; readonly message: string }
  | ({ readonly kind: 'refused'; readonly code: Code; readonly message: string } & Advice);

/**
 * Assesses and plans a scenario inside another workflow, without changing anything.
 */
export function previewPlan<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  input: Input,
  context: ScenarioContext,
): Promise<PlanPreview> {
  const preview = () => previewWithFacts(scenario, input, context, () => {});
  if (!scenario.plansInActivity) return preview();
  return callPlanner('previewRecovery', preview, { slug: scenario.slug, input }, context);
}

/** For a scenario that previews itself. Only workflow code of this release calls it, so the planner always runs as an activity. */
export function previewBySlug(slug: Slug, input: RecoveryInput, context: ScenarioContext): Promise<PlanPreview> {
  const refuse = (): Promise<PlanPreview> => Promise.reject(new Error(`a preview of ${slug} needs its scenario`));
  return callPlanner('previewRecovery', refuse, { slug, input }, context);
}

/** Like `previewPlan`, and `look` receives the facts. Call it inside a planner, unless the scenario plans in the workflow. */
export async function previewWithFacts<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  input: Input,
  context: ScenarioContext,
  look: (facts: Facts) => void,
): Promise<PlanPreview> {
  try {
    const request = { slug: scenario.slug, input: input as unknown as Record<string, unknown> };
    const admitted = (await admitRecovery(request)) as Admitted<Input>;
    const own = { ...context, settings: admitted.settings, isPreview: true } as const;
    const facts = await scenario.assess(admitted, own);
    look(facts);
    const decided = scenario.decide(admitted, facts, Date.now());
    const verdict = scenario.dryRun ? await withDryRun(scenario, decided, own) : decided;
    return previewVerdict(scenario, admitted, facts, verdict, own);
  } catch (error) {
    const { ends, code, message, next } = failureFacts(error);
    if (isCancellation(error) || !ends) throw error;
    return toEndedPreview(code, message, next);
  }
}

function previewVerdict<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  admitted: Admitted<Input>,
  facts: Facts,
  verdict: Verdict<Work>,
  context: ScenarioContext,
): PlanPreview {
  if (verdict.kind === 'nothing-to-do') return toEndedPreview(verdict.code, verdict.message);
  if (verdict.kind === 'refuse')
    return { ...toEndedPreview(verdict.code, verdict.message, verdict.next), ...mergeNextActions([verdict]) };
  const { plan: whole, unmet } = buildScenarioPlan(scenario, verdict, { input: admitted.input, facts }, context);
  if (unmet !== null) return toEndedPreview('precondition-unmet', unmet.message, unmet.next);
  const { steps: _steps, ...plan } = withOutline(whole, scenario, verdict.work, facts, admitted);
  const { failingBefore } = scenario.outcomeScope?.(admitted.input, facts, verdict.work) ?? {};
  const volumes = scenario.listPlacedVolumes?.(verdict.work) ?? [];
  return {
    kind: 'planned',
    plan,
    consequences: listConsequences(whole),
    ...(failingBefore && { failingBefore }),
    ...(volumes.length > 0 && { volumes }),
  };
}

/** The fields of a parent's draft that tell the approver what its child recoveries delete and cannot roll back. Pure. */
export function describeChildren(
  children: readonly { readonly workflowId: string; readonly preview: PlanPreview }[],
  unplanned: readonly UnplannedStep[] = [],
): Pick<PlanDraft, 'children' | 'unplanned' | 'initialization'> {
  return {
    ...mergeInitializations(
      children.flatMap(({ preview }) => (preview.kind === 'planned' && preview.plan.initialization) || []),
    ),
    children: children.flatMap(({ workflowId, preview }) => {
      if (preview.kind !== 'planned') return [];
      const { plan, consequences = { deletions: [], irreversible: [], unplanned: [workflowId] } } = preview;
      return [{ workflowId, problem: plan.problem ?? plan.summary, ...consequences }];
    }),
    unplanned,
  };
}

function toEndedPreview(code: Code, message: string, next: string = entryOf(code).next): PlanPreview {
  return entryOf(code).kind === 'nothing-to-do'
    ? { kind: 'nothing-to-do', code, message }
    : { kind: 'refused', code, message, next };
}

export function addWarnings(preview: PlanPreview, warnings: readonly string[]): PlanPreview {
  if (preview.kind !== 'planned') return preview;
  return { ...preview, plan: { ...preview.plan, warnings: [...warnings, ...preview.plan.warnings] } };
}
