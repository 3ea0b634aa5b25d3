/** Attaches what lets a plan be shown briefly. None of it is hashed. */

import { readDeleted } from '../../contracts/recovery/earlier-releases.ts';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Plan } from '../../contracts/recovery/plan.ts';
import { getStepKind } from '../../contracts/recovery/plan.ts';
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
  const { outline, routine, children = [] } = scenario.outline(work, facts, admitted);
  const routineLines = new Set(routine);
  const findRoutine = (lines: readonly string[] = []): number[] =>
    lines.flatMap((line, index) => (routineLines.has(line) ? index : []));
  return {
    ...plan,
    routineWarnings: findRoutine(plan.warnings),
    ...(outline && {
      outline,
      routineLosses: findRoutine(plan.recoveryPoint.losses),
      ...sumUpDeletions(plan, children),
    }),
  };
}

type Deletions = Pick<Plan, 'deletingSteps' | 'deleted'>;

function sumUpDeletions({ steps }: Plan, children: readonly Deletions[]): Deletions {
  const deleting = steps.filter(({ effect }) => effect === 'delete');
  const ofChildren = children.flatMap(({ deletingSteps = [] }) => deletingSteps);
  const all = [...deleting.map(({ deletes }) => deletes ?? null), ...children.flatMap(readDeleted)];
  return {
    deletingSteps: [...new Set([...deleting.map(getStepKind), ...ofChildren])],
    deleted: all.every((one) => one !== null) ? [...new Map(all.map((one) => [one.what, one])).values()] : null,
  };
}

/** For a plan that gets another summary or other warnings, which the outline would hide. */
export function withoutOutline(plan: Plan): Plan {
  const {
    outline: _outline,
    deletingSteps: _steps,
    deleted: _deleted,
    routineWarnings: _warnings,
    routineLosses: _losses,
    ...rest
  } = plan;
  return rest;
}
