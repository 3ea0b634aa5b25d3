import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import { getSnapshotState, isIn } from './aws/cloud.ts';
import { hour, minute } from './clock.ts';
import type { Cluster } from './cluster/cluster.ts';
import { namespace } from './cluster/velero.ts';

/**
 * Of a policy's 96 daily follow-ups, most find nothing new, and they would take most of a run's time. The returned
 * function keeps the first after each change of its backups, snapshots or restore tests, and the last before each check.
 */
export function thinFollowUps(
  { api, velero, cloud, profile }: Cluster,
  policy: string,
): (due: number) => Promise<boolean> {
  let previous = '';
  return async (due) => {
    const backup = velero.attempts.findLast(({ schedule }) => schedule === `rekindle-${policy}`);
    const isPending = (id: string) =>
      cloud.snapshots.has(id) && getSnapshotState(cloud.snapshots.get(id)) === 'pending';
    const copies = profile.copy ? [...cloud.snapshots.values()].filter((one) => isIn(one, profile.copy)) : [];
    const pending = [...(backup?.snapshotIds ?? []), ...copies.map(({ id }) => id)].filter(isPending);
    // A pass tests one PVC.
    const tests = await api.read(kinds.configMap, { namespace, name: 'rekindle-restore-tests' });
    const state = [backup?.name, backup?.phase, pending, tests?.metadata.resourceVersion].join();
    const hasChanged = state !== previous;
    previous = state;
    return hasChanged || (due + 15 * minute) % (profile.checkEveryHours * hour) === 0;
  };
}
