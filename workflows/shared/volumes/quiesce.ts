import type { Consumer, PodHold, Reconciler, WorkloadRef } from '../../../activities/kubernetes/workloads/contract.ts';
import type { SetHold } from '../../../activities/volume-sets/contract.ts';
import { groupBy } from '../../../lib/objects.ts';

/** A workload that is stopped while its volume is replaced. */
export interface HeldWorkloadPlan {
  readonly workload: WorkloadRef;
  readonly reconcilers: readonly Reconciler[];
  /** Replicas to restore; null if the kind has none. */
  readonly replicas: number | null;
  readonly minimumReady: number;
  /** Set if only this pod of a StatefulSet is restarted. */
  readonly pod?: PodHold;
  /** An overdue run of a CronJob. It is deleted, so that it does not start on data that is not yet verified. */
  readonly deletesJob?: true;
}

export type Quiesce =
  | { readonly kind: 'possible'; readonly workloads: readonly HeldWorkloadPlan[] }
  | { readonly kind: 'impossible'; readonly message: string };

/** The workloads to stop, or the reason that one cannot be stopped. Pure. */
export function quiesce(consumers: readonly Consumer[], accessModes: readonly string[]): Quiesce {
  const workloads: HeldWorkloadPlan[] = [];
  for (const consumer of consumers) {
    const { kind, namespace, name, uid, means, reconcilers, replicas, member, blockingBudgets = [] } = consumer;
    const target = `${kind} ${namespace}/${name}`;
    if (means.kind === 'impossible') {
      return { kind: 'impossible', message: `${target} uses the PVC and cannot be stopped: ${means.why}` };
    }
    if (means.kind === 'none') continue;
    const overridesBudget = blockingBudgets.length > 0;
    if (means.kind === 'restart') {
      const workload = { kind, namespace, name, uid };
      workloads.push({ workload, reconcilers, replicas: 1, minimumReady: 1, pod: { name, overridesBudget } });
      continue;
    }
    const held = {
      workload: { kind, namespace, name, uid, ...(consumer.operator && { operator: consumer.operator }) },
      replicas,
      minimumReady: minimumReady(replicas ?? 0, accessModes),
      ...(means.kind === 'suspend' && means.isScheduled && { deletesJob: true as const }),
    };
    // Restarting one pod leaves the StatefulSet unchanged, so there is nothing for a reconciler to revert.
    workloads.push(
      member === undefined || member.refusal !== undefined
        ? { ...held, reconcilers }
        : { ...held, reconcilers: [], pod: { name: member.pod, overridesBudget } },
    );
  }
  return { kind: 'possible', workloads };
}

/** Unless the access mode allows several nodes, one Ready pod is enough to verify the mount. */
function minimumReady(replicas: number, accessModes: readonly string[]): number {
  const shared = accessModes.includes('ReadWriteMany') || accessModes.includes('ReadOnlyMany');
  return shared ? replicas : Math.min(1, replicas);
}

/** Every workload once. One that must stop for any PVC, or in several of its pods, is stopped as a whole. Pure. */
export function joinHolds<Hold extends Pick<SetHold, 'workload' | 'pod' | 'reconcilers'>>(
  holds: readonly Hold[],
  consumers: readonly Consumer[] = [],
): Hold[] {
  return [...groupBy(holds, ({ workload }) => workload.uid).values()].flatMap((same) => {
    const hold = same.find(({ pod }) => pod === undefined) ?? same[0];
    if (hold === undefined) return [];
    return same.every(({ pod }) => !hold.pod || pod?.name === hold.pod.name) ? hold : toWholeWorkload(hold, consumers);
  });
}

/** Pure. */
export function toWholeWorkload<Hold extends Pick<SetHold, 'workload' | 'pod' | 'reconcilers'>>(
  { pod: _pod, ...hold }: Hold,
  consumers: readonly Consumer[],
): Hold {
  const { reconcilers } = consumers.find(({ uid }) => uid === hold.workload.uid) ?? hold;
  return { ...hold, reconcilers } as Hold;
}

export function toHoldInput({ workload, reconcilers, pod }: SetHold): SetHold {
  return { workload, reconcilers, ...(pod !== undefined && { pod }) };
}
