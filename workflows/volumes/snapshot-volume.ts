import type { CreateVolumeInput, SnapshotCandidate, SnapshotSearchResult } from '../../activities/ec2/contract.ts';
import type { SnapshotVolume } from '../../activities/restores/contract.ts';
import { clusterTags, withoutCluster } from '../../contracts/cluster-tags.ts';
import { autoModeClusterTag, autoModeDriver } from '../../contracts/ebs-driver.ts';
import { quantityBytes } from '../../contracts/quantity.ts';
import type { Precondition } from '../../contracts/recovery/plan.ts';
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
