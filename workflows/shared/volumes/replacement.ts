/** The plan data of a new EBS volume with its PV, and its form in a volume set. */

import type { CreateVolumeInput } from '../../../activities/aws/ec2/contract.ts';
import type { PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type { SetPvc } from '../../../activities/volume-sets/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Lineage } from '../../../contracts/restore-points/lineage-record.ts';
import { toLineageTags, withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import type { VolumeObjectPlan } from './volume-object.ts';
import { volumeObject, zoneOfTemplate } from './volume-object.ts';

/** A new volume for one PVC. Checkpoints store these field names. */
export interface VolumeReplacement {
  readonly volume: Omit<CreateVolumeInput, 'attempt' | 'region' | keyof RecoveryIdentity>;
  readonly object: VolumeObjectPlan;
  /** The reclaim policy of the former PV, if there was one. The new one has Retain. */
  readonly formerPolicy: string | null;
  /** Written to the volume's tags and to the PV. Plans of earlier releases lack it. */
  readonly lineage?: Lineage | undefined;
}

/** Without `claimUid`, the PV is reserved for the next PVC of that name. Pure. */
export function toPv(
  { object, lineage }: Pick<VolumeReplacement, 'object' | 'lineage'>,
  volumeId: string,
  claimUid?: string,
): PersistentVolume {
  return withLineage(volumeObject(object, { volumeId, zone: zoneOfTemplate(object), claimUid }), lineage);
}

/** Pure. */
export function toNewVolume(replacement: VolumeReplacement): Pick<SetPvc, 'source' | 'newPv'> {
  const { volume, lineage, formerPolicy } = replacement;
  return {
    source: {
      kind: 'ebs-snapshot',
      request: { ...volume, ...(lineage && { lineageTags: toLineageTags(lineage.abandoned) }) },
    },
    newPv: { definition: toPv(replacement, ''), formerPolicy },
  };
}
