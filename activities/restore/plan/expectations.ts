/** What the backup shows and the restore leaves to controllers: the pods of custom controllers, and the addresses of Services. */

import { createYielder } from '../../../lib/concurrency.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { groupOf } from '../../kubernetes/api/discovery.ts';
import type { KubernetesObject, OwnerReference } from '../../kubernetes/api/port.ts';
import { workloadKinds } from '../../kubernetes/workloads/workload-status.ts';
import type { Expectation, ExpectedAddresses, ExpectedPods, PlannedObject } from '../core/contract.ts';
import { getGroup, isCustomResource, keyOf, nameOf, type SavedObject } from '../core/saved-objects.ts';
import { finishedReason, getRunState } from '../transform/skipped-objects.ts';
import { getServiceName, hasSelector, listReadyBackends, sliceResource } from './service-endpoints.ts';

export function getController({ metadata }: KubernetesObject): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller === true);
}

/** The replica count by the convention of the scale subresource. CloudNativePG calls it `instances`. */
export function getReplicas({ spec }: KubernetesObject): number | undefined {
  const { replicas, instances } = fieldsOf(spec);
  return [replicas, instances].find((value): value is number => typeof value === 'number');
}

/** Finds an object's entry in the plan, and its owners in the backup. */
class OwnerIndex {
  readonly #saved = new Map<string, SavedObject>();
  readonly #planned = new Map<string, PlannedObject>();
  /** Resource names by `<kind>.<group>`. */
  readonly #resources = new Map<string, string>();

  constructor(saved: readonly SavedObject[], planned: readonly PlannedObject[]) {
    const known = new Set<string>();
    for (const one of saved) {
      if (neverOwners.has(one.resource)) continue;
      this.#saved.set(keyOf(one), one);
      if (known.has(one.resource)) continue;
      known.add(one.resource);
      const { kind, apiVersion = '' } = one.object;
      this.#resources.set(`${kind}.${groupOf(apiVersion)}`, one.resource);
    }
    for (const one of planned) {
      const { resource, from: namespace, name } = one;
      if (!neverOwners.has(resource)) this.#planned.set(keyOf({ resource, namespace, name }), one);
    }
  }

  find(resource: string, namespace: string | null, name: string): SavedObject | undefined {
    return this.#saved.get(keyOf({ resource, namespace, name }));
  }

  findOwner({ kind, apiVersion = '', name }: OwnerReference, namespace: string | null): SavedObject | undefined {
    const resource = this.#resources.get(`${kind}.${groupOf(apiVersion)}`) ?? '';
    return this.find(resource, namespace, name) ?? this.find(resource, null, name);
  }

  findPlanned(saved: SavedObject | undefined): PlannedObject | undefined {
    return saved === undefined ? undefined : this.#planned.get(keyOf(saved));
  }
}

/** The most numerous kinds of a backup are not indexed, to save memory. */
const neverOwners: ReadonlySet<string> = new Set(['configmaps', 'secrets', 'events', 'endpoints', sliceResource]);

/**
 * What restores a pod or ReplicaSet: a planned workload, a controller that is verified by its pods, or nothing
 * verifiable.
 */
type Source =
  | { readonly workload: PlannedObject }
  | { readonly owner: OwnerReference; readonly saved: SavedObject | undefined; readonly namespace: string }
  | null;

function findSource(child: SavedObject, index: OwnerIndex, mapping: ReadonlyMap<string, string>): Source {
  const planned = index.findPlanned(child);
  if (planned !== undefined && planned.action !== 'leave') return { workload: planned };
  const { object } = child;
  const owner = getController(object);
  const namespace = mapping.get(child.namespace ?? '');
  if (owner === undefined || namespace === undefined) return null;
  // The pods of a Job are temporary, and a static pod belongs to its node.
  if (['Job', 'Node', 'Pod'].includes(owner.kind) || planned?.why === finishedReason) return null;
  const saved = index.findOwner(owner, child.namespace);
  if (child.resource === 'pods' && saved?.resource === 'replicasets.apps') return findSource(saved, index, mapping);
  // The backup lacks the ReplicaSet, and its replacement can have another name.
  if (saved === undefined && owner.kind === 'ReplicaSet') return null;
  const plannedOwner = index.findPlanned(saved);
  if (plannedOwner === undefined && planned === undefined) return null;
  // The plan reports these owners already.
  if (plannedOwner?.action === 'leave' || plannedOwner?.action === 'unserved') return null;
  if (plannedOwner !== undefined && Object.hasOwn(workloadKinds, plannedOwner.resource))
    return { workload: plannedOwner };
  if (saved !== undefined && getReplicas(saved.object) === undefined && getRunState(saved) === 'unfinished')
    return null;
  return { owner, saved, namespace };
}

