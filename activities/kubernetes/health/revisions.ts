/** Which pods run another template than their workload has. */

import { fieldsOf } from '../../../lib/objects.ts';
import { kind, kinds } from '../api/kinds.ts';
import { controllerOf, type KubernetesObject, type Pod, type Workload } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { Controller } from './live-state.ts';

const controllerRevision = kind('apps/v1', 'ControllerRevision', 'controllerrevisions');

/** Of a StatefulSet's or DaemonSet's pod, or of a DaemonSet's ControllerRevision. */
export function getRevision({ metadata }: KubernetesObject): string | undefined {
  return metadata.labels?.['controller-revision-hash'];
}

export function getUpdateStrategy({ spec }: KubernetesObject): {
  readonly isOnDelete: boolean;
  readonly partition: number;
} {
  const { type, rollingUpdate } = fieldsOf(fieldsOf(spec).updateStrategy);
  return { isOnDelete: type === 'OnDelete', partition: Number(fieldsOf(rollingUpdate).partition) || 0 };
}

/**
 * The pods of a StatefulSet or DaemonSet that run neither its template nor an `accepted` revision. Valid once its controller has
 * observed the template.
 */
export async function listOutdatedPods(
  port: KubernetesPort,
  workload: Controller & { readonly pods: readonly Pod[] },
  accepted: readonly string[],
  signal: AbortSignal,
): Promise<Pod[]> {
  const wanted = await readUpdateRevision(port, workload, signal);
  if (wanted === undefined) return [];
  return workload.pods.filter(
    (pod) => !pod.metadata.deletionTimestamp && ![wanted, ...accepted].includes(getRevision(pod) ?? ''),
  );
}

/** A DaemonSet's status does not name it. Reverting a template gives its ControllerRevision the highest number. */
async function readUpdateRevision(
  port: KubernetesPort,
  workload: Controller,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { metadata, status } = workload.object;
  if (workload.kind !== kinds.daemonSet) return status?.updateRevision;
  const [newest] = (await port.list(controllerRevision, { namespace: metadata.namespace ?? '' }, signal))
    .filter((one) => controllerOf(one)?.uid === metadata.uid)
    .sort((one, other) => Number(other.revision) - Number(one.revision));
  return newest && getRevision(newest);
}

/** For a Deployment, as `kubectl rollout status` counts them. Pure. */
export function countOutdatedReplicas({ status }: Workload): number {
  return (status?.replicas ?? 0) - (status?.updatedReplicas ?? 0);
}

/** A StatefulSet does not replace a pod that never becomes Ready, even after its template is fixed. Pure. */
export function isLeftOnOldRevision({ status }: Workload, pod: Pod): boolean {
  return (
    status?.updateRevision !== undefined &&
    getRevision(pod) !== status.updateRevision &&
    getRevision(pod) !== status.currentRevision
  );
}
