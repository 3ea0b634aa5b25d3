import type { SnapshotCandidate } from '../../../activities/ec2/contract.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../activities/kubernetes/objects.ts';
import {
  findVolumeAttributes,
  getAttributesClassName,
  getClassParameters,
  type VolumeAttributes,
} from '../../../contracts/ebs-volume-types.ts';
import { gibibytes, quantityBytes } from '../../../contracts/quantity.ts';
import { newVolumeObject, planVolumeObject, type VolumeObjectPlan } from '../../volumes/volume-object.ts';
import type { RebindFacts } from '../facts.ts';
import { savedVolume } from '../storage.ts';
import type { EbsWork } from '../work.ts';
import { newVolume } from './new-volume.ts';

export interface VolumeParts {
  readonly cluster: string;
  /** What it is called in tags, the name for new ones first. */
  readonly clusterNames: readonly string[];
  readonly awsClusterName: string | undefined;
  readonly namespace: string;
  readonly claimName: string;
  /** Name of the PersistentVolume. */
  readonly name: string;
  readonly zone: string;
  /** CSI driver that serves the volume. */
  readonly driver: string;
  /** Null where the old volume itself is bound again. */
  readonly snapshot: SnapshotCandidate | null;
  /** The claim as it is, or as it will be created. */
  readonly definition: PersistentVolumeClaim;
  readonly initializationRateMiBps: number | null;
}

export interface AssembledVolume {
  readonly source: EbsWork['source'];
  readonly volumeObject: VolumeObjectPlan;
  /** Storage to ask for in a claim that is recreated where the volume is smaller than its definition says; else null. */
  readonly smallerRequest: string | null;
  /** Where type and performance come from; null where no volume is made. */
  readonly basis: string | null;
  /** What the verification compares the new volume with. */
  readonly attributes: VolumeAttributes | undefined;
  readonly warnings: readonly string[];
}

/** The EBS volume and the PersistentVolume that stands for it, once source, zone and claim are decided. Pure. */
export function assembleVolume(parts: VolumeParts, facts: RebindFacts): AssembledVolume {
  const { namespace, claimName, name, zone, driver, snapshot, definition } = parts;
  const { cluster: seen, saved, ec2Volume } = facts;
  const { volume, claim, storageClass, attributesClasses } = seen;
  const { spec } = definition;
  const wantedClaim = {
    accessModes: spec.accessModes ?? [],
    volumeMode: spec.volumeMode === 'Block' ? ('Block' as const) : ('Filesystem' as const),
    storageClassName: spec.storageClassName ?? null,
  };
  const requestBytes = claim?.requestBytes ?? quantityBytes(spec.resources?.requests?.storage);
  const pattern = (volume?.definition as unknown as PersistentVolume | undefined) ?? savedVolume(saved);
  const className = getAttributesClassName(definition) ?? getAttributesClassName(pattern);
  // Release 0.1.0 did not read the classes, and a run that it planned continues without them.
  const classes = attributesClasses ?? { parameters: {} };
  const attributes = seen.siblings && findVolumeAttributes(definition, pattern, classes);
  const made =
    snapshot === null
      ? null
      : newVolume({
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
