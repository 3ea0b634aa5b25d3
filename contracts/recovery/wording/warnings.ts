/** Separates what an approver must read from the details. Pure. */

import { capitalize } from '../../../lib/text.ts';
import { explainPrecondition, type Plan } from '../plan.ts';

type Split = Readonly<Record<'unusual' | 'routine', string[]>>;

export function listUnmet({ preconditions }: Plan): string[] {
  return preconditions.filter(({ met }) => !met).map((one) => capitalize(explainPrecondition(one)));
}

export function splitWarnings({ warnings, routineWarnings }: Omit<Plan, 'steps'>): Split {
  return split(warnings, routineWarnings);
}

export function splitLosses({ recoveryPoint, routineLosses }: Omit<Plan, 'steps'>): Split {
  return split(recoveryPoint.losses, routineLosses);
}

/** What a brief view leaves out: the plan's own words for its outline, and its routine warnings. */
export function listDetails(plan: Plan): string[] {
  return [...(plan.outline ? [plan.problem ?? [], plan.summary].flat() : []), ...splitWarnings(plan).routine];
}

function split(lines: readonly string[] = [], routineIndexes: readonly number[] = []): Split {
  const routine = new Set(routineIndexes);
  return {
    unusual: lines.filter((_line, index) => !routine.has(index)),
    routine: lines.filter((_line, index) => routine.has(index)),
  };
}
