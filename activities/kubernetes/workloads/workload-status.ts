import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { type Kind, kinds } from '../api/kinds.ts';
import type { Pod, Workload } from '../api/objects.ts';
import { describePodState } from '../api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../api/port.ts';
import { controllerOf } from '../nodes/pods-of-nodes.ts';
import type { Reconciler, WorkloadRef } from './contract.ts';
import { holdMethodOf } from './hold-methods.ts';
import { describeObject, describeResumed, describeWriter, findResumed } from './pause-reconcilers.ts';

/** `idle`: the workload runs no pods by design, so it cannot be verified. */
export type RunStatus = { readonly kind: 'ready' } | { readonly kind: 'missing' | 'idle'; readonly detail: string };

const ready: RunStatus = { kind: 'ready' };
const missing = (detail: string): RunStatus => ({ kind: 'missing', detail });
const idle = (detail: string): RunStatus => ({ kind: 'idle', detail });

interface WorkloadKind {
  readonly kind: (typeof kinds)[keyof typeof kinds] & Kind;
  /** `found` is undefined if the object does not exist. */
  readonly standing: (found: KubernetesObject | undefined) => RunStatus;
}

/** Readiness checks for the kinds that run pods, by Velero's resource names. */
export const workloadKinds: Readonly<Record<string, WorkloadKind>> = {
  'deployments.apps': { kind: kinds.deployment, standing: checkReplicas },
  'statefulsets.apps': { kind: kinds.statefulSet, standing: checkReplicas },
  'replicasets.apps': { kind: kinds.replicaSet, standing: checkReplicas },
  replicationcontrollers: { kind: kinds.replicationController, standing: checkReplicas },
  'daemonsets.apps': { kind: kinds.daemonSet, standing: checkDaemonSet },
  'jobs.batch': { kind: kinds.job, standing: checkJob },
  pods: { kind: kinds.pod, standing: checkPod },
};

function checkReplicas(found: KubernetesObject | undefined): RunStatus {
  if (found === undefined) return missing('absent');
  const workload = found as Workload;
  const wanted = workload.spec.replicas ?? 1;
  const { readyReplicas = 0 } = workload.status ?? {};
  if (!isObserved(workload)) return missing('its controller has not observed it yet');
  if (wanted === 0) return idle('it has no replicas');
  if (readyReplicas >= wanted) return ready;
  const failure = describeReplicaFailure(found);
  return missing(`${readyReplicas} of ${wanted} replicas are ready${failure === undefined ? '' : `; ${failure}`}`);
}

/** Why the API server rejects the pods of a Deployment or ReplicaSet, such as a quota or an admission webhook. Pure. */
export function describeReplicaFailure({ status }: KubernetesObject): string | undefined {
  const failure = objectsOf(fieldsOf(status).conditions).find(
    (condition) => condition.type === 'ReplicaFailure' && condition.status === 'True',
  );
  return failure && `pod creation fails: ${vendorMessage(String(failure.message))}`;
}

function checkDaemonSet(found: KubernetesObject | undefined): RunStatus {
  if (found === undefined) return missing('absent');
  const { desiredNumberScheduled: wanted = 0, numberReady = 0 } = (found.status ?? {}) as {
    desiredNumberScheduled?: number;
    numberReady?: number;
  };
  if (!isObserved(found as Workload)) return missing('its controller has not observed it yet');
  if (wanted === 0) return idle('it runs on no node');
  return numberReady >= wanted ? ready : missing(`it is ready on ${numberReady} of ${wanted} nodes`);
}

function checkJob(found: KubernetesObject | undefined): RunStatus {
  if (found === undefined) return missing('absent');
  const { spec, status = {} } = found as Workload & { readonly status?: { active?: number; succeeded?: number } };
  const failed = status.conditions?.find(({ type, status: value }) => type === 'Failed' && value === 'True');
  if (failed !== undefined) return missing(`it has failed: ${failed.reason ?? 'no reason reported'}`);
  if ((status.succeeded ?? 0) + (status.active ?? 0) > 0) return ready;
  return spec.suspend === true ? idle('it is suspended') : missing('it has not started');
}

/** A missing pod is already reported as a missing object, and a controller may have replaced it. */
function checkPod(found: KubernetesObject | undefined): RunStatus {
  if (found === undefined) return idle('absent');
  return isReady(found as Pod) ? ready : missing(`it is ${describePodState(found as Pod)} and not ready`);
}

export function isReady({ status }: Pod): boolean {
  const { phase, conditions = [] } = status ?? {};
  return phase === 'Succeeded' || conditions.some(({ type, status: value }) => type === 'Ready' && value === 'True');
}

/**
 * What must still happen before no controller creates more pods for the workload, or null. A controller may create
 * pods from the old spec until `status.observedGeneration` catches up. CronJobs have no such field, so only their pods
 * can be checked.
 * @throws RekindleError `hold-reverted` if the workload was scaled up, or it or a reconciler was resumed
 */
export async function explainNotStopped(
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
    return `the controller of ${kind} ${namespace}/${name} has not observed the scale-down yet`;
  if (kind !== 'Deployment') return null;
  const sets = await port.list<Workload>(kinds.replicaSet, { namespace }, signal);
  const late = sets.find(
    (set) => controllerOf(set)?.uid === workload.metadata.uid && ((set.spec.replicas ?? 1) > 0 || !isObserved(set)),
  );
  return late === undefined ? null : `ReplicaSet ${namespace}/${late.metadata.name} is not stopped yet`;
}

/** Describes which client restarted the workload or resumed a reconciler; null if none did. */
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

/** Whether the controller has observed the current generation. */
export function isObserved({ metadata, status }: Workload): boolean {
  return (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
}
