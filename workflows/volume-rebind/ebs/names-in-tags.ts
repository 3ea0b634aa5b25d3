import type { SnapshotCandidate, SnapshotMatch } from '../../../activities/ec2/contract.ts';
import { agreedName, clustersOf, listOwnNames } from '../../../contracts/cluster-tags.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts } from '../facts.ts';

/**
 * What our cluster is called in tags, the name for new ones first: its EKS name in the inventory; else the lost volume says it, or the snapshots of that very volume; else it is called as
 * in the inventory. Velero leaves the name of the source on what it restores, unless it runs with `AWS_CLUSTER_NAME`: the name of another cluster of
 * the inventory is never ours. Pure.
 */
export function namesInTags(
  { input: { cluster }, settings }: Admitted<VolumeRebindInput>,
  { ec2Volume, volumeIdBasis, ec2Snapshots }: Pick<RebindFacts, 'ec2Volume' | 'volumeIdBasis' | 'ec2Snapshots'>,
): readonly string[] {
  const { awsClusterName, otherClusters = [] } = settings;
  // A volume that is known by a snapshot alone may be another cluster's, like that snapshot: it cannot speak for ours.
  const ofVolume = volumeIdBasis === 'snapshot' ? [] : clustersOf(ec2Volume?.tags ?? {});
  const bySnapshots = agreedName((ec2Snapshots?.candidates ?? []).filter(isOfVolume), otherClusters);
  const told = new Set([...ofVolume, ...bySnapshots]);
  const ours = [...told].filter((name) => !otherClusters.includes(name));
  if (awsClusterName !== undefined) return [...new Set([...listOwnNames(cluster, settings), ...ours])];
  return ours.includes(cluster) ? [cluster, ...ours.filter((name) => name !== cluster)] : [...ours, cluster];
}

const ofVolume: readonly SnapshotMatch[] = ['volume-id', 'csi-snapshot-handle', 'backed-up-volume'];

/** Whether it was taken of the claim's own volume, and not only of one of that name. */
export function isOfVolume({ matches }: SnapshotCandidate): boolean {
  return matches.some((match) => ofVolume.includes(match));
}

/** Whether it names other clusters alone, and so is of a claim of the same name there. `ours`: the names of our cluster in tags. */
export function isForeign(snapshot: SnapshotCandidate, ours: readonly string[]): boolean {
  const { clusters } = snapshot;
  return clusters.length > 0 && !clusters.some((name) => ours.includes(name)) && !isOfVolume(snapshot);
}
