import { RekindleError } from '../../errors/rekindle-error.ts';
import { kinds } from '../kubernetes/kinds.ts';
import type { Workload } from '../kubernetes/objects.ts';
import type { KubernetesPort } from '../kubernetes/port.ts';
import { controllerOf } from '../nodes/pods-of-nodes.ts';
import type { Reconciler, WorkloadRef } from './contract.ts';
import { holdMethodOf } from './hold-methods.ts';
import { describeObject, describeResumed, describeWriter, findResumed } from './pause-reconcilers.ts';

/**
 * What is left to wait for until no controller makes a further pod of the workload, or null. A controller that has not yet seen that
 * its workload was stopped may still create pods from the old spec; `status.observedGeneration` shows whether it has. A CronJob's controller reports
 * nothing of the kind: for one, the pods are all that can be looked at.
 * @throws RekindleError `hold-reverted` if the workload was scaled up, or it or a reconciler was resumed
 */
export async function missingStop(
  port: KubernetesPort,
  { kind, namespace, name, reconcilers = [] }: WorkloadRef & { readonly reconcilers?: readonly Reconciler[] },
  signal: AbortSignal,
): Promise<string | null> {
  const workload = await port.read<Workload>(holdMethodOf(kind).kind, { namespace, name }, signal);
  if (workload === null) return null;
  const reverted = await findReverted(port, { kind, namespace, name }, workload, reconcilers, signal);
  if (reverted !== null) throw new RekindleError('hold-reverted', reverted);
  if (kind === 'CronJob') return null;
  if (!isObserved(workload))
    return `the controller of ${kind} ${namespace}/${name} has not seen yet that it was stopped`;
  if (kind !== 'Deployment') return null;
  const sets = await port.list<Workload>(kinds.replicaSet, { namespace }, signal);
  const late = sets.find(
    (set) => controllerOf(set)?.uid === workload.metadata.uid && ((set.spec.replicas ?? 1) > 0 || !isObserved(set)),
  );
  return late === undefined ? null : `ReplicaSet ${namespace}/${late.metadata.name} is not stopped yet`;
}

/** Who has restarted the stopped workload or resumed one of its reconcilers; null if all are as they were left. */
export async function findReverted(
  port: KubernetesPort,
  ref: Omit<WorkloadRef, 'uid'>,
  workload: Workload,
  reconcilers: readonly Reconciler[],
  signal: AbortSignal,
): Promise<string | null> {
  const { holds, field } = holdMethodOf(ref.kind);
  const resumed = await findResumed(port, reconcilers, signal);
  if (holds(workload)) return describeResumed(resumed.filter(({ isExpected }) => !isExpected)) || null;
  const change = ref.kind === 'CronJob' ? 'resumed' : `scaled back up to ${workload.spec.replicas}`;
  const restarted = `${describeObject(ref)} was ${change} by ${describeWriter(workload, field) ?? 'an unknown client'}`;
  return resumed.length === 0 ? restarted : `${restarted}; ${describeResumed(resumed)}`;
}

/** Whether the object's controller has seen it as it is now. Pure. */
export function isObserved({ metadata, status }: Workload): boolean {
  return (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
}
