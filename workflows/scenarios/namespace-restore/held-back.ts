/** How plans and checks report custom resources that are held back. */

import type { HeldBack } from '../../../activities/restore/core/contract.ts';
import { plural } from '../../../lib/text.ts';
import type { Check } from '../../engine/scenario.ts';
import type { RestorePlanData } from './model.ts';

export function listWithRest(samples: readonly string[], count: number): string {
  return `${samples.join(', ')}${count > samples.length ? ` and ${count - samples.length} more` : ''}`;
}

export function describeHeldBack({ count, samples }: HeldBack): string {
  return `${plural(count, 'custom resource is', 'custom resources are')} held back (not restored), because a controller may act on such objects outside the cluster: ${listWithRest(samples, count)}`;
}

export function adviseAllowing(cluster: string, { resources, isCopy }: HeldBack): string {
  if (isCopy)
    return `A copy of these objects would compete with the original. To restore them anyway, start with "holdBackCustomResources": false. Held-back kinds: ${resources.join(', ')}`;
  return `To restore a kind that cannot affect the source, add it or its API group to clusters.${cluster}.allowedCustomResources in the inventory. Held-back kinds: ${resources.join(', ')}`;
}

function describeDependents({ dependents, dependentCount }: HeldBack): string {
  return `${plural(dependentCount, 'workload depends', 'workloads depend')} on a held-back custom resource: ${listWithRest(dependents, dependentCount)}`;
}

export function listHeldBackWarnings({ cluster, heldBack }: RestorePlanData): string[] {
  if (heldBack === undefined) return [];
  return [
    describeHeldBack(heldBack),
    ...(heldBack.dependentCount === 0 ? [] : [`${describeDependents(heldBack)}. The result will be partial.`]),
    adviseAllowing(cluster, heldBack),
  ];
}

/** An application whose operator has nothing to reconcile is not recovered, even if every restored object is as planned. */
export function listDependentChecks({ cluster, heldBack }: RestorePlanData): Check[] {
  if (heldBack === undefined || heldBack.dependentCount === 0) return [];
  const about = { claim: 'ready', target: `workloads of held-back custom resources in ${cluster}` } as const;
  return [
    {
      ...about,
      run: async () => ({
        ...about,
        outcome: 'unknown',
        detail: `the application was not verified, because ${describeDependents(heldBack)}`,
        source: 'ownerReferences in the backup',
        next: `${adviseAllowing(cluster, heldBack)}.${heldBack.isCopy ? '' : ' In a failover, stop the source and promote the restore.'}`,
      }),
    },
  ];
}
