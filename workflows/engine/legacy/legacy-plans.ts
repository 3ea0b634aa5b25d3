/**
 * Release 0.1.0 hashed display text and did not store the hash. A frozen copy of its planner recomputes that hash from the activity results
 * of the current assessment, so no current wording is involved. See docs/decisions/plan-hash-covers-data.md.
 */
import { patched } from '@temporalio/workflow';
import type { Admitted, RecoveryInput } from '../../../contracts/recovery/input.ts';
import { readOnlyContext, type ScenarioContext } from '../scenario.ts';
import type { ActivityCall } from './activity-log.ts';
import { hashLayer, type LegacyPlan, planScenario } from './planner.generated.js';
import { withLoggedResults } from './workflow-api.ts';

/** True while the workflow replays a plan that release 0.1.0 made. */
export function isReplayingLegacyPlan(): boolean {
  return !patched('plan-hash-covers-data');
}

/** The plan that release 0.1.0 creates from these activity results; null if it creates none. */
export function findLegacyPlan(
  slug: string,
  admitted: Admitted<RecoveryInput>,
  context: ScenarioContext,
  calls: readonly ActivityCall[],
): Promise<LegacyPlan | null> {
  return runFrozenPlanner(calls, () => planScenario(slug, admitted, withoutEffects(context)));
}

export function findLegacyLayerHash(
  layer: string,
  asked: Parameters<typeof hashLayer>[1],
  context: ScenarioContext,
  calls: readonly ActivityCall[],
): Promise<string | null> {
  return runFrozenPlanner(calls, () => hashLayer(layer, asked, withoutEffects(context)));
}

/** Results that the frozen planner cannot read leave the plan with its current hash, which an operator can still approve. */
function runFrozenPlanner<T>(calls: readonly ActivityCall[], plan: () => Promise<T>): Promise<T | null> {
  return withLoggedResults(calls, plan).catch(() => null);
}

function withoutEffects(context: ScenarioContext): ScenarioContext {
  const { requestedBy, isPart } = context;
  return { ...context, ...readOnlyContext, requestedBy, isPart, report: () => {} };
}
