import type { SnapshotCandidate, SnapshotMatch, VolumeCandidate } from '../../../../activities/aws/ec2/contract.ts';
import type { BinnedVolume } from '../../../../activities/aws/recycle-bin/contract.ts';
import { clustersOf, inferClusterName, listOwnNames } from '../../../../contracts/cluster-tags.ts';
import type { Advice } from '../../../../contracts/recovery/advice.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { classifyOwner } from '../../../../contracts/restore-points/ownership.ts';
import { formatTime } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts } from '../model.ts';
import { adviseRebind } from '../options.ts';
import { describeVolume, listExistingVolumes } from './choose-volume.ts';

/** Up to five existing volumes, other than the current one, that are tagged with the PVC's name. */
export function listOtherVolumes(facts: RebindFacts, ownId: string | null): readonly VolumeCandidate[] {
  return listExistingVolumes(facts)
    .filter(({ volumeId, matches }) => volumeId !== ownId && matches.some((match) => match !== 'named'))
    .slice(0, 5);
}

export function describeBinnedVolume({ volumeId, expiresAt }: BinnedVolume): string {
  return `${volumeId} (in the Recycle Bin until ${formatTime(expiresAt)})`;
}

const maxGuesses = 10;

/** The Recycle Bin lists no tags, so only a snapshot can show whose volume it was. */
export function isLinkedToPvc(
  { volumeId }: BinnedVolume,
  { ec2Volume, ec2Snapshots, clusterSnapshots }: RebindFacts,
): boolean {
  return (
    ec2Volume?.volumeId === volumeId ||
    clusterSnapshots.snapshots.some(({ content }) => content.volumeHandle === volumeId) ||
    (ec2Snapshots?.candidates ?? []).some((one) => one.volumeId === volumeId && one.matches.join() !== 'named')
  );
}

/** A suffix for a refusal that names volumes which may hold the data. Empty if there are none. */
export function suggestOtherVolumes(facts: RebindFacts, ownId: string | null): string {
  const others = [
    ...listOtherVolumes(facts, ownId).map(describeVolume),
    ...(facts.recycleBin?.volumes ?? []).slice(0, 5).map(describeBinnedVolume),
  ];
  if (others.length === 0) return '';
  const verb = others.length === 1 ? 'exists and is' : 'exist and are';
  return `. However, ${others.join(', ')} ${verb} linked to a PVC of this name. To bind one, re-run with volumeId`;
}

export interface EarlierData {
  /** A suffix for a refusal; empty if nothing was found. */
  readonly detail: string;
  /** Absent for a guess. */
  readonly source?: Pick<VolumeRebindInput, 'volumeId' | 'snapshotId'>;
}

/** It replaces a volume that may be in use, so it asks whatever the policy is. */
export function adviseEarlierData(
  { cluster, namespace, pvc }: VolumeRebindInput,
  { source }: EarlierData,
): Partial<Advice> {
  if (source === undefined) return {};
  const input = { cluster, namespace, pvc, force: true, ...source, approval: 'required' } as const;
  return adviseRebind('To give the PVC its earlier data and keep the current volume, run', input);
}

/**
 * A PVC that its StatefulSet recreated is bound to an empty volume and looks healthy. A previous volume or snapshot
 * that is older than the PVC reveals this. `ours`: this cluster's names in tags.
 */
