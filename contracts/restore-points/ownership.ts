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

/** An EBS volume or snapshot. */
interface Tagged {
  readonly volumeId: string | null;
  readonly tags: Readonly<Record<string, string>>;
  readonly startedAt?: string | null;
}

const veleroPvTag = 'velero.io/pv';

/**
 * The volumes that Velero has restored into another namespace. They and their snapshots keep the tags of the original PVC.
 * `isOfOtherPvc`: whether a PV of that volume names another PVC.
 */
export function listClones(tagged: readonly Tagged[], isOfOtherPvc?: (volumeId: string) => boolean): Set<string> {
  const ids = tagged.flatMap(({ volumeId, tags, startedAt }) => {
    const pv = tags[veleroPvTag];
    if (pv === undefined || volumeId === null || volumeId === unrelatedVolume) return [];
    const isRenamed = pv.startsWith('velero-clone-') && pv !== tags[marks.persistentVolume];
    // A snapshot has the tag from its backup, but a volume only from a restore.
    return isRenamed || (startedAt === undefined && isOfOtherPvc?.(volumeId)) ? volumeId : [];
  });
  return new Set(ids);
}

/** The volumes that may be such clones: Velero restored them, and no backup shows which PV they got. */
export function listPossibleClones(snapshots: readonly Tagged[]): Set<string | null> {
  const ids = new Set(snapshots.flatMap(({ volumeId, tags }) => (veleroPvTag in tags ? [volumeId] : [])));
  for (const { volumeId, tags } of snapshots) if (snapshotMaker(tags) === 'velero') ids.delete(volumeId);
  ids.delete(unrelatedVolume);
  return ids;
}
