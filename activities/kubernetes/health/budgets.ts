/** The PodDisruptionBudgets that protect pods. Pure. */

import { type LabelSelector, selects } from '../api/label-selector.ts';
import type { Pod } from '../api/objects.ts';
import type { KubernetesObject } from '../api/port.ts';
import { isPodReady } from './pods.ts';

export interface DisruptionBudget extends KubernetesObject {
  readonly spec?: { readonly selector?: LabelSelector | null };
  readonly status?: {
    readonly disruptionsAllowed?: number;
    readonly expectedPods?: number;
    readonly currentHealthy?: number;
    readonly desiredHealthy?: number;
  };
}

export function coversPod({ spec }: DisruptionBudget, pod: Pod): boolean {
  return !!spec?.selector && selects(spec.selector, pod.metadata.labels);
}

/** Whether the budgets forbid evicting the pod even while all their pods work. */
export function isNeverEvictable(pod: Pod, budgets: readonly DisruptionBudget[]): boolean {
  const own = budgets.filter((budget) => coversPod(budget, pod));
  return own.length > 1 || own.some(({ status }) => (status?.expectedPods ?? 0) <= (status?.desiredHealthy ?? 0));
}

/** The budgets that forbid evicting all Ready ones among `pods` now. The API server never evicts a pod that several budgets select. */
export function findBlockingBudgets(pods: readonly Pod[], budgets: readonly DisruptionBudget[]): string[] {
  const hasSeveral = (pod: Pod) => budgets.filter((budget) => coversPod(budget, pod)).length > 1;
  return budgets
    .filter((budget) => {
      const covered = pods.filter((pod) => isPodReady(pod) && coversPod(budget, pod));
      return covered.length > (budget.status?.disruptionsAllowed ?? 0) || covered.some(hasSeveral);
    })
    .map(({ metadata }) => metadata.name)
    .sort();
}
