import { fieldsOf } from '../../../lib/objects.ts';
import { groupOf } from '../../kubernetes/api/discovery.ts';
import { controllerOf, type Pod } from '../../kubernetes/api/objects.ts';
import type { KubernetesObject, OwnerReference } from '../../kubernetes/api/port.ts';
import { workloadKinds } from '../../kubernetes/health/workloads.ts';
import type { PlannedObject } from '../core/contract.ts';
import { keyOf, type SavedObject } from '../core/saved-objects.ts';
import { finishedReason, getRunState } from '../transform/skipped-objects.ts';
import { sliceResource } from './service-endpoints.ts';

/** The replica count by the convention of the scale subresource. CloudNativePG calls it `instances`. */
export function getReplicas({ spec }: KubernetesObject): number | undefined {
  const { replicas, instances } = fieldsOf(spec);
  return [replicas, instances].find((value): value is number => typeof value === 'number');
}

/** Finds an object's entry in the plan, and its owners in the backup. */
export class OwnerIndex {
  readonly #saved = new Map<string, SavedObject>();
  readonly #planned = new Map<string, PlannedObject>();
  /** Resource names by `<kind>.<group>`. */
  readonly #resources = new Map<string, string>();
  /** The target of each selected namespace. */
  readonly mapping = new Map<string, string>();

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
      if (namespace !== null && one.namespace !== null) this.mapping.set(namespace, one.namespace);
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

  /** Whether the PVC exists, and the restore gives it other data. */
  isReplacedPvc(namespace: string | null, name: string): boolean {
    const planned = this.#planned.get(keyOf({ resource: 'persistentvolumeclaims', namespace, name }));
    return planned !== undefined && planned.action !== 'create' && getsData(planned);
  }

  /** The workload or custom controller behind a pod, also if the pod itself is restored. The pod, if it has none. */
  findWorkload(pod: SavedObject): Source {
    return (this.mapping.has(pod.namespace ?? '') ? findSource(pod, this, true) : null) ?? this.findSource(pod);
  }

  findSource(child: SavedObject): Source {
    return this.mapping.has(child.namespace ?? '') ? findSource(child, this) : null;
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

function findSource(child: SavedObject, index: OwnerIndex, skipsChild = false): Source {
  const planned = index.findPlanned(child);
  if (!skipsChild && planned !== undefined && planned.action !== 'leave') return { workload: planned };
  const { object } = child;
  const owner = controllerOf(object);
  const namespace = index.mapping.get(child.namespace ?? '');
  if (owner === undefined || namespace === undefined) return null;
  // The pods of a Job are temporary, and a static pod belongs to its node.
  if (['Job', 'Node', 'Pod'].includes(owner.kind) || planned?.why === finishedReason) return null;
  const saved = index.findOwner(owner, child.namespace);
  if (child.resource === 'pods' && saved?.resource === 'replicasets.apps')
    return findSource(saved, index, skipsChild && controllerOf(saved.object) !== undefined);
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

/** Whether the restore gives the PVC a retained PV or a volume from a snapshot, also if the PVC exists. */
export function getsData({ data }: PlannedObject): boolean {
  return data?.source === 'retained' || data?.source === 'snapshot';
}

/** The API server has not validated an object from a backup. */
export function readSavedPod({ object }: SavedObject): Pod {
  return { ...object, spec: fieldsOf(object.spec) } as Pod;
}
