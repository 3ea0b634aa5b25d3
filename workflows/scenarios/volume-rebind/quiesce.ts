import type { Consumer } from '../../../activities/kubernetes/workloads/contract.ts';
import type { HeldWorkloadPlan } from './model.ts';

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
