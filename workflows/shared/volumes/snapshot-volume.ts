import type {
  AwsCallerContext,
  SnapshotCandidate,
  SnapshotFacts,
  SnapshotSearchResult,
} from '../../../activities/aws/ec2/contract.ts';
import type { SnapshotVolume } from '../../../activities/restore/core/contract.ts';
import { ebsDriver } from '../../../contracts/ebs-driver.ts';
import { getShortestCompletionMinutes } from '../../../contracts/ebs-timing.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import type { RefusalCode } from '../../../errors/codes.ts';
import { plural } from '../../../lib/text.ts';
import type { PlannedVolume } from './volume-request.ts';
import { planNewVolume } from './volume-request.ts';

/** The snapshot, if a volume can be created from it now. Pure. */
export function usableSnapshot(
  { snapshotId }: SnapshotVolume,
  asked: SnapshotSearchResult | undefined,
): SnapshotCandidate | null {
  const found = asked?.candidates.find((one) => one.snapshotId === snapshotId);
  return found?.state === 'completed' && found.storageTier !== 'archive' ? found : null;
}

export interface SnapshotCheckInput {
  /** The volumes that the survey lists, out of `count`. */
  readonly volumes: readonly SnapshotVolume[];
  readonly count: number;
  /** One EC2 result for each volume, in the same order. */
  readonly snapshots: readonly SnapshotSearchResult[];
}

export const snapshotsFix =
  'Wait for pending snapshots, copy or share missing ones to this account and region, or choose another `backup` or fewer `namespaces`.';

/** Checks that all volumes can be created now. `nameOf` names a volume whose snapshot is missing. Pure. */
export function checkSnapshots(
  { volumes, count, snapshots }: SnapshotCheckInput,
  nameOf: (volume: SnapshotVolume) => string,
): Pick<Precondition, 'met' | 'detail'> {
  const lost = volumes.filter((one, index) => usableSnapshot(one, snapshots[index]) === null);
  const names = lost.map((one) => `${one.snapshotId} of ${nameOf(one)}`);
  if (lost.length > 0)
    return { met: false, detail: `EC2 has no completed snapshot ${names.join(', ')} in this account and region` };
  if (count <= volumes.length) return { met: true, detail: `${plural(count, 'snapshot')} found and completed` };
  const detail = `${count} volumes exceed the limit of ${volumes.length} per run: select fewer namespaces`;
  return { met: false, detail };
}

/** The request for a volume that a backup describes. Pure. */
export function planVolumeFromSnapshot(
  cluster: string,
  one: SnapshotVolume,
  snapshot: SnapshotCandidate,
): PlannedVolume {
  const { volume, claim, zone, type, iops, attributes, storageClass = null, awsClusterName = cluster } = one;
  const { name: claimName, namespace = '' } = claim.metadata;
  const { initializationRateMiBps, ...request } = planNewVolume({
    ...{ cluster, clusterNames: [awsClusterName], awsClusterName, namespace, claimName, zone, snapshot },
    ...{ volumeName: volume.metadata.name, driver: volume.spec.csi?.driver ?? ebsDriver, storageClass, attributes },
    old: { shape: one.replaces ?? { type, iops, throughputMiBps: null, sizeGiB: snapshot.sizeGiB }, tags: {} },
    requestBytes: quantityBytes(claim.spec.resources?.requests?.storage),
    capacityBytes: quantityBytes(volume.spec.capacity?.storage),
    claim: claim.spec,
    isOtherClass: one.isOtherClass,
  }).volume;
  return { ...request, ...(initializationRateMiBps && { initializationRateMiBps }) };
}

type SnapshotStatus = Pick<
  SnapshotFacts,
  'snapshotId' | 'state' | 'progressPercent' | 'ownerAccountId' | 'storageTier' | 'sizeGiB'
>;

export interface SnapshotObstacle {
  readonly code: Extract<RefusalCode, `snapshot-${string}`>;
  readonly message: string;
  /** The fix, and how long it takes. */
  readonly next: string;
}

/** Why the snapshot cannot be restored now in the cluster's account and region, or null. Pure. */
export function snapshotObstacle(
  snapshot: SnapshotStatus,
  { accountId, region }: AwsCallerContext,
): SnapshotObstacle | null {
  const { snapshotId, state, ownerAccountId, storageTier, progressPercent } = snapshot;
  if (ownerAccountId !== accountId) {
    return {
      code: 'snapshot-foreign-account',
      message: `${snapshotId} belongs to account ${ownerAccountId}, but the cluster is in ${accountId}`,
      next: copyAdvice(snapshot, region, region),
    };
  }
  if (state !== 'completed') {
    const progress = progressPercent === null ? '' : `, ${progressPercent}% done`;
    return {
      code: 'snapshot-not-completed',
      message: `${snapshotId} is ${state}${progress}`,
      next:
        state === 'pending'
          ? 'Wait until the snapshot is completed.'
          : 'Choose another snapshot: this one will not complete.',
    };
  }
  if (storageTier !== 'archive') return null;
  return {
    code: 'snapshot-archived',
    message: `${snapshotId} is in the archive tier`,
    next: `Restore it from the archive, which takes up to 72 hours: aws ec2 restore-snapshot-tier --region ${region} --snapshot-id ${snapshotId} --permanent-restore`,
  };
}

/** The command that copies a snapshot to the cluster's region, and its duration. Pure. */
export function copyAdvice(
  { snapshotId, sizeGiB }: Pick<SnapshotStatus, 'snapshotId' | 'sizeGiB'>,
  from: string,
  to: string,
) {
  return (
    `Copy it, then pass the copy as snapshotId: aws ec2 copy-snapshot --region ${to} --source-region ${from} --source-snapshot-id ${snapshotId}. ` +
    `That may take hours; --completion-duration-minutes ${getShortestCompletionMinutes(sizeGiB)} is the shortest time that EC2 guarantees, for a fee.`
  );
}
