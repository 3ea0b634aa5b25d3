/** Whether a snapshot or volume that is tagged with a PVC's name is that of this cluster's PVC. Pure. */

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
