import { mergeInitializations } from '../../contracts/ebs-timing.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import {
  describePrecondition,
  joinFixes,
  type Plan,
  type PlanDraft,
  type PlanStep,
  sumSeconds,
  type Verdict,
} from '../../contracts/recovery/plan.ts';
import { findEstimateBasis, type TimedRun } from '../../contracts/recovery/step-times.ts';
import { hashJson } from '../../lib/canonical-json.ts';
import { duration } from '../../lib/text.ts';
import { withLearnedDuration } from './eta.ts';
import { flags } from './flags.ts';
import type { Scenario, ScenarioContext, Step } from './scenario.ts';

/**
 * The plan from the draft and the steps. The hash covers `identity` and the effect of each step. It covers no display text and no estimate,
 * so nothing of the draft.
 */
export function buildPlan(slug: string, identity: unknown, draft: PlanDraft, steps: readonly Step[]): Plan {
  const lines = steps.map(planLine);
  const created = mergeInitializations(steps.flatMap(({ initialization }) => initialization ?? []));
  const isBilled = Boolean(created.initialization?.billedGiB);
  const stop = steps.findLastIndex(({ precedesDowntime }) => precedesDowntime) + 1;
  const assumptions = steps.flatMap(({ assumption }) => assumption ?? []);
  const isCurrent = flags.planHasCurrentFields.isOn();
  return {
    ...draft,
    // Only the steps know the rates. A draft also knows of Fast Snapshot Restore, and of the volumes that others create.
    ...((isBilled || draft.initialization === undefined) && created),
    ...(stop > 0 && { downtimeSeconds: sumSeconds(lines.slice(stop)) }),
    ...(assumptions.length > 0 && { assumptions }),
    preconditions: draft.preconditions.map(({ fix, problem, ...rest }) =>
      rest.met ? rest : { ...rest, ...(isCurrent && { problem }), ...(fix !== undefined && { fix }) },
    ),
    hash: hashJson({ slug, identity, steps: lines.map(identifyStep), ...(isBilled && { isBilled }) }),
    steps: lines,
    recoveryTimeSeconds: sumSeconds(lines),
  };
}

/** Whether two plans have the same steps with the same effects, however they are worded. */
export function haveSameSteps(left: Pick<Plan, 'steps'>, right: Pick<Plan, 'steps'>): boolean {
  return hashJson(left.steps.map(identifyStep)) === hashJson(right.steps.map(identifyStep));
}

function identifyStep({ id, effect, undo, pointOfNoReturn }: PlanStep) {
  return { id, effect, hasUndo: undo !== null, isPointOfNoReturn: pointOfNoReturn !== null };
}

/** A scenario's input and the facts that it found. */
export interface Assessment<Input extends RecoveryInput, Facts> {
  readonly input: Input;
  readonly facts: Facts;
}

export function identifyWork<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  work: Work,
  { input, facts }: Assessment<Input, Facts>,
): unknown {
  return scenario.identify === undefined ? work : scenario.identify(work, facts, input);
}

export interface Planned {
  readonly plan: Plan;
  /** Why approval is required regardless of the policy; null if the policy decides. */
  readonly because: string | null;
  /** The unmet blocking preconditions; null if there are none. */
  readonly unmet: { readonly message: string; readonly next: string | undefined } | null;
}

export function buildScenarioPlan<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  { work, draft, reason }: Pick<Extract<Verdict<Work>, { kind: 'proceed' }>, 'work' | 'draft' | 'reason'>,
  assessment: Assessment<Input, Facts>,
  context: ScenarioContext,
  earlierRuns?: readonly TimedRun[],
): Planned {
  const because = approvalBecause(draft, context.settings.targets.recoveryPointSeconds);
  const asked = because === null ? draft : { ...draft, approvalBecause: because };
  const shape = {
    scenario: scenario.slug,
    target: scenario.target(assessment.input),
    children: draft.children?.length ?? 0,
  };
  const steps = scenario
    .steps(work, scenario.memory(work), context)
    .map((step) => withLearnedDuration(step, shape, earlierRuns ?? []));
  const built = buildPlan(scenario.slug, identifyWork(scenario, work, assessment), asked, steps);
  const plan = {
    ...built,
    scenario: scenario.slug,
    problem: draft.problem ?? reason,
    ...(earlierRuns && { estimateBasis: findEstimateBasis(steps) }),
  };
  const unmet = draft.preconditions.filter(({ met, blocking }) => blocking && !met);
  const description = unmet.map(describePrecondition).join('; ');
  return { plan, because, unmet: unmet.length === 0 ? null : { message: description, next: joinFixes(unmet) } };
}

export function planLine(step: Step): PlanStep {
  return {
    id: step.id,
    title: step.title,
    target: step.target,
    effect: step.effect,
    undo: step.undo?.title ?? null,
    expectedSeconds: step.expectedSeconds,
    pointOfNoReturn: step.pointOfNoReturn ?? null,
    ...(step.concurrent && { concurrent: true }),
    ...(flags.planHasCurrentFields.isOn() && describeStep(step)),
  };
}

function describeStep(step: Step): Partial<PlanStep> {
  const { title, label = title, deletes, undoRecreates, isOfWave, startsUnplannedChildren, downtime } = step;
  return {
    label,
    ...(step.defaultSeconds !== undefined && { defaultSeconds: step.defaultSeconds }),
    ...(step.timedAs && { timedAs: step.timedAs }),
    ...(deletes && { deletes }),
    ...(undoRecreates && { undoRecreates }),
    ...(isOfWave && { isOfWave }),
    ...(startsUnplannedChildren && { startsUnplannedChildren }),
    ...(downtime && { downtime }),
  };
}

/** Why approval is required regardless of the policy; null if the policy decides. */
export function approvalBecause(
  { approvalBecause: own, recoveryPoint }: PlanDraft,
  targetSeconds: number | null,
): string | null {
  const reasons = own === undefined ? [] : [own];
  if (targetSeconds !== null && recoveryPoint.ifLostNow !== true) {
    const { seconds, basis } = recoveryPoint;
    if (seconds === null)
      reasons.push(`the data loss is unknown (${basis}), and the RPO target is ${duration(targetSeconds)}`);
    else if (seconds > targetSeconds)
      reasons.push(`the data loss of ${duration(seconds)} exceeds the RPO target of ${duration(targetSeconds)}`);
  }
  return reasons.length === 0 ? null : reasons.join('; ');
}
