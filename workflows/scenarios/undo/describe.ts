/** The scopes, the hash and the outline of an undo, from those of its PVCs. Pure. */

import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { UndoOutline } from '../../../contracts/recovery/outline.ts';
import type { PlanOutline } from '../../engine/scenario.ts';
import { describeHeld } from '../../shared/volumes/describe.ts';
import type { EbsPlanData } from '../volume-rebind/model.ts';
import { scenario as rebind } from '../volume-rebind/workflow.ts';
import type { UndoInput } from './contract.ts';
import type { AssessedPvc, UndoFacts, UndoPlanData } from './model.ts';
import { listPvcs } from './steps.ts';

export function listNamespaces(plan: UndoPlanData): string[] {
  return [...new Set([...listPvcs(plan), ...plan.objects].flatMap(({ namespace }) => namespace ?? []))];
}

export function listScopes(plan: UndoPlanData): string[] {
  if (plan.objects.length > 0) return listNamespaces(plan).map((name) => `namespaces/${name}`);
  return listPvcs(plan).flatMap(rebind.scopes);
}

function pairWithFacts(plan: UndoPlanData, { pvcs }: UndoFacts): (AssessedPvc & { readonly work: EbsPlanData })[] {
  return listPvcs(plan).flatMap((work) =>
    pvcs
      .filter(({ recorded }) => recorded.namespace === work.namespace && recorded.pvc === work.claim)
      .map((assessed) => ({ ...assessed, work })),
  );
}

export function identifyPlan(plan: UndoPlanData, all: UndoFacts): unknown {
  const { sets, notes: _notes, ...rest } = plan;
  return {
    ...rest,
    holds: sets.map(({ holds }) => holds),
    pvcs: pairWithFacts(plan, all).map(({ work, facts, request }) => rebind.identify?.(work, facts, request.input)),
    lost: all.overwritten.lost.map(({ resource, namespace, name }) => ({ resource, namespace, name })),
  };
}

export function outlinePlan(plan: UndoPlanData, all: UndoFacts, { input }: Admitted<UndoInput>): PlanOutline {
  const outlines = pairWithFacts(plan, all).map(({ work, facts, request }) => rebind.outline?.(work, facts, request));
  const outline: UndoOutline = {
    kind: 'undo',
    recovery: input.recovery,
    pvcs: listPvcs(plan).map(({ namespace, claim }) => `${namespace}/${claim}`),
    objects: plan.objects.length,
    restarts: [...new Set(plan.sets.flatMap(({ holds }) => holds.map(describeHeld)))],
  };
  return { outline, routine: outlines.flatMap((one) => one?.routine ?? []) };
}
