import type { ClaimName } from '../claims/contract.ts';
import { kinds } from '../kubernetes/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kubernetes/objects.ts';
import type { StagingActivities } from './contract.ts';
import type { Site } from './site.ts';

export async function readClaimShape(
  { port, pace }: Site,
  { namespace, claim: name }: ClaimName,
): ReturnType<StagingActivities['readClaimShape']> {
  const claim = await port.read<PersistentVolumeClaim>(kinds.claim, { namespace, name }, pace.signal());
  const volumes = await port.list<PersistentVolume>(kinds.volume, {}, pace.signal());
  const own = volumes.find(({ metadata }) => metadata.name === claim?.spec.volumeName);
  const { csi, capacity, storageClassName, volumeMode, accessModes = [] } = own?.spec ?? {};
  if (csi === undefined || !storageClassName || capacity?.storage === undefined || volumeMode === 'Block') return null;
  // A scratch claim would take such a volume, whatever it holds, and have it overwritten or deleted.
  if (volumes.some(({ spec }) => spec.storageClassName === storageClassName && spec.claimRef === undefined))
    return null;
  return { driver: csi.driver, volume: { storage: capacity.storage, accessModes, storageClassName } };
}
