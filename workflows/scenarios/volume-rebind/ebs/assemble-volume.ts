import type { SnapshotCandidate } from '../../../../activities/aws/ec2/contract.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../../activities/kubernetes/api/objects.ts';
import {
  findVolumeAttributes,
  getAttributesClassName,
  getClassParameters,
  type VolumeAttributes,
} from '../../../../contracts/ebs-volume-types.ts';
import { gibibytes, quantityBytes } from '../../../../contracts/quantity.ts';
import { flags } from '../../../engine/flags.ts';
import { newVolumeObject, planVolumeObject, type VolumeObjectPlan } from '../../../shared/volumes/volume-object.ts';
import { planNewVolume } from '../../../shared/volumes/volume-request.ts';
import type { EbsPlanData, RebindFacts } from '../model.ts';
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
  const classes = attributesClasses ?? { parameters: {} };
  const attributes = flags.readsAttributesClasses.isOn(observed)
    ? findVolumeAttributes(definition, pattern, classes)
    : undefined;
  const made =
    snapshot === null
      ? null
      : planNewVolume({
          ...parts,
          snapshot,
          volumeName: name,
          old: ec2Volume,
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
