/** Evidence that a workload was broken before the loss, so that a recovery is not measured against it. Pure. */

import { marks } from '../../../contracts/marks.ts';
import { describeRef, kinds } from '../api/kinds.ts';
import { describePodState, type KubernetesObject, type Pod, type Workload } from '../api/objects.ts';
import type { FailingObject } from './contract.ts';
import { diagnoseContainers, isPodHealthy, listContainerStatuses, parseTime } from './pods.ts';
import { countReplicas, type LiveWorkload } from './workloads.ts';

/** Longer than a node takes to launch, or an application to start. */
const settledMs = 600_000;
/** Longer than a loss goes unnoticed. */
const longBeforeMs = 24 * 3_600_000;
/** A controller creates its first pods within seconds. */
const firstPodMs = 10_000;
/** The kubelet's longest back-off, and as long again for a run that does not reset it. */
const longestCrashCycleMs = 900_000;

/** Why the pod's own status shows it as broken at that time; null if it works or may only be starting. */
export function describeLastingFailure(pod: Pod, at: number): string | null {
  const isSettled = (since: number | null): boolean => since !== null && at - since > settledMs;
  if (pod.spec.nodeName === undefined)
    return isSettled(parseTime(pod.metadata.creationTimestamp)) ? 'a pod could not be scheduled' : null;
  const diagnosis = diagnoseContainers(pod, at);
  if (diagnosis === null) return null;
  // A pod may crash once or twice while its dependencies start.
  if (listContainerStatuses(pod).some(({ restartCount = 0 }) => restartCount >= 3) && diagnosis.progress !== 'starting')
    return 'a pod was crash-looping';
  const state = describePodState(pod);
  if (diagnosis.progress === 'retrying' && /CrashLoopBackOff|Image|Create/.test(state)) return `a pod was in ${state}`;
  // Kubernetes also marks the pods of a silent node as not Ready, but not their containers.
  const hasUnready = pod.status?.containerStatuses?.some(({ ready }) => ready === false) ?? false;
  return hasUnready && isSettled(diagnosis.since) ? 'a pod was not Ready' : null;
}

/** The same from the conditions of a Deployment or ReplicaSet, whose pods may be unknown or never created. */
export function describeFailedRollout({ status }: Workload, at: number): string | null {
  for (const { type, status: value, reason, lastTransitionTime } of status?.conditions ?? []) {
    if (type === 'ReplicaFailure' && value === 'True') return 'its pods were rejected';
    if (type === 'Progressing' && reason === 'ProgressDeadlineExceeded') return 'its rollout had failed';
    if (type === 'Available' && value === 'False' && at - (parseTime(lastTransitionTime) ?? at) > settledMs)
      return 'it was unavailable';
  }
  return null;
}

/**
 * Which live failures are older than the loss.
 * - `any`: the loss is of nodes, so those of every pod that was created before `lostAt`
 * - `never-worked`: those of a workload that has failed since it was created, and `old` ones
 * - `old`: those that have lasted for a day
 */
export type FailureAge = 'any' | 'never-worked' | 'old';

/** From the history of the live pods. Null if none of them failed before the loss. */
export function findEarlierFailure(
  { kind, object, pods }: LiveWorkload,
  age: FailureAge,
  {
    now,
    isNodeUp,
    lostAt = now,
  }: { readonly now: number; readonly lostAt?: number | undefined; isNodeUp(name: string): boolean },
): FailingObject | null {
  const createdAt = parseTime(object.metadata.creationTimestamp) ?? 0;
  const isBeforeLoss = (since: number | null): boolean => {
    if (since === null) return false;
    const isUnchanged = (object.metadata.generation ?? 1) === 1;
    return now - since > longBeforeMs || (age !== 'old' && isUnchanged && since - createdAt <= firstPodMs);
  };
  // A Deployment's condition outlives its pods, which any node rotation replaces.
  const available = object.status?.conditions?.find(({ type }) => type === 'Available');
  const wasUnavailable = available?.status === 'False' && isBeforeLoss(parseTime(available.lastTransitionTime));
  const isEarlier = (pod: Pod): boolean => {
    const { nodeName } = pod.spec;
    // The status of a pod on a dead node is the last one before that node failed.
    if (nodeName !== undefined && !isNodeUp(nodeName)) return true;
    if (pod.metadata.deletionTimestamp !== undefined) return false;
    if (wasUnavailable) return true;
    if (nodeName !== undefined && age === 'any') return (parseTime(pod.metadata.creationTimestamp) ?? now) <= lostAt;
    return isBeforeLoss(findFailingSince(pod, now));
  };
  const causes = pods.filter(isEarlier).flatMap((pod) => {
    // A pod on a dead node stays Terminating, and that would hide its state.
    const { deletionTimestamp: _deleted, ...metadata } = pod.metadata;
    return describeLastingFailure({ ...pod, metadata }, now) ?? [];
  });
  const [cause] = causes;
  const wanted = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined).length;
  if (cause === undefined) return null;
  return {
    target: describeRef(kind, object.metadata),
    healthy: wasUnavailable ? pods.filter((pod) => isPodHealthy(pod, now)).length : Math.max(0, wanted - causes.length),
    cause,
  };
}

/** Null if its history does not say. */
function findFailingSince(pod: Pod, now: number): number | null {
  const createdAt = parseTime(pod.metadata.creationTimestamp);
  const ready = pod.status?.conditions?.find(({ type }) => type === 'Ready');
  const changedAt = parseTime(ready?.lastTransitionTime) ?? createdAt;
  if (createdAt === null || changedAt === null) return null;
  // Without a readiness probe a pod is Ready between its crashes, so only their number shows how long they have lasted.
  const restarts = Math.max(0, ...listContainerStatuses(pod).map(({ restartCount = 0 }) => restartCount));
  const age = now - createdAt;
  return age > longBeforeMs && restarts * longestCrashCycleMs >= age
    ? createdAt
    : ready?.status === 'True'
      ? null
      : changedAt;
}

/** Why the object's failure does not count, or null. It must work at least as well as it did. */
export function excuseFailure(before: readonly FailingObject[], target: string, healthy: number): string | null {
  const found = before.find((one) => one.target === target);
  return found === undefined || healthy < found.healthy ? null : `already failing before the loss: ${found.cause}`;
}

/** An operator has marked the object, or its namespace, as a known failure. */
export function isOptedOut({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[marks.outcomeCheck] === 'ignore';
}

/** A rollout whose new pods fail while all desired replicas keep working. The recovery need not complete it. */
export function findStuckRollout(workload: LiveWorkload, now: number): FailingObject | null {
  const { kind, object, pods } = workload;
  const healthy = pods.filter((pod) => isPodHealthy(pod, now)).length;
  const { desired } = countReplicas(workload, healthy);
  const [cause] = pods.flatMap((pod) => describeLastingFailure(pod, now) ?? []);
  if (cause === undefined || kind !== kinds.deployment || desired === 0) return null;
  // By default a rollout takes a quarter of the replicas down.
  return healthy >= Math.ceil(desired * 0.75)
    ? { target: describeRef(kind, object.metadata), healthy, cause: `its rollout was stuck, and ${cause}` }
    : null;
}
