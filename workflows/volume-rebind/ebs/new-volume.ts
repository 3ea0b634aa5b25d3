import type { ClaimState, StorageClassState } from '../../../activities/claims/contract.ts';
import type { SnapshotCandidate, VolumeFacts } from '../../../activities/ec2/contract.ts';
import { clusterTags, withoutCluster } from '../../../contracts/cluster-tags.ts';
import { autoModeClusterTag, autoModeDriver } from '../../../contracts/ebs-driver.ts';
import type { VolumeAttributes } from '../../../contracts/ebs-volume-types.ts';
import { classTags, classWarnings, parameterOf } from '../../volumes/class-parameters.ts';
import { wantedShape } from '../../volumes/volume-shape.ts';
import type { DataSource } from '../work.ts';

export interface NewVolumeFacts {
  readonly cluster: string;
  /** What it is called in tags, the name for new ones first. */
  readonly clusterNames: readonly string[];
  /** Its EKS name, if the inventory has it. */
  readonly awsClusterName?: string | undefined;
  readonly namespace: string;
  readonly claimName: string;
  /** Name of the PersistentVolume that will stand for it. */
  readonly volumeName: string;
  readonly zone: string;
  /** CSI driver that will attach it. */
  readonly driver: string;
  readonly snapshot: SnapshotCandidate;
  /** What EC2 still says of the lost volume. */
  readonly old: VolumeFacts | null;
  readonly storageClass: StorageClassState | null;
  readonly attributes?: VolumeAttributes | undefined;
  /** The parameters of the PVC's VolumeAttributesClass. */
  readonly attributesClass?: Readonly<Record<string, string>> | undefined;
  readonly claim: Pick<ClaimState, 'accessModes' | 'volumeMode'>;
  readonly requestBytes: number | null;
  readonly capacityBytes: number | null;
  /** Whether Fast Snapshot Restore is enabled for the snapshot in the zone. */
  readonly fastRestore?: boolean;
  readonly initializationRateMiBps: number | null;
}

export interface NewVolume {
  readonly volume: Extract<DataSource, { kind: 'ebs-snapshot' }>['volume'];
  /** Where its type and performance were taken from, for people. */
  readonly basis: string;
  readonly warnings: readonly string[];
}

/** The EBS volume to make from the snapshot, as its driver would have made it for the claim. Pure. */
export function newVolume(facts: NewVolumeFacts): NewVolume {
  const { cluster, clusterNames, namespace, claimName, volumeName, zone, snapshot, old, storageClass } = facts;
  const { basis, warnings, ...shape } = wantedShape({ ...facts, old: old?.shape ?? null });
  const made = { namespace, claim: claimName, volumeName };
  const inherited = old === null || Object.keys(old.tags).length === 0 ? snapshot.tags : old.tags;
  const attachable = tagOfDriver(facts);
  const rate = facts.initializationRateMiBps ?? (Number(parameterOf(storageClass, 'volumeInitializationRate')) || null);
  return {
    volume: {
      ...shape,
      pvName: volumeName,
      snapshotId: snapshot.snapshotId,
      zone,
      initializationRateMiBps: rate,
      name: `${cluster}-${volumeName}`,
      tags: {
        ...classTags(storageClass, made),
        ...classTags({ parameters: facts.attributesClass ?? {} }, made),
        // Of whichever cluster the snapshot is: the volume is of ours.
        ...withoutCluster(inherited),
        ...clusterTags(clusterNames[0] ?? cluster),
        ...attachable.tags,
        'kubernetes.io/created-for/pvc/namespace': namespace,
        'kubernetes.io/created-for/pvc/name': claimName,
        'kubernetes.io/created-for/pv/name': volumeName,
      },
    },
    basis,
    warnings: [
      ...warnings,
      ...classWarnings(storageClass, made),
      ...attachable.warnings,
      ...(rate === null && !facts.fastRestore
        ? ['first reads of the new volume are slow until its blocks are fetched from the snapshot']
        : []),
    ],
  };
}

/** Auto Mode attaches only volumes that carry the name of its cluster. */
function tagOfDriver({ driver, cluster, clusterNames, awsClusterName, old, snapshot }: NewVolumeFacts): {
  readonly tags: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
} {
  if (driver !== autoModeDriver) return { tags: {}, warnings: [] };
  const known = awsClusterName ?? old?.tags[autoModeClusterTag] ?? snapshot.tags[autoModeClusterTag];
  if (known !== undefined && clusterNames.includes(known))
    return { tags: { [autoModeClusterTag]: known }, warnings: [] };
  const warning =
    `EKS Auto Mode attaches only volumes whose tag ${autoModeClusterTag} names its cluster. Neither the old volume nor a ` +
    `snapshot of it has one, so it becomes ${cluster}: set \`eks.name\` in the inventory if EKS has another name for the cluster`;
  return { tags: { [autoModeClusterTag]: cluster }, warnings: [warning] };
}
