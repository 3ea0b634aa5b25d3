import type { SnapshotCandidate, SnapshotMatch, VolumeCandidate } from '../../../../activities/aws/ec2/contract.ts';
import { agreedName, clustersOf, listOwnNames } from '../../../../contracts/cluster-tags.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts } from '../model.ts';
import { describeVolume, livingVolumes } from './choose-volume.ts';

/** Living volumes that carry the claim's name and are not the one that it has; at most five, so that a text stays readable. */
export function otherVolumes(facts: RebindFacts, ownId: string | null): readonly VolumeCandidate[] {
  return livingVolumes(facts)
    .filter(({ volumeId, matches }) => volumeId !== ownId && matches.some((match) => match !== 'named'))
    .slice(0, 5);
}

/** Follows a refusal: where the data may still be. Empty when there is no such volume. */
export function orBindVolume(facts: RebindFacts, ownId: string | null): string {
  const others = otherVolumes(facts, ownId);
  if (others.length === 0) return '';
  const verb = others.length === 1 ? 'exists and carries' : 'exist and carry';
  return `. But ${others.map(describeVolume).join(', ')} ${verb} the name of the claim: to bind it to one, start again with volumeId`;
}

/**
 * A claim that was deleted and created again by its StatefulSet is bound to an empty volume and looks healthy. What is older than the
 * claim shows it: the previous volume, else a snapshot of that. `ours`: the names of our cluster in tags.
 */
export function cameBackEmpty(facts: RebindFacts, ours: readonly string[]): string {
  const { cluster, ec2Snapshots, ec2Volume } = facts;
  const created = cluster.claim?.createdAt ?? null;
  // What was made from a snapshot did not come back empty.
  if (created === null || typeof ec2Volume?.sourceSnapshotId === 'string') return '';
  const before = (time: string | null) => time !== null && Date.parse(time) < Date.parse(created);
  const again = 'if it was deleted and came back empty, start again with force and';
  const volume = otherVolumes(facts, ec2Volume?.volumeId ?? null).find(({ createdAt }) => before(createdAt));
  if (volume !== undefined) {
    return `. The claim (${created}) is younger than ${describeVolume(volume)}, which carries its name: ${again} volumeId ${volume.volumeId}`;
  }
  const older = ec2Snapshots?.candidates.find(
    (one) => before(one.startedAt) && one.volumeId !== ec2Volume?.volumeId && !isForeign(one, ours),
  );
  if (older === undefined) return '';
  return (
    `. The claim is younger (${created}) than snapshot ${older.snapshotId} of another volume (${older.startedAt}): ` +
    `${again} snapshotId ${older.snapshotId}`
  );
}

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
