import type { PlannedObject } from '../contract.ts';

type Name = 'resource' | 'kind' | 'from' | 'namespace' | 'name';

/**
 * An entry of the plan. It does not begin with a spread: Node.js 20 gives each `{ ...one, more }` a hidden class of its own, which triples
 * the memory of a plan. Pure.
 */
export function plannedAs(
  { resource, kind, from, namespace, name }: Pick<PlannedObject, Name>,
  decided: Omit<PlannedObject, Name>,
): PlannedObject {
  return { resource, kind, from, namespace, name, ...decided };
}

/** Without a spread, for the same reason. Pure. */
export function changedTo(planned: PlannedObject, change: Partial<PlannedObject>): PlannedObject {
  return Object.assign({}, planned, change);
}
