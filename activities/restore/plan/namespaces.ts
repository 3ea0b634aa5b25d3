import { ownValue } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { PlanDependencies } from '../archive/dependencies.ts';
import type { NamespaceState, PlannedObject, SurveyInput } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';

export const changingActions: ReadonlySet<string> = new Set(['create', 'update', 'recreate']);

/** Even an empty namespace has these. */
export const defaultNamespaceObjects: ReadonlySet<string> = new Set([
  'configmaps kube-root-ca.crt',
  'configmaps openshift-service-ca.crt',
  'serviceaccounts default',
]);

/** The requested namespaces that have no objects in the backup. Returns all of them if the selection is empty. */
export function findEmptyNamespaces(
  wanted: readonly string[] | null,
  saved: readonly SavedObject[],
  chosen: readonly SavedObject[],
): string[] {
  const own = (objects: readonly SavedObject[]) =>
    objects.filter(({ resource, name }) => !defaultNamespaceObjects.has(`${resource} ${name}`));
  const held = new Set(own(saved).flatMap(({ namespace }) => namespace ?? []));
  const nothing = own(chosen).every(({ resource }) => resource === 'namespaces');
  return (wanted ?? []).filter((name) => nothing || !held.has(name));
}

/** The state of the target namespaces, and their labels for webhook selectors. */
export async function readNamespaceStates(
  { clusters, pace }: PlanDependencies,
  { cluster: name, namespaceMapping }: Pick<SurveyInput, 'cluster' | 'namespaceMapping'>,
  objects: readonly PlannedObject[],
  saved: readonly SavedObject[],
) {
  const cluster = clusters.cluster(name);
  const there = new Map(
    (await cluster.list<NamespaceObject>(kinds.namespace, {}, pace.signal())).map((one) => [one.metadata.name, one]),
  );
  const savedLabels = new Map(
    saved
      .filter(({ resource }) => resource === 'namespaces')
      .map((one) => [one.name, one.object.metadata.labels ?? {}]),
  );
  const changesIn = new Map<string, number>();
  for (const { from, action } of objects)
    if (from !== null) changesIn.set(from, (changesIn.get(from) ?? 0) + (changingActions.has(action) ? 1 : 0));
  const labels = new Map<string, Readonly<Record<string, string>>>();
  const states = [...changesIn.keys()].sort().map((from): NamespaceState => {
    const target = ownValue(namespaceMapping, from) ?? from;
    const found = there.get(target);
    labels.set(target, {
      ...(found?.metadata.labels ?? savedLabels.get(from)),
      'kubernetes.io/metadata.name': target,
    });
    const changes = changesIn.get(from) ?? 0;
    const terminating = found?.metadata.deletionTimestamp !== undefined;
    const state = found === undefined ? 'absent' : terminating ? 'terminating' : 'active';
    const held = (found?.status?.conditions ?? [])
      .filter(({ status }) => status === 'True')
      .map(({ type, message }) => `${type}: ${message ?? ''}`);
    return { from, name: target, state, held: terminating ? held : [], changes };
  });
  return { states, labels };
}

interface NamespaceObject extends KubernetesObject {
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly message?: string }[];
  };
}
