/** The pods of a StatefulSet, and the PodDisruptionBudgets that protect pods. Pure. */

import { type LabelSelector, selects } from '../api/label-selector.ts';
import type { Pod, Workload } from '../api/objects.ts';
import type { KubernetesObject } from '../api/port.ts';
import { isPodReady } from '../health/pods.ts';
import type { Member } from './contract.ts';
import { templateUseOf } from './workload-reference.ts';

/** The names of the pods that a StatefulSet wants, in ordinal order. */
export function listMemberNames({ metadata, spec }: Workload): string[] {
  const start = spec.ordinals?.start ?? 0;
  return Array.from({ length: spec.replicas ?? 1 }, (_, index) => `${metadata.name}-${start + index}`);
}

/** The one pod of a StatefulSet that uses the PVC. Null for other workloads, for a shared PVC, and if the set wants no other pod. */
export function findMember(workload: Workload, claim: string, pods: readonly Pod[]): Omit<Member, 'heldBy'> | null {
  const use = workload.kind === 'StatefulSet' ? templateUseOf(workload, claim) : null;
  if (use === null) return null;
  const pod = `${workload.metadata.name}-${use.ordinal}`;
  const names = listMemberNames(workload);
  if (names.every((name) => name === pod)) return null;
  const ready = new Set(pods.filter(isPodReady).map(({ metadata }) => metadata.name));
  const predecessors =
    workload.spec.podManagementPolicy === 'Parallel' ? [] : names.slice(0, Math.max(0, names.indexOf(pod)));
  return {
    pod,
    readyPeers: names.filter((name) => name !== pod && ready.has(name)).length,
    unreadyPredecessor: predecessors.find((name) => !ready.has(name)) ?? null,
  };
}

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
