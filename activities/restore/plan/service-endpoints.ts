/** Which Endpoints and EndpointSlices the cluster recreates. The Service's selector decides: labels stay behind when a selector is removed. */
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { SavedObject } from '../core/saved-objects.ts';

export const sliceResource = 'endpointslices.discovery.k8s.io';

/** The name of the Service that an Endpoints object or an EndpointSlice belongs to. */
export function getServiceName(resource: string, { metadata }: KubernetesObject): string {
  return resource === sliceResource ? (metadata.labels?.['kubernetes.io/service-name'] ?? '') : metadata.name;
}

export function hasSelector({ spec }: KubernetesObject): boolean {
  return Object.keys(fieldsOf(fieldsOf(spec).selector)).length > 0;
}

/** For each ready address of an Endpoints object or an EndpointSlice, the name of its pod, or null if it has none. */
export function listReadyBackends({ subsets, endpoints }: KubernetesObject): (string | null)[] {
  const addresses = [
    ...objectsOf(subsets).flatMap((subset) => objectsOf(subset.addresses)),
    ...objectsOf(endpoints).filter(({ conditions }) => fieldsOf(conditions).ready !== false),
  ];
  return addresses.map(({ targetRef }) => {
    const { kind, name } = fieldsOf(targetRef);
    return kind === 'Pod' && typeof name === 'string' ? name : null;
  });
}

/** `findService` looks in the backup. Without the Service, only the labels are left to decide by. */
export function isRecreatedForService(
  saved: SavedObject,
  findService: (name: string) => SavedObject | undefined,
): boolean {
  const { resource, namespace } = saved;
  if (resource !== 'endpoints' && resource !== sliceResource) return false;
  const { object } = saved;
  const name = getServiceName(resource, object);
  // The API server publishes its own addresses.
  if (namespace === 'default' && name === 'kubernetes') return true;
  const service = findService(name)?.object;
  const { labels = {}, annotations = {} } = object.metadata;
  if (resource === 'endpoints') {
    if (service !== undefined) return hasSelector(service);
    return (
      'endpoints.kubernetes.io/managed-by' in labels ||
      'endpoints.kubernetes.io/last-change-trigger-time' in annotations
    );
  }
  const manager = labels['endpointslice.kubernetes.io/managed-by'];
  if (manager === 'endpointslicemirroring-controller.k8s.io') return true;
  if (manager !== 'endpointslice-controller.k8s.io') return false;
  // A slice that outlived the selector is restored if it was edited. The addresses of the old pods are of no use.
  return service === undefined || hasSelector(service) || !listReadyBackends(object).includes(null);
}
