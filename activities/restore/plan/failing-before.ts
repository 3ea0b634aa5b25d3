/** What the backup shows as already broken. The restore need not make it work any better. */

import { createYielder } from '../../../lib/concurrency.ts';
import { describeRef, kinds } from '../../kubernetes/api/kinds.ts';
import {
  hasPodFinished,
  listPvcNames,
  type PersistentVolumeClaim,
  type Pod,
  type Workload,
} from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { type FailingObject, maxFailingObjects } from '../../kubernetes/health/contract.ts';
import {
  describeFailedRollout,
  describeLastingFailure,
  findEarlierFailure,
  findStuckRollout,
} from '../../kubernetes/health/failing-before.ts';
import { readLiveState } from '../../kubernetes/health/live-state.ts';
import { isAwaitingConsumer } from '../../kubernetes/health/pods.ts';
import { groupWorkloads, workloadKinds } from '../../kubernetes/health/workloads.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { PlannedObject } from '../core/contract.ts';
import { nameOf, type SavedObject } from '../core/saved-objects.ts';
import type { OwnerIndex } from './owner-index.ts';
import { readSavedPod } from './owner-index.ts';

interface Tally {
  healthy: number;
  cause: string | null;
  /** The restore is meant to repair it. */
  isTarget: boolean;
  /** Its failing pods, and the saved workload if that is known. */
  readonly pods: Pod[];
  readonly saved: SavedObject | undefined;
}

export interface SavedFailures {
  readonly failingBefore: readonly FailingObject[];
  /** Those that count as failed all the same, because they are the target of the restore. */
  readonly failingTargets: readonly FailingObject[];
}

/** If the restore changes nothing, the backup may be younger than the loss, so a workload must never have worked, or not for a day. */
export async function findSavedFailures(
  saved: readonly SavedObject[],
  index: OwnerIndex,
  savedAt: number,
  changesNothing: boolean,
): Promise<SavedFailures> {
  const tallies = new Map<string, Tally>();
  const getTally = (name: string, planned?: PlannedObject): Tally => {
    const isTarget = planned?.action === 'update' || planned?.action === 'recreate';
    const tally = tallies.get(name) ?? {
      healthy: 0,
      cause: null,
      isTarget,
      pods: [],
      saved: planned && index.find(planned.resource, planned.from, planned.name),
    };
    tallies.set(name, tally);
    return tally;
  };
  const pendingPvcs: FailingObject[] = [];
  const pause = createYielder();
  for (const one of saved.filter(({ resource }) => resource === 'pods')) {
    await pause();
    const source = index.findWorkload(one);
    if (source === null) continue;
    const pod = readSavedPod(one);
    if (hasPodFinished(pod) || pod.metadata.deletionTimestamp) continue;
    const tally =
      'workload' in source
        ? getTally(nameOf(source.workload), source.workload)
        : getTally(nameOf({ ...source.owner, namespace: source.namespace }));
    const cause = describeLastingFailure(pod, savedAt);
    if (cause === null) tally.healthy += 1;
    else if (changesNothing) tally.pods.push(pod);
    tally.cause ??= cause;
    tally.isTarget ||= listPvcNames(pod).some((name) => index.isReplacedPvc(one.namespace, name));
  }
  for (const one of saved.filter(({ resource }) => /^(deployments\.apps|persistentvolumeclaims)$/.test(resource))) {
    await pause();
    const planned = index.findPlanned(one);
    if (planned === undefined || planned.action === 'leave') continue;
    if (one.resource === 'persistentvolumeclaims') {
      const pvc = { spec: {}, ...one.object } as PersistentVolumeClaim;
      if (pvc.status?.phase === 'Pending' && !pvc.spec.volumeName && !isAwaitingConsumer(pvc))
        pendingPvcs.push({ target: nameOf(planned), healthy: 0, cause: 'it was Pending' });
      continue;
    }
    const deployment = one.object as Workload;
    const tally = getTally(nameOf(planned), planned);
    tally.healthy = Math.max(tally.healthy, tally.cause === null ? (deployment.status?.readyReplicas ?? 0) : 0);
    tally.cause ??= describeFailedRollout(deployment, savedAt);
  }
  // If nothing in the selection worked, the backup may have been taken after the loss.
  const hasWorking = [...tallies.values()].some(({ healthy }) => healthy > 0);
  const mayBeLoss = ({ saved, pods }: Tally): boolean => {
    if (!changesNothing) return false;
    const workload = saved && { kind: kinds.pod, object: saved.object as Workload, pods };
    return !workload || findEarlierFailure(workload, 'never-worked', { now: savedAt, isNodeUp: () => true }) === null;
  };
  const list = (areTargets: boolean): FailingObject[] =>
    [...tallies].flatMap(([target, tally]) => {
      const { healthy, cause, isTarget } = tally;
      return cause !== null && (isTarget || !hasWorking || mayBeLoss(tally)) === areTargets
        ? { target, healthy, cause }
        : [];
    });
  return {
    failingBefore: [...list(false), ...pendingPvcs].slice(0, maxFailingObjects),
    failingTargets: list(true).slice(0, maxFailingObjects),
  };
}

/**
 * The live workloads that the restore does not change, and whose failure is not the loss: a release since the backup is stuck while
 * the previous one serves, or a workload that the backup lacks has never worked.
 */
export async function findFailingNeighbours(
  port: KubernetesPort,
  planned: readonly PlannedObject[],
  namespaces: readonly string[],
  pace: ActivityRuntime,
): Promise<readonly FailingObject[]> {
  if (namespaces.length === 0) return [];
  const actions = new Map(
    planned.flatMap((one) => (Object.hasOwn(workloadKinds, one.resource) ? [[nameOf(one), one.action] as const] : [])),
  );
  const state = await readLiveState(port, { namespaces, infrastructureOnly: true }, [], pace.signal());
  const now = pace.now();
  return groupWorkloads(state).flatMap((workload) => {
    const action = actions.get(describeRef(workload.kind, workload.object.metadata));
    if (action === 'keep') return findStuckRollout(workload, now) ?? [];
    // A pod may be the successor of a saved one.
    if (action !== undefined || workload.kind === kinds.pod) return [];
    return findEarlierFailure(workload, 'never-worked', { now, isNodeUp: () => true }) ?? [];
  });
}
