/** Whether a snapshot or volume that is tagged with a PVC's name is that of this cluster's PVC. Pure. */
import { snapshotMaker, unrelatedVolume } from '../backup-tools.ts';
import { marks } from '../marks.ts';

/** `untagged`: no tag names a cluster, so it may belong to a PVC of the same name in any. */
export type Owner = 'own' | 'foreign' | 'untagged';

/**
 * `clusters`: the names in its tags. `ownNames`: those of this cluster. `isLinked`: the PVC's volume or lineage names it. That outweighs
 * the tags, which name another cluster after a failover or a move.
 */
export function classifyOwner(clusters: readonly string[], ownNames: Iterable<string>, isLinked = false): Owner {
  if (isLinked || [...ownNames].some((name) => clusters.includes(name))) return 'own';
  return clusters.length === 0 ? 'untagged' : 'foreign';
}

/** The other cluster whose backups a cross-cluster restore or a drill syncs through this Velero storage location. */
export function getLocationCluster(storageLocation: string): string | undefined {
  return /^rekindle-from-(.*)/.exec(storageLocation)?.[1];
}

/** An EBS volume or snapshot. */
interface Tagged {
  readonly volumeId: string | null;
  readonly tags: Readonly<Record<string, string>>;
}

const veleroPvTag = 'velero.io/pv';

/** Only Velero's restore copies this tag from a snapshot to a volume. It also copies the tags that name the original PVC. */
export function isRestoredByVelero(volume: Tagged): boolean {
  return veleroPvTag in volume.tags;
}

/** The volumes that Velero has restored into another namespace. `isOfOtherPvc`: whether a PV of that volume names another PVC. */
export function listClones(volumes: readonly Tagged[], isOfOtherPvc: (volumeId: string) => boolean): Set<string> {
  return new Set(volumes.filter(isRestoredByVelero).flatMap(({ volumeId: id }) => (id && isOfOtherPvc(id) ? id : [])));
}

/** Whether Velero took the snapshot of a PV that it had renamed for another namespace. `pvName`: the PVC's own PV. */
export function isOfRenamedPv({ tags }: Tagged, pvName?: string | null): boolean {
  const name = tags[veleroPvTag] ?? '';
  return name.startsWith('velero-clone-') && name !== pvName && name !== tags[marks.persistentVolume];
}

/** The volumes that may be such clones: Velero restored them, and no backup shows that they kept the name of their PV. */
export function listPossibleClones(snapshots: readonly Tagged[], pvName?: string | null): Set<string | null> {
  const ids = new Set(snapshots.flatMap(({ volumeId, tags }) => (veleroPvTag in tags ? [volumeId] : [])));
  for (const one of snapshots)
    if (snapshotMaker(one.tags) === 'velero' && !isOfRenamedPv(one, pvName)) ids.delete(one.volumeId);
  ids.delete(unrelatedVolume);
  return ids;
}
