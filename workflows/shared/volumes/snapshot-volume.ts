import type {
  AwsVantage,
  CreateVolumeInput,
  SnapshotCandidate,
  SnapshotFacts,
  SnapshotSearchResult,
} from '../../../activities/aws/ec2/contract.ts';
import type { SnapshotVolume } from '../../../activities/restore/core/contract.ts';
import { clusterTags, withoutCluster } from '../../../contracts/cluster-tags.ts';
import { autoModeClusterTag, autoModeDriver } from '../../../contracts/ebs-driver.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import type { RefusalCode } from '../../../errors/codes.ts';
import { wantedShape } from './volume-shape.ts';

/** A volume of a backup that is to be made, complete but for who makes it. */
export type VolumeToMake = Omit<CreateVolumeInput, 'recoveryId' | 'workflowId' | 'attempt' | 'region'>;

/** The snapshot as EC2 has it, where a volume can be made from it now. Pure. */
export function usableSnapshot(
  { snapshotId }: SnapshotVolume,
  asked: SnapshotSearchResult | undefined,
): SnapshotCandidate | null {
  const found = asked?.candidates.find((one) => one.snapshotId === snapshotId);
  return found?.state === 'completed' && found.storageTier !== 'archive' ? found : null;
}

export interface SnapshotQuestions {
  /** Those that the survey names, of `count` in all. */
  readonly volumes: readonly SnapshotVolume[];
  readonly count: number;
  /** What EC2 answered, one for each volume, in their order. */
  readonly snapshots: readonly SnapshotSearchResult[];
}

export const snapshotsFix =
  'Wait for pending snapshots, copy or share missing ones to this account and region, or choose another `backup` or fewer `namespaces`.';

/** Whether all of them can be made now, and what keeps them from it; `nameOf` says whose snapshot is missed. Pure. */
export function judgeSnapshots(
  { volumes, count, snapshots }: SnapshotQuestions,
  nameOf: (volume: SnapshotVolume) => string,
): Pick<Precondition, 'met' | 'detail'> {
  const lost = volumes.filter((one, index) => usableSnapshot(one, snapshots[index]) === null);
  const names = lost.map((one) => `${one.snapshotId} of ${nameOf(one)}`);
  if (lost.length > 0) return { met: false, detail: `EC2 has no completed snapshot ${names.join(', ')} here` };
  if (count <= volumes.length) return { met: true, detail: `EC2 has all ${count} snapshots, completed` };
  const detail = `${count} volumes are too many for one run, which takes ${volumes.length}: name fewer namespaces`;
  return { met: false, detail };
}

/** Like the former volume, with the size and performance that its PVC requests, with the tags of the EBS driver of `cluster`, wherever the snapshot is from. Pure. */
export function volumeToMake(cluster: string, one: SnapshotVolume, snapshot: SnapshotCandidate): VolumeToMake {
  const { volume, claim, zone, type, iops, attributes, awsClusterName = cluster } = one;
  const { name } = volume.metadata;
  const { name: claimName, namespace = '' } = claim.metadata;
  const shape = wantedShape({
    snapshot,
    old: {
      ...{ type, iops, throughputMiBps: null },
      ...{ sizeGiB: snapshot.sizeGiB, encrypted: snapshot.encrypted, kmsKeyId: snapshot.kmsKeyId },
    },
    storageClass: null,
    attributes,
    requestBytes: quantityBytes(claim.spec.resources?.requests?.storage),
    capacityBytes: quantityBytes(volume.spec.capacity?.storage),
    claim: {
      accessModes: claim.spec.accessModes ?? [],
      volumeMode: claim.spec.volumeMode === 'Block' ? 'Block' : 'Filesystem',
    },
  });
  const { basis: _basis, warnings: _warnings, ...sized } = shape;
  return {
    ...sized,
    pvName: name,
    snapshotId: snapshot.snapshotId,
    zone,
    name: `${cluster}-${name}`,
    tags: {
      ...withoutCluster({ ...snapshot.tags }),
      ...clusterTags(awsClusterName),
      ...(volume.spec.csi?.driver === autoModeDriver && { [autoModeClusterTag]: awsClusterName }),
      'kubernetes.io/created-for/pvc/namespace': namespace,
      'kubernetes.io/created-for/pvc/name': claimName,
      'kubernetes.io/created-for/pv/name': name,
    },
  };
}

type Judged = Pick<
  SnapshotFacts,
  'snapshotId' | 'state' | 'progressPercent' | 'ownerAccountId' | 'storageTier' | 'sizeGiB'
>;

export interface SnapshotObstacle {
  readonly code: Extract<RefusalCode, `snapshot-${string}`>;
  readonly message: string;
  /** What a person does about it, and how long that takes. */
  readonly next: string;
}

/** Why no volume can be made of a snapshot now, in the account and region of the cluster; null when one can. Pure. */
export function snapshotObstacle(snapshot: Judged, { accountId, region }: AwsVantage): SnapshotObstacle | null {
  const { snapshotId, state, ownerAccountId, storageTier, progressPercent } = snapshot;
  if (ownerAccountId !== accountId) {
    return {
      code: 'snapshot-foreign-account',
      message: `${snapshotId} belongs to account ${ownerAccountId}, the cluster to ${accountId}`,
      next: copyAdvice(snapshot, region, region),
    };
  }
  if (state !== 'completed') {
    const progress = progressPercent === null ? '' : `, ${progressPercent} % done`;
    return {
      code: 'snapshot-not-completed',
      message: `${snapshotId} is ${state}${progress}`,
      next: state === 'pending' ? 'Wait until EC2 has completed it.' : 'Take another: this one stays as it is.',
    };
  }
  if (storageTier !== 'archive') return null;
  return {
    code: 'snapshot-archived',
    message: `${snapshotId} lies in the archive tier`,
    next: `Bring it back, which takes up to 72 hours: aws ec2 restore-snapshot-tier --region ${region} --snapshot-id ${snapshotId} --permanent-restore`,
  };
}

/** EC2 copies one snapshot no faster than this, where it is asked for a time, which it is in steps. */
const copiedMiBps = 500;
const stepMinutes = 15;

/** The shortest time that EC2 promises for a copy, seconds. Pure. */
export function copySeconds(sizeGiB: number): number {
  return Math.max(1, Math.ceil((sizeGiB * 1024) / copiedMiBps / 60 / stepMinutes)) * stepMinutes * 60;
}

/** The command that copies a snapshot to where the cluster is, and how long that takes. Pure. */
export function copyAdvice({ snapshotId, sizeGiB }: Pick<Judged, 'snapshotId' | 'sizeGiB'>, from: string, to: string) {
  return (
    `Copy it, then name the copy as snapshotId: aws ec2 copy-snapshot --region ${to} --source-region ${from} --source-snapshot-id ${snapshotId}. ` +
    `That may take hours; --completion-duration-minutes ${copySeconds(sizeGiB) / 60} is the shortest time that EC2 promises, for a fee.`
  );
}
