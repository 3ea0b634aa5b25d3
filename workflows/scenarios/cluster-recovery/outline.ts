import { splitLosses, splitWarnings } from '../../../contracts/recovery/wording/warnings.ts';
import type { PlanOutline } from '../../engine/scenario.ts';
import { startOf } from './children.ts';
import type { ClusterFacts, ClusterPlanData } from './model.ts';

/** There is an outline only if every layer is planned, and every child has an outline and a known data loss. Pure. */
export function outlinePlan({ layers }: ClusterPlanData, facts: ClusterFacts): PlanOutline {
  const planned = facts.layers
    .flatMap((layer) => (layer.kind === 'seen' ? layer.parts : []))
    .flatMap(({ part, foreseen }) =>
      foreseen.kind === 'planned' ? { id: startOf(part).workflowId, plan: foreseen.plan } : [],
    );
  const children = planned.flatMap(({ plan: { outline, recoveryPoint } }) =>
    outline && outline.kind !== 'cluster' && outline.kind !== 'undo' && recoveryPoint.seconds !== null ? outline : [],
  );
  if (children.length < planned.length || layers.some(({ parts }) => parts === null)) {
    // The warnings of a zone or of etcd say what to do afterwards, which only an outline would repeat.
    const simple = planned.filter(({ plan }) => plan.outline?.kind === 'restore' || plan.outline?.kind === 'nodes');
    return { routine: simple.flatMap(({ id, plan }) => splitWarnings(plan).routine.map((line) => `${id}: ${line}`)) };
  }
  return {
    outline: { kind: 'cluster', children },
    children: planned.map(({ plan }) => plan),
    routine: planned.flatMap(({ id, plan }) =>
      [plan.recoveryPoint.basis, ...splitWarnings(plan).routine, ...splitLosses(plan).routine].map(
        (line) => `${id}: ${line}`,
      ),
    ),
  };
}