export function findEarlierData(facts: RebindFacts, ours: readonly string[]): EarlierData {
  const { cluster, ec2Snapshots } = facts;
  // For an unbound PVC, the facts have the volume of the earlier PVC.
  const ec2Volume = cluster.claim?.volumeName === null ? null : facts.ec2Volume;
  const created = cluster.claim?.createdAt ?? null;
  // A volume created from a snapshot is not empty.
  if (created === null || typeof ec2Volume?.sourceSnapshotId === 'string') return { detail: '' };
  const before = (time: string | null) => time !== null && Date.parse(time) < Date.parse(created);
  const again = 'if the PVC was deleted and recreated empty, re-run with force and';
  const volumes = listOtherVolumes(facts, ec2Volume?.volumeId ?? null).filter(({ createdAt }) => before(createdAt));
  const own = volumes.find(({ clusters, state }) => {
    const owner = classifyOwner(clusters, ours);
    return owner === 'own' || (owner === 'untagged' && state === 'available');
  });
  const volume = own ?? volumes[0];
  if (volume !== undefined) {
    const detail = `. The PVC (created ${formatTime(created)}) is newer than ${describeVolume(volume)}, which is linked to a PVC of this name: ${again} volumeId ${volume.volumeId}`;
    return { detail, ...(own && { source: { volumeId: own.volumeId } }) };
  }
  const binned = (facts.recycleBin?.volumes ?? [])
    .filter(({ createdAt, deletedAt }) => before(createdAt ?? deletedAt))
    .toSorted((one, other) => other.deletedAt.localeCompare(one.deletedAt));
  const linked = binned.find((one) => isLinkedToPvc(one, facts));
  if (linked !== undefined) {
    const detail = `. The PVC (created ${formatTime(created)}) is newer than ${describeBinnedVolume(linked)}, whose snapshots link it to a PVC of this name: ${again} volumeId ${linked.volumeId}`;
    return { detail, source: { volumeId: linked.volumeId } };
  }
  const older = ec2Snapshots?.candidates.find(
    (one) => before(one.startedAt) && one.volumeId !== ec2Volume?.volumeId && !isForeign(one, ours),
  );
  const guesses = binned.map((one) => `${describeBinnedVolume(one)}, deleted at ${formatTime(one.deletedAt)}`);
  const guess =
    guesses.length === 0
      ? ''
      : `. The PVC (created ${formatTime(created)}) may have had a deleted volume before, but only size and time suggest which: ${guesses.slice(0, maxGuesses).join('; ')}${guesses.length > maxGuesses ? `; ${guesses.length - maxGuesses} more` : ''}. ` +
        `Such a volume may belong to another application, so check its CreateVolume event in CloudTrail. Then, ${again} ${binned.length === 1 ? `volumeId ${binned[0]?.volumeId}` : 'its volumeId'}`;
  if (older === undefined) return { detail: guess };
  const detail =
    `. The PVC (created ${formatTime(created)}) is newer than snapshot ${older.snapshotId} of another volume (${formatTime(older.startedAt ?? 'age unknown')}): ` +
    `${again} snapshotId ${older.snapshotId}${guess}`;
  return { detail, source: { snapshotId: older.snapshotId } };
}

/**
 * This cluster's names in tags, the one for new tags first: the EKS name in the inventory, or else the name on the
 * lost volume or its snapshots, or else the inventory name. Other inventory clusters are excluded, because Velero
 * keeps the source's name on restored volumes unless `AWS_CLUSTER_NAME` is set. Pure.
 */
export function listClusterTagNames(
  { input: { cluster }, settings }: Admitted<VolumeRebindInput>,
  { ec2Volume, volumeIdBasis, ec2Snapshots }: Pick<RebindFacts, 'ec2Volume' | 'volumeIdBasis' | 'ec2Snapshots'>,
): readonly string[] {
  const { awsClusterName, otherClusters = [] } = settings;
  // A volume that is known only from a snapshot may belong to another cluster.
  const ofVolume = volumeIdBasis === 'snapshot' ? [] : clustersOf(ec2Volume?.tags ?? {});
  const bySnapshots = inferClusterName((ec2Snapshots?.candidates ?? []).filter(isOfVolume), otherClusters);
  const tagged = new Set([...ofVolume, ...bySnapshots]);
  const ours = [...tagged].filter((name) => !otherClusters.includes(name));
  if (awsClusterName !== undefined) return [...new Set([...listOwnNames(cluster, settings), ...ours])];
  return ours.includes(cluster) ? [cluster, ...ours.filter((name) => name !== cluster)] : [...ours, cluster];
}

const ofVolume: readonly SnapshotMatch[] = ['volume-id', 'csi-snapshot-handle', 'backed-up-volume'];

/** Whether it was taken of the PVC's own volume, rather than matching by name. */
export function isOfVolume({ matches }: SnapshotCandidate): boolean {
  return matches.some((match) => ofVolume.includes(match));
}

/** Whether its tags name only other clusters. `ours`: this cluster's names in tags. */
export function isForeign(snapshot: SnapshotCandidate, ours: readonly string[]): boolean {
  return classifyOwner(snapshot.clusters, ours, isOfVolume(snapshot)) === 'foreign';
}
