/** A hold stops only a workload that exists. One that the restore creates would start on whichever volumes its PVCs have by then. */

import { groupBy } from '../../../lib/objects.ts';
import { type PodSource, usesPvc } from '../../kubernetes/workloads/pod-sources.ts';
import type { PlannedObject } from '../core/contract.ts';
import { isCustomResource, podSpecPaths, type SavedOf } from '../core/saved-objects.ts';
import { changingActions } from './namespaces.ts';

/** The replaced PVCs that must have their new volumes before any object is written, as `namespace/name`. Pure. */
export function listAwaitedPvcs(planned: readonly PlannedObject[], savedOf: SavedOf): string[] {
  const replaced = planned.filter(({ data }) => data?.replacesUid !== undefined);
  return [...groupBy(replaced, ({ namespace }) => namespace)].flatMap(([namespace, pvcs]) => {
    const written = planned.filter((one) => one.namespace === namespace && changingActions.has(one.action));
    // An operator may start pods on any PVC of the namespace.
    const hasOperator = written.some(({ resource }) => isCustomResource(resource));
    const workloads = written
      .filter(({ resource }) => Object.hasOwn(podSpecPaths, resource))
      .flatMap((one) => (savedOf(one)?.object as PodSource | undefined) ?? []);
    return pvcs
      .filter(({ name }) => hasOperator || workloads.some((workload) => usesPvc(workload, name)))
      .map(({ name }) => `${namespace}/${name}`);
  });
}