/** The pods that a pod or ReplicaSet stands for. A pod of a saved ReplicaSet is counted with the ReplicaSet. */
function countPods(child: SavedObject, index: OwnerIndex): number {
  const { object } = child;
  if (object.metadata.deletionTimestamp !== undefined) return 0;
  if (child.resource === 'replicasets.apps') return getReplicas(object) ?? 1;
  const owner = getController(object);
  if (owner === undefined || getRunState(child) === 'finished') return 0;
  return index.findOwner(owner, child.namespace)?.resource === 'replicasets.apps' ? 0 : 1;
}

/** `saved` is the whole backup: a selection can include a Rollout without its pods. */
export async function listExpectations(
  planned: readonly PlannedObject[],
  saved: readonly SavedObject[],
): Promise<Expectation[]> {
  const index = new OwnerIndex(saved, planned);
  const mapping = new Map<string, string>();
  for (const { from, namespace } of planned) if (from !== null && namespace !== null) mapping.set(from, namespace);
  const pods = new Map<string, ExpectedPods>();
  const addresses = new Map<string, ExpectedAddresses>();
  const ownerUids = new Set<string | undefined>();
  const customWorkloads = new Map<string | undefined, ExpectedPods>();
  const pause = createYielder();
  for (const one of saved) {
    if (!mapping.has(one.namespace ?? '')) continue;
    await pause();
    if (Object.hasOwn(workloadKinds, one.resource)) ownerUids.add(getController(one.object)?.uid);
    const declared = isCustomResource(one.resource) ? getDeclaredPods(one, index.findPlanned(one)) : null;
    if (declared !== null) customWorkloads.set(one.object.metadata.uid, declared);
    if (one.resource === 'pods' || one.resource === 'replicasets.apps') addPods(pods, one, index, mapping);
    if (one.resource === 'endpoints' || one.resource === sliceResource) addAddresses(addresses, one, index, mapping);
  }
  const childless = [...customWorkloads].flatMap(([uid, declared]) => (ownerUids.has(uid) ? [] : declared));
  return [...pods.values(), ...childless, ...addresses.values()];
}

/** Many backups exclude pods and ReplicaSets. A custom resource that is shaped like a Deployment still says how many pods it needs. */
function getDeclaredPods({ resource, object }: SavedObject, planned: PlannedObject | undefined): ExpectedPods | null {
  if (planned?.namespace == null || planned.action === 'leave' || planned.action === 'unserved') return null;
  const { selector, template, workloadRef } = fieldsOf(object.spec);
  const { containers } = fieldsOf(fieldsOf(template).spec);
  const replicas = getReplicas(object);
  if (!replicas || !(workloadRef || (selector && containers))) return null;
  const { kind, namespace, name } = planned;
  return { type: 'pods', group: getGroup(resource), kind, namespace, name, pods: replicas, replicas };
}

function addPods(
  found: Map<string, ExpectedPods>,
  child: SavedObject,
  index: OwnerIndex,
  mapping: ReadonlyMap<string, string>,
): void {
  const count = countPods(child, index);
  const source = count === 0 ? null : findSource(child, index, mapping);
  if (source === null || 'workload' in source) return;
  const { owner, saved, namespace } = source;
  const { kind, name, apiVersion = '' } = owner;
  const group = groupOf(apiVersion);
  const key = `${kind}.${group} ${namespace}/${name}`;
  const replicas = saved === undefined ? undefined : getReplicas(saved.object);
  const total = (found.get(key)?.pods ?? 0) + count;
  // During a rollout the ReplicaSets together have more pods than their owner wants.
  const pods = replicas !== undefined && child.resource === 'replicasets.apps' ? replicas : total;
  found.set(key, { type: 'pods', group, kind, namespace, name, pods, ...(replicas !== undefined && { replicas }) });
}

function addAddresses(
  found: Map<string, ExpectedAddresses>,
  { resource, namespace: from, object }: SavedObject,
  index: OwnerIndex,
  mapping: ReadonlyMap<string, string>,
): void {
  const service = index.find('services', from, getServiceName(resource, object));
  const planned = index.findPlanned(service);
  const backends = listReadyBackends(object);
  if (service === undefined || planned?.namespace == null || backends.length === 0) return;
  const key = nameOf(planned);
  if (found.has(key)) return;
  const expected = { type: 'addresses', namespace: planned.namespace, name: planned.name } as const;
  if (!hasSelector(service.object)) {
    if (backends.includes(null)) found.set(key, expected);
    return;
  }
  for (const name of backends) {
    const pod = index.find('pods', from, name ?? '');
    const source = pod === undefined ? null : findSource(pod, index, mapping);
    if (source === null || ('workload' in source && source.workload.resource === 'jobs.batch')) continue;
    const workload = 'workload' in source ? source.workload : { ...source.owner, namespace: source.namespace };
    found.set(key, { ...expected, workload: nameOf(workload) });
    return;
  }
}
