import { groupBy } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { Pod } from '../../kubernetes/api/objects.ts';
import { hasPodFinished } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { type DisruptionBudget, isNeverEvictable } from '../../kubernetes/health/budgets.ts';
import { createControllerFinder, formatController } from '../../kubernetes/nodes/node-workloads.ts';
import { isRevertedConfig, listConfigReferences } from '../core/config-references.ts';
import type { ConfigReader, PlannedObject } from '../core/contract.ts';

/** The live workloads that read a Secret or ConfigMap whose data the plan reverts. A pod without a controller stands for itself. */
export async function findConfigReaders(
  port: KubernetesPort,
  planned: readonly PlannedObject[],
  signal: AbortSignal,
): Promise<readonly ConfigReader[]> {
  const reverted = planned.filter(isRevertedConfig);
  const readers: ConfigReader[] = [];
  for (const [namespace, objects] of groupBy(reverted, (one) => one.namespace ?? '')) {
    const [pods, replicaSets, budgets] = await Promise.all([
      port.list<Pod>(kinds.pod, { namespace }, signal),
      port.list(kinds.replicaSet, { namespace }, signal),
      port.list<DisruptionBudget>(kinds.disruptionBudget, { namespace }, signal),
    ]);
    const findController = createControllerFinder(replicaSets);
    const names = objects.map(({ kind, name }) => `${kind} ${name}`);
    const found = pods.flatMap((pod) => {
      const references = listConfigReferences(pod);
      const reads = names.filter((name) => references.has(name));
      const workload = findController(pod) ?? { kind: 'Pod', namespace, name: pod.metadata.name };
      // A pod that runs to completion would lose its progress, and the next one reads the restored data.
      return reads.length === 0 || hasPodFinished(pod) || (pod.spec.restartPolicy ?? 'Always') !== 'Always'
        ? []
        : { pod, reads, workload };
    });
    for (const [first, ...rest] of groupBy(found, ({ workload }) => formatController(workload)).values()) {
      if (first === undefined) continue;
      const reads = [...new Set([first, ...rest].flatMap((one) => one.reads))].sort();
      const overridesBudget = [first, ...rest].some(({ pod }) => isNeverEvictable(pod, budgets));
      readers.push({ ...first.workload, reads, overridesBudget });
    }
  }
  return readers.sort((one, other) => formatController(one).localeCompare(formatController(other)));
}
