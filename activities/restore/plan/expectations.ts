/** What the backup shows and the restore leaves to controllers: the pods of custom controllers, and the addresses of Services. */

import { createYielder } from '../../../lib/concurrency.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { groupOf } from '../../kubernetes/api/discovery.ts';
import { controllerOf } from '../../kubernetes/api/objects.ts';
import { workloadKinds } from '../../kubernetes/health/workloads.ts';
import type { Expectation, ExpectedAddresses, ExpectedPods, PlannedObject } from '../core/contract.ts';
import { getGroup, isCustomResource, nameOf, type SavedObject } from '../core/saved-objects.ts';
import { getRunState } from '../transform/skipped-objects.ts';
import { getReplicas, type OwnerIndex } from './owner-index.ts';
import { getServiceName, hasSelector, listReadyBackends, sliceResource } from './service-endpoints.ts';

/** The pods that a pod or ReplicaSet stands for. A pod of a saved ReplicaSet is counted with the ReplicaSet. */
function countPods(child: SavedObject, index: OwnerIndex): number {
  const { object } = child;
  if (object.metadata.deletionTimestamp !== undefined) return 0;
  if (child.resource === 'replicasets.apps') return getReplicas(object) ?? 1;
  const owner = controllerOf(object);
  if (owner === undefined || getRunState(child) === 'finished') return 0;
  return index.findOwner(owner, child.namespace)?.resource === 'replicasets.apps' ? 0 : 1;
}

/** `saved` is the whole backup: a selection can include a Rollout without its pods. */
export async function listExpectations(saved: readonly SavedObject[], index: OwnerIndex): Promise<Expectation[]> {
  const pods = new Map<string, ExpectedPods>();
  const addresses = new Map<string, ExpectedAddresses>();
  const ownerUids = new Set<string | undefined>();
  const customWorkloads = new Map<string | undefined, ExpectedPods>();
  const pause = createYielder();
  for (const one of saved) {
    if (!index.mapping.has(one.namespace ?? '')) continue;
    await pause();
    if (Object.hasOwn(workloadKinds, one.resource)) ownerUids.add(controllerOf(one.object)?.uid);
    const declared = isCustomResource(one.resource) ? getDeclaredPods(one, index.findPlanned(one)) : null;
    if (declared !== null) customWorkloads.set(one.object.metadata.uid, declared);
    if (one.resource === 'pods' || one.resource === 'replicasets.apps') addPods(pods, one, index);
    if (one.resource === 'endpoints' || one.resource === sliceResource) addAddresses(addresses, one, index);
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

function addPods(found: Map<string, ExpectedPods>, child: SavedObject, index: OwnerIndex): void {
  const count = countPods(child, index);
  const source = count === 0 ? null : index.findSource(child);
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
    const source = pod === undefined ? null : index.findSource(pod);
    if (source === null || ('workload' in source && source.workload.resource === 'jobs.batch')) continue;
    const workload = 'workload' in source ? source.workload : { ...source.owner, namespace: source.namespace };
    found.set(key, { ...expected, workload: nameOf(workload) });
    return;
  }
}
