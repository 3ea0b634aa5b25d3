/** The PodDisruptionBudgets that block a drain, for its plan and its wait. */

import { formatList } from '../../../lib/text.ts';
import type { Stuck } from '../../runtime/polling.ts';
import { kinds } from '../api/kinds.ts';
import { hasPodFinished, type Pod } from '../api/objects.ts';
import { ignoreForbidden, type KubernetesPort } from '../api/port.ts';
import { coversPod, type DisruptionBudget, isNeverEvictable } from '../health/budgets.ts';
import { isPodHealthy, isPodReady } from '../health/pods.ts';
import type { StuckPods } from '../health/stuck-pods.ts';

export interface BlockingBudget {
  readonly budget: DisruptionBudget;
  /** Names the budget, the pods that it keeps, and why. */
  readonly description: string;
  /** It would allow no eviction even if all its pods worked. */
  readonly isPermanent: boolean;
}

/** The budgets that allow no eviction of one of these pods now. Empty if the worker may not list them. */
export async function listBlockingBudgets(
  port: KubernetesPort,
  pods: readonly Pod[],
  signal: AbortSignal,
): Promise<BlockingBudget[]> {
  if (pods.length === 0) return [];
  const all = await port.list<DisruptionBudget>(kinds.disruptionBudget, {}, signal).catch(ignoreForbidden);
  return all.flatMap((budget) => {
    const { metadata, status = {} } = budget;
    const ofNamespace = all.filter((one) => one.metadata.namespace === metadata.namespace);
    const covered = pods.filter((pod) => pod.metadata.namespace === metadata.namespace && coversPod(budget, pod));
    const hasSeveral = covered.some((pod) => ofNamespace.filter((one) => coversPod(one, pod)).length > 1);
    if (covered.length === 0 || (!hasSeveral && status.disruptionsAllowed)) return [];
    const why = hasSeveral
      ? 'several budgets select the pod'
      : `${status.currentHealthy ?? 0} of ${status.expectedPods ?? 0} pods are healthy, and it requires ${status.desiredHealthy ?? 0}`;
    const names = formatList(covered.map((pod) => pod.metadata.name));
    return {
      budget,
      description: `PodDisruptionBudget ${metadata.namespace}/${metadata.name} allows no eviction of ${names} (${why})`,
      isPermanent: covered.some((pod) => isPodReady(pod) && isNeverEvictable(pod, ofNamespace)),
    };
  });
}

export function adviseOnBudget({ metadata: { namespace, name } }: DisruptionBudget): string {
  return `Add a replica, or relax the budget with \`kubectl -n ${namespace} edit pdb ${name}\`.`;
}

/** Null while a pod that the budgets wait for may still start. */
export async function explainStuckBudgets(
  port: KubernetesPort,
  blocking: readonly BlockingBudget[],
  stuckPods: StuckPods,
  { now, signal }: { readonly now: number; readonly signal: AbortSignal },
): Promise<Stuck | null> {
  const permanent = blocking.find(({ isPermanent }) => isPermanent);
  if (permanent !== undefined) return { cause: permanent.description, next: adviseOnBudget(permanent.budget) };
  const [first] = blocking;
  if (first === undefined) return null;
  const pods = await port.list<Pod>(kinds.pod, { namespace: first.budget.metadata.namespace ?? '' }, signal);
  const awaited = pods.filter((pod) => coversPod(first.budget, pod) && !hasPodFinished(pod) && !isPodHealthy(pod, now));
  const stuck = await stuckPods.explain(awaited);
  return (
    stuck && {
      cause: `${first.description}, and ${stuck.cause}`,
      next: `${stuck.next} ${adviseOnBudget(first.budget)}`,
    }
  );
}
