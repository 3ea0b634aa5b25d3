/** Attaches what lets a plan be shown briefly. None of it is hashed. */

import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Plan } from '../../contracts/recovery/plan.ts';
import { getStepKind } from '../../contracts/recovery/wording/steps.ts';
import { flags } from './flags.ts';
import type { Scenario } from './scenario.ts';

export function withOutline<Input extends RecoveryInput, Facts, Work, Memory>(
  plan: Plan,
  scenario: Scenario<Input, Facts, Work, Memory>,
  work: Work,
  facts: Facts,
  admitted: Admitted<Input>,
): Plan {
  if (scenario.outline === undefined || !flags.planHasCurrentFields.isOn()) return plan;
  const { outline, routine, deletingSteps = [] } = scenario.outline(work, facts, admitted);
  const routineLines = new Set(routine);
  const findRoutine = (lines: readonly string[] = []): number[] =>
    lines.flatMap((line, index) => (routineLines.has(line) ? index : []));
  const deleting = plan.steps.filter(({ effect }) => effect === 'delete').map(getStepKind);
  return {
    ...plan,
    routineWarnings: findRoutine(plan.warnings),
    ...(outline && {
      outline,
      routineLosses: findRoutine(plan.recoveryPoint.losses),
      deletingSteps: [...new Set([...deleting, ...deletingSteps])],
    }),
  };
}

/** For a plan that gets another summary or other warnings, which the outline would hide. */
export function withoutOutline(plan: Plan): Plan {
  const {
    outline: _outline,
    deletingSteps: _steps,
    routineWarnings: _warnings,
    routineLosses: _losses,
    ...rest
  } = plan;
  return rest;
}
