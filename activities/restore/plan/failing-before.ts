/** What the backup shows as already broken. The restore need not make it work any better. */

import { createYielder } from '../../../lib/concurrency.ts';
import {
  hasPodFinished,
  listPvcNames,
  type PersistentVolumeClaim,
  type Workload,
} from '../../kubernetes/api/objects.ts';
import { type FailingObject, maxFailingObjects } from '../../kubernetes/health/contract.ts';
import { describeFailedRollout, describeLastingFailure } from '../../kubernetes/health/failing-before.ts';
import { isAwaitingConsumer } from '../../kubernetes/health/pods.ts';
import type { PlannedObject } from '../core/contract.ts';
import { nameOf, type SavedObject } from '../core/saved-objects.ts';
import type { OwnerIndex } from './owner-index.ts';
import { readSavedPod } from './owner-index.ts';

interface Tally {
  healthy: number;
  cause: string | null;
  /** The restore is meant to repair it. */
  isTarget: boolean;
}

export interface SavedFailures {
  readonly failingBefore: readonly FailingObject[];
  /** Those that count as failed all the same, because they are the target of the restore. */
  readonly failingTargets: readonly FailingObject[];
}

export async function findSavedFailures(
  saved: readonly SavedObject[],
  index: OwnerIndex,
  savedAt: number,
): Promise<SavedFailures> {
  const tallies = new Map<string, Tally>();
  const getTally = (name: string, planned?: PlannedObject): Tally => {
    const isTarget = planned?.action === 'update' || planned?.action === 'recreate';
    const tally = tallies.get(name) ?? { healthy: 0, cause: null, isTarget };
    tallies.set(name, tally);
    return tally;
  };
  const pendingPvcs: FailingObject[] = [];
  const pause = createYielder();
  for (const one of saved.filter(({ resource }) => resource === 'pods')) {
    await pause();
    const source = index.findSource(one);
    if (source === null) continue;
    const pod = readSavedPod(one);
    if (hasPodFinished(pod) || pod.metadata.deletionTimestamp) continue;
    const tally =
      'workload' in source
        ? getTally(nameOf(source.workload), source.workload)
        : getTally(nameOf({ ...source.owner, namespace: source.namespace }));
    const cause = describeLastingFailure(pod, savedAt);
    if (cause === null) tally.healthy += 1;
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
  const list = (areTargets: boolean): FailingObject[] =>
    [...tallies].flatMap(([target, { healthy, cause, isTarget }]) =>
      cause !== null && (isTarget || !hasWorking) === areTargets ? { target, healthy, cause } : [],
    );
  return {
    failingBefore: [...list(false), ...pendingPvcs].slice(0, maxFailingObjects),
    failingTargets: list(true).slice(0, maxFailingObjects),
  };
}
