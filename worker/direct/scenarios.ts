import { type Slug, slugs } from '../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Scenario } from '../../workflows/engine/scenario.ts';

export type AnyScenario = Scenario<RecoveryInput, unknown, unknown, unknown>;

async function load(slug: Slug): Promise<AnyScenario> {
  const { scenario }: { scenario: AnyScenario } = await import(`../../workflows/scenarios/${slug}/workflow.ts`);
  return scenario;
}

/** The scenarios of the catalogue that plan in an activity. */
export const plannedScenarios: readonly AnyScenario[] = (await Promise.all(slugs.map(load))).filter(
  ({ plansInActivity }) => plansInActivity,
);
