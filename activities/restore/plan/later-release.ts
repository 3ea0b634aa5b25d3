/** A database's clients change its data without mounting its PVC, as a schema migration does. So a rollback stops their later release too. */
import { describeObject } from '../../../lib/text.ts';
import { maxDifferences } from '../../kubernetes/api/compare-objects.ts';
import { selects } from '../../kubernetes/api/label-selector.ts';
import { controllerOf, type Workload } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { readNamespaceContents } from '../../kubernetes/volumes/read-claim-facts.ts';
import { isStoppable } from '../../kubernetes/volumes/writers.ts';
import { isActive } from '../../kubernetes/workloads/consumers.ts';
import { findWorkloadChain } from '../../kubernetes/workloads/reconcilers.ts';
import { templateOf } from '../../kubernetes/workloads/workload-reference.ts';
import { isRevertedConfig, listConfigReferences } from '../core/config-references.ts';
import type { PlannedObject, SurveyInput } from '../core/contract.ts';
import type { LaterRelease } from '../core/volume-data-contract.ts';
import { listApiBackends } from './webhooks.ts';

const maxListed = 20;
/** Nothing would start these again. */
const ownCharts: readonly string[] = ['rekindle', 'temporal'];

export async function findLaterRelease(
  port: KubernetesPort,
  { selector, resources, veleroNamespace }: Pick<SurveyInput, 'selector' | 'resources' | 'veleroNamespace'>,
  plan: {
    /** Those with a replaced PVC. */
    readonly namespaces: ReadonlySet<string>;
    readonly objects: readonly PlannedObject[];
  },
  signal: AbortSignal,
): Promise<LaterRelease> {
  const workloads: LaterRelease['workloads'][number][] = [];
  const doubts: string[] = [];
  const services = await listApiBackends(port, plan.namespaces, signal);
  for (const namespace of plan.namespaces) {
    const contents = await readNamespaceContents(port, namespace, signal);
    const backends = services.filter(({ metadata }) => metadata.namespace === namespace);
    const own = plan.objects.filter((one) => one.namespace === namespace);
    const planned = new Map(own.map((one) => [`${one.kind} ${one.name}`, one]));
    const reverted = own.filter(isRevertedConfig).map(({ kind, name }) => `${kind} ${name}`);
    const findObstacle = (workload: Workload, object: PlannedObject | undefined): string | null => {
      if (object === undefined) return 'it is not in the backup';
      if (object.action === 'conflict') return 'it cannot be updated';
      if (!isStoppable(workload)) return 'it cannot be stopped';
      const labels = templateOf(workload)?.metadata?.labels ?? {};
      if (
        ['kube-system', veleroNamespace].includes(namespace) ||
        ownCharts.includes(labels['app.kubernetes.io/name'] ?? '')
      )
        return 'the restore may depend on it';
      return backends.some(({ spec }) => spec.selector && selects({ matchLabels: spec.selector }, labels))
        ? 'it serves a webhook or an APIService'
        : null;
    };
    for (const one of contents.workloads.filter(isTopLevel)) {
      const workload = { kind: one.kind ?? '', namespace, name: one.metadata.name, uid: one.metadata.uid ?? '' };
      const object = planned.get(`${workload.kind} ${workload.name}`);
      const references = listConfigReferences(templateOf(one) ?? { spec: {} });
      const isLater = object
        ? changesPods(object) || reverted.some((name) => references.has(name))
        : selector === null && resources === null;
      if (!isLater) continue;
      const obstacle = findObstacle(one, object);
      if (obstacle === null) workloads.push({ workload, reconcilers: findWorkloadChain(one, contents).reconcilers });
      else if (one.spec.replicas !== 0 && !one.spec.suspend)
        doubts.push(`the later release of ${describeObject(workload)} may use the restored data, because ${obstacle}`);
    }
  }
  return { workloads, doubts: doubts.slice(0, maxListed) };
}

/** Without finished Jobs. */
function isTopLevel(workload: Workload): boolean {
  return controllerOf(workload) === undefined && (workload.kind !== 'Job' || isActive(workload));
}

/** `differs` is empty if a modifier applies, and a full list may omit the template. */
export function changesPods({ action, differs = [] }: PlannedObject): boolean {
  if (!['update', 'recreate', 'conflict'].includes(action)) return false;
  return (
    [0, maxDifferences].includes(differs.length) || differs.some((path) => /^spec\.(template|jobTemplate)/.test(path))
  );
}
