/** The initialization rate of each new EBS volume, in every scenario. Pure. */

import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { type ColdVolume, shareRegionalRate } from '../../../contracts/ebs-timing.ts';
import { quantityGiB } from '../../../contracts/quantity.ts';
import type { InitializationSettings } from '../../../contracts/recovery/input.ts';
import { getPvcKey } from '../../../contracts/volume-sets.ts';
import { ownValue } from '../../../lib/objects.ts';

/** The option comes first, then the StorageClass, then the inventory. */
export function chooseRate(
  ofClass: number | null | undefined,
  { requestedMiBps, defaultMiBps }: InitializationSettings = {},
): number | null {
  return requestedMiBps ?? ofClass ?? defaultMiBps ?? null;
}

/** By `namespace/name`. */
export function planColdVolumes(
  sets: readonly VolumeSet[],
  settings: InitializationSettings = {},
): ReadonlyMap<string, ColdVolume> {
  const wanted = sets
    .flatMap(({ pvcs }) => pvcs)
    .flatMap((pvc) => {
      const { source, oldPv, namespace } = pvc;
      if (source.kind !== 'ebs-snapshot' && source.kind !== 'pending') return [];
      const request = source.kind === 'pending' ? undefined : source.request;
      return {
        key: getPvcKey(pvc),
        sizeGiB: request?.sizeGiB ?? quantityGiB(oldPv?.definition?.spec.capacity?.storage),
        rateMiBps: chooseRate(request?.initializationRateMiBps, settings),
        priority: ownValue(settings.priorities ?? {}, namespace) ?? Number.MAX_SAFE_INTEGER,
      };
    });
  return new Map(shareRegionalRate(wanted).map((volume) => [volume.key, volume]));
}
