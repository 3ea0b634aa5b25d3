/** The fields of an existing object that a restore neither compares nor reverts. Pure. */

import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { readHold } from '../../kubernetes/workloads/hold-methods.ts';
import type { PlannedObject } from '../core/contract.ts';

type Tree = Readonly<Record<string, unknown>>;

/** `wanted` with the live volume sizes, and the live replicas if an autoscaler sets them. */
export function withLiveFields(
  { resource, keepsReplicas }: Pick<PlannedObject, 'resource' | 'keepsReplicas'>,
  wanted: KubernetesObject,
  live: KubernetesObject,
): KubernetesObject {
  return withLiveReplicas(withLiveSizes(resource, wanted, live), live, keepsReplicas);
}

/** For a held workload, the replicas before its hold. A HorizontalPodAutoscaler is inactive at zero replicas, but KEDA is not. */
export function withLiveReplicas(
  wanted: KubernetesObject,
  live: KubernetesObject,
  keepsReplicas: PlannedObject['keepsReplicas'],
): KubernetesObject {
  const replicas = fieldsOf(live.spec).replicas || readHold(live)?.before.replicas || 0;
  const isKept = replicas === 0 ? keepsReplicas === 'including-zero' : keepsReplicas !== undefined;
  return isKept ? { ...wanted, spec: { ...fieldsOf(wanted.spec), replicas } } : wanted;
}

/** A PVC cannot shrink, and a StatefulSet's templates are immutable. */
function withLiveSizes(resource: string, wanted: KubernetesObject, live: KubernetesObject): KubernetesObject {
  if (resource === 'persistentvolumeclaims') return withSizeOf(wanted, live);
  const spec = fieldsOf(wanted.spec);
  if (resource !== 'statefulsets.apps' || spec.volumeClaimTemplates === undefined) return wanted;
  const templates = new Map(
    objectsOf(fieldsOf(live.spec).volumeClaimTemplates).map((one) => [fieldsOf(one.metadata).name, one]),
  );
  const volumeClaimTemplates = objectsOf(spec.volumeClaimTemplates).map((one) =>
    withSizeOf(one, templates.get(fieldsOf(one.metadata).name) ?? one),
  );
  return { ...wanted, spec: { ...spec, volumeClaimTemplates } };
}

function withSizeOf<Pvc extends Tree>(wanted: Pvc, live: Tree): Pvc {
  const { resources } = fieldsOf(live.spec);
  return resources === undefined ? wanted : { ...wanted, spec: { ...fieldsOf(wanted.spec), resources } };
}
