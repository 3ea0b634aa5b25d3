import type { SnapshotCandidate, VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../../activities/kubernetes/api/objects.ts';
import type { ClaimState, StorageClassState } from '../../../../activities/kubernetes/volumes/contract.ts';
import { clusterTags, withoutCluster } from '../../../../contracts/cluster-tags.ts';
import { autoModeClusterTag, autoModeDriver } from '../../../../contracts/ebs-driver.ts';
import {
  findVolumeAttributes,
  getAttributesClassName,
  getClassParameters,
  type VolumeAttributes,
} from '../../../../contracts/ebs-volume-types.ts';
import { gibibytes, quantityBytes } from '../../../../contracts/quantity.ts';
import { classTags, classWarnings, parameterOf } from '../../../shared/volumes/class-parameters.ts';
import { newVolumeObject, planVolumeObject, type VolumeObjectPlan } from '../../../shared/volumes/volume-object.ts';
import { planVolumeShape } from '../../../shared/volumes/volume-shape.ts';
import type { DataSource, EbsPlanData, RebindFacts } from '../model.ts';
import { savedVolume } from '../storage.ts';

export interface VolumeParts {
  readonly cluster: string;
  /** The cluster's names in tags. New tags use the first. */
  readonly clusterNames: readonly string[];
  readonly awsClusterName: string | undefined;
  readonly namespace: string;
  readonly claimName: string;
  /** Name of the PV. */
  readonly name: string;
  readonly zone: string;
  /** CSI driver that serves the volume. */
  readonly driver: string;
  /** Null if the existing volume is rebound. */
  readonly snapshot: SnapshotCandidate | null;
  /** The PVC as it exists, or as it will be created. */
  readonly definition: PersistentVolumeClaim;
  readonly initializationRateMiBps: number | null;
}

export interface AssembledVolume {
  readonly source: EbsPlanData['source'];
  readonly volumeObject: VolumeObjectPlan;
  /** The reduced request of a recreated PVC if the volume is smaller than its definition; otherwise null. */
  readonly smallerRequest: string | null;
  /** The origin of type and performance; null if no volume is created. */
  readonly basis: string | null;
  /** What the verification compares the new volume with. */
  readonly attributes: VolumeAttributes | undefined;
  readonly warnings: readonly string[];
}

/** Builds the EBS volume and its PV for a chosen source, zone and PVC. Pure. */
export function assembleVolume(parts: VolumeParts, facts: RebindFacts): AssembledVolume {
  const { namespace, claimName, name, zone, driver, snapshot, definition } = parts;
  const { cluster: observed, saved, ec2Volume } = facts;
  const { volume, claim, storageClass, attributesClasses } = observed;
  const { spec } = definition;
  const wantedClaim = {
    accessModes: spec.accessModes ?? [],
    volumeMode: spec.volumeMode === 'Block' ? ('Block' as const) : ('Filesystem' as const),
    storageClassName: spec.storageClassName ?? null,
  };
  const requestBytes = claim?.requestBytes ?? quantityBytes(spec.resources?.requests?.storage);
  const pattern = (volume?.definition as unknown as PersistentVolume | undefined) ?? savedVolume(saved);
  const className = getAttributesClassName(definition) ?? getAttributesClassName(pattern);
  // Reads that release 0.1.0 recorded have neither siblings nor classes, which must not count as a missing class.
  const classes = attributesClasses ?? { parameters: {} };
  const attributes = observed.siblings && findVolumeAttributes(definition, pattern, classes);
  const made =
    snapshot === null
      ? null
      : planNewVolume({
          ...parts,
          snapshot,
          volumeName: name,
          old: ec2Volume,
          fastRestore: facts.fastZones?.includes(zone) ?? false,
          storageClass,
          attributes,
          attributesClass: getClassParameters(classes, className),
          claim: wantedClaim,
          requestBytes,
          capacityBytes: volume?.capacityBytes ?? quantityBytes(savedVolume(saved)?.spec.capacity?.storage),
        });
  const sizeGiB = made?.volume.sizeGiB ?? ec2Volume?.shape?.sizeGiB ?? 1;
  const wanted = {
    name,
    namespace,
    claim: claimName,
    zone,
    sizeGiB,
    attributesClassName: getAttributesClassName(definition),
  };
  const volumeObject =
    pattern === null ? newVolumeObject(wanted, wantedClaim, storageClass, driver) : planVolumeObject(pattern, wanted);
  const tooSmall = gibibytes(requestBytes ?? 0) > sizeGiB;
  return {
    source:
      made === null
        ? { kind: 'ebs-volume', volumeId: ec2Volume?.volumeId ?? '' }
        : { kind: 'ebs-snapshot', volume: made.volume },
    volumeObject,
    smallerRequest: tooSmall ? `${sizeGiB}Gi` : null,
    basis: made?.basis ?? null,
    attributes: made === null ? undefined : attributes,
    warnings: made?.warnings ?? [],
  };
}

export interface NewVolumeFacts {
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
  readonly snapshot: SnapshotCandidate;
  /** The lost volume, if EC2 still describes it. */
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
  /** The origin of its type and performance, for display. */
  readonly basis: string;
  readonly warnings: readonly string[];
}

/** The EBS volume to create from the snapshot, as its driver would have provisioned it. Pure. */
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
        ? ['first reads from the new volume are slow until its blocks are fetched from the snapshot']
        : []),
    ],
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
