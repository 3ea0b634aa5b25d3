import type { Check } from '../../engine/scenario.ts';
import { evaluateAgainstBaseline } from '../../shared/database-checks/baselines.ts';
import { evaluateCheck } from '../../shared/database-checks/evaluate.ts';
import { placeOf } from './decide.ts';
import type { CheckPlanData, CheckStepState } from './model.ts';
import { stepId } from './steps.ts';

/** One result for each check, and an inconclusive one for each PVC that has no check. */
export function verify(
  { checks, unchecked, measure, restored }: CheckPlanData,
  { answers, recorded }: CheckStepState,
): readonly Check[] {
  return [
    ...checks.map((check, index): Check => {
      const about = { claim: 'consistent', target: `${check.name} in namespace ${check.namespace}` } as const;
      const source = `${check.kind} in ${placeOf(check)}`;
      const answer = answers[stepId(index)] ?? null;
      return {
        ...about,
        run: async () => ({
          ...about,
          source,
          ...(recorded?.[stepId(index)] ??
            (restored ? evaluateAgainstBaseline(check, answer, restored) : evaluateCheck(check, answer, measure))),
        }),
      };
    }),
    ...unchecked.map(({ claim, why }): Check => {
      const about = { claim: 'consistent', target: `PVC ${claim}` } as const;
      const next = 'Add a check for it under `consistencyChecks` in the inventory, such as a command in its pod.';
      return { ...about, run: async () => ({ ...about, source: 'GET pods', outcome: 'unknown', detail: why, next }) };
    }),
  ];
}
