import type { Admitted, RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { PlanStep } from '../../../contracts/recovery/plan.ts';
import type { ScenarioContext } from '../scenario.ts';

export interface LegacyPlan {
  readonly hash: string;
  readonly steps: readonly PlanStep[];
  readonly work: unknown;
}

/** Assesses and plans a scenario as release 0.1.0 did. Null if that release would not have proceeded. */
export function planScenario(
  slug: string,
  admitted: Admitted<RecoveryInput>,
  context: ScenarioContext,
): Promise<LegacyPlan | null>;

/** The hash that release 0.1.0 gave to one layer of a cluster-recovery. */
export function hashLayer(
  layer: string,
  asked: { readonly cluster: string; readonly namespaces?: readonly string[] },
  context: ScenarioContext,
): Promise<string>;
