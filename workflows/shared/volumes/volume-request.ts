/** The one builder of CreateVolume requests, for every scenario. Pure. */
import type { CreateVolumeInput, SnapshotCandidate } from '../../../activities/aws/ec2/contract.ts';
import { classTags, classWarnings } from '../../../contracts/class-parameters.ts';
import { clusterTags, withoutCluster } from '../../../contracts/cluster-tags.ts';
import { autoModeClusterTag, autoModeDriver, parameterOf } from '../../../contracts/ebs-driver.ts';
import type { ShapeFacts } from './volume-shape.ts';
import { planVolumeShape } from './volume-shape.ts';

/** A volume to create, without the identity of the recovery. */
export type PlannedVolume = Omit<CreateVolumeInput, 'recoveryId' | 'workflowId' | 'attempt' | 'region'>;

export interface NewVolumeFacts extends Omit<ShapeFacts, 'old'> {
  readonly cluster: string;
  /** The cluster's names in tags. New tags use the first. */
  readonly clusterNames: readonly string[];
  /** Its EKS name, if the inventory has it. */
  readonly awsClusterName?: string | undefined;
  readonly namespace: string;
  readonly claimName: string;
  /** Name of its PV. */
  readonly volumeName: string;
  readonly zone: string;
  /** CSI driver that will attach it. */
  readonly driver: string;
  readonly snapshot: Pick<SnapshotCandidate, 'snapshotId' | 'sizeGiB' | 'encrypted' | 'kmsKeyId' | 'tags'>;
  /** What is known of the former volume. */
  readonly old: { readonly shape: ShapeFacts['old']; readonly tags: Readonly<Record<string, string>> } | null;
  /** The former volume had another StorageClass, so its tags yield to those of this one. */
  readonly isOtherClass?: boolean | undefined;
  /** The parameters of the PVC's VolumeAttributesClass. */
  readonly attributesClass?: Readonly<Record<string, string>> | undefined;
  /** Default: that of the StorageClass. */
  readonly initializationRateMiBps?: number | null;
}

export interface NewVolume {
  readonly volume: PlannedVolume;
  /** The origin of its type and performance, for display. */
  readonly basis: string;
  readonly warnings: readonly string[];
}

/** The EBS volume to create from the snapshot, as its driver would have provisioned it. */
export function planNewVolume(facts: NewVolumeFacts): NewVolume {
  const { cluster, clusterNames, namespace, claimName, volumeName, zone, snapshot, old, storageClass } = facts;
  const { basis, warnings, ...shape } = planVolumeShape({ ...facts, old: old?.shape ?? null });
  const made = { namespace, claim: claimName, volumeName };
  const inherited = old === null || Object.keys(old.tags).length === 0 ? snapshot.tags : old.tags;
  const attachable = getAutoModeTag(facts);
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
        // The snapshot may carry another cluster's tags.
        ...withoutCluster({ ...inherited }),
        ...(facts.isOtherClass && classTags(storageClass, made)),
        ...clusterTags(clusterNames[0] ?? cluster),
        ...attachable.tags,
        'kubernetes.io/created-for/pvc/namespace': namespace,
        'kubernetes.io/created-for/pvc/name': claimName,
        'kubernetes.io/created-for/pv/name': volumeName,
      },
    },
    basis,
    warnings: [...warnings, ...classWarnings(storageClass), ...attachable.warnings],
  };
}

/** EKS Auto Mode attaches only volumes that are tagged with its cluster name. */
function getAutoModeTag({ driver, cluster, clusterNames, awsClusterName, old, snapshot }: NewVolumeFacts): {
  readonly tags: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
} {
  if (driver !== autoModeDriver) return { tags: {}, warnings: [] };
  const known = awsClusterName ?? old?.tags[autoModeClusterTag] ?? snapshot.tags[autoModeClusterTag];
  if (known !== undefined && clusterNames.includes(known))
    return { tags: { [autoModeClusterTag]: known }, warnings: [] };
  const warning =
    `EKS Auto Mode attaches only volumes whose tag ${autoModeClusterTag} names its cluster. Neither the old volume nor its ` +
    `snapshot has that tag, so it is set to ${cluster}. Set \`eks.name\` in the inventory if the EKS cluster has another name`;
  return { tags: { [autoModeClusterTag]: cluster }, warnings: [warning] };
}
