/**
 * Replaces the pods that their controller leaves on a reverted template: those of a StatefulSet that are not Ready or are below its
 * partition, and all pods with the strategy OnDelete.
 */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { releasePatchedFields } from '../../kubernetes/api/field-managers.ts';
import { findObject } from '../../kubernetes/api/find-object.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { Pod, Workload } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { isPodHealthy } from '../../kubernetes/health/pods.ts';
import { getUpdateStrategy, listOutdatedPods } from '../../kubernetes/health/revisions.ts';
import { countReplicas, isObserved, type LiveWorkload } from '../../kubernetes/health/workloads.ts';
import { listPodsOfController } from '../../kubernetes/nodes/node-workloads.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { type PollResult, poll } from '../../runtime/polling.ts';
import type { Rollout } from '../core/contract.ts';
import { finishLimits, type RolloutProgress } from './contract.ts';
import { deletePod, restartLastPod } from './restart-readers.ts';

const finished: RolloutProgress = { deleted: [], isFinished: true, problem: null };

/** `deleted`: the names of the pods that earlier calls have deleted. One that comes back outdated is not deleted again. */
export async function replaceOutdatedPods(
  port: KubernetesPort,
  rollout: Rollout,
  deleted: readonly string[],
  pace: ActivityRuntime,
): Promise<RolloutProgress> {
  try {
    return await poll(
      pace,
      finishLimits.podStart,
      'rollout',
      () => advanceRollout(port, rollout, deleted, pace),
      pace.began(),
    );
  } catch (error) {
    if (error instanceof RekindleError && (error.code === 'not-yet' || error.code === 'forbidden'))
      return { ...finished, problem: error.message };
    throw error;
  }
}

async function advanceRollout(
  port: KubernetesPort,
  rollout: Rollout,
  deleted: readonly string[],
  pace: ActivityRuntime,
): Promise<PollResult<RolloutProgress>> {
  const workload = await readWorkload(port, rollout, pace.signal());
  if (workload === null) return { done: finished };
  const { object } = workload;
  if (!isObserved(object)) return { missing: `the controller has not processed ${rollout.kind} ${rollout.name}` };
  const outdated = await listOutdatedPods(port, workload, rollout.savedRevisions, pace.signal());
  const { isOnDelete, partition } = getUpdateStrategy(object);
  const isPinned = hasOutdatedBase(object, rollout);
  const isLifting = isPinned && rollout.partition !== undefined;
  if (isLifting && partition > 0) {
    await setPartition(port, object, 0);
    return { missing: `the partition of StatefulSet ${rollout.name} is lifted`, hasChanged: true };
  }
  const replaceable = outdated.filter(
    (pod) => !deleted.includes(pod.metadata.name) && !(isPinned && isBelowPartition(pod, object)),
  );
  const failing = replaceable.filter((pod) => !isPodHealthy(pod, pace.now()));
  for (const pod of failing) await deletePod(port, pod);
  if (failing.length > 0) return reportDeleted(failing);
  const stranded = replaceable.filter((pod) => isOnDelete || isBelowPartition(pod, object));
  if (stranded.length > 0) return restartIfAvailable(port, workload, stranded, rollout, pace.now());
  return isLifting ? { missing: `StatefulSet ${rollout.name} is replacing its pods` } : { done: finished };
}

/** A restart that breaks a pod goes no further. */
async function restartIfAvailable(
  port: KubernetesPort,
  workload: LiveWorkload,
  pods: readonly Pod[],
  { name, overridesBudget }: Rollout,
  now: number,
): Promise<PollResult<RolloutProgress>> {
  const healthy = workload.pods.filter((pod) => isPodHealthy(pod, now)).length;
  const { desired } = countReplicas(workload, healthy);
  if (healthy < desired) return { missing: `${healthy} of ${desired} pods of ${name} work` };
  const restart = await restartLastPod(port, pods, overridesBudget);
  return 'done' in restart ? reportDeleted(restart.done) : restart;
}

function reportDeleted(pods: readonly Pod[]): PollResult<RolloutProgress> {
  return { done: { deleted: pods.map(({ metadata }) => metadata.name), isFinished: false, problem: null } };
}

export async function restorePartition(port: KubernetesPort, rollout: Rollout, signal: AbortSignal): Promise<void> {
  const object = (await findObject(port, kinds.statefulSet, rollout, signal)) as Workload | null;
  if (object === null || rollout.partition === undefined) return;
  const { isOnDelete, partition } = getUpdateStrategy(object);
  if (partition === 0 && !isOnDelete) await setPartition(port, object, rollout.partition);
  else await releasePatchedFields(port, kinds.statefulSet, object);
}

async function readWorkload(port: KubernetesPort, rollout: Rollout, signal: AbortSignal): Promise<LiveWorkload | null> {
  const kind = rollout.kind === 'DaemonSet' ? kinds.daemonSet : kinds.statefulSet;
  const object = (await findObject(port, kind, rollout, signal)) as Workload | null;
  return object && { kind, object, pods: await listPodsOfController(port, rollout, signal) };
}

/** Below its partition, a StatefulSet recreates a pod from `currentRevision`, which changes only after a complete rollout. */
function hasOutdatedBase({ status = {} }: Workload, { savedRevisions }: Rollout): boolean {
  return ![status.updateRevision, ...savedRevisions].includes(status.currentRevision);
}

function isBelowPartition({ metadata }: Pod, workload: Workload): boolean {
  const index = Number(metadata.name.split('-').at(-1)) - (workload.spec.ordinals?.start ?? 0);
  return index < getUpdateStrategy(workload).partition;
}

async function setPartition(port: KubernetesPort, { metadata }: Workload, partition: number): Promise<void> {
  const patch = { spec: { updateStrategy: { rollingUpdate: { partition } } } };
  const patched = await port.patch(kinds.statefulSet, metadata, patch, { uid: metadata.uid ?? '' });
  await releasePatchedFields(port, kinds.statefulSet, patched);
}
