/** The PVs that outlive a deleted EBS volume, because EC2 denies the CSI driver its deletion as it does its detach. */

import { listBlockingPvFinalizers } from '../../../contracts/finalizers.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume } from '../api/objects.ts';
import {
  driverPatienceMs,
  isVolumeDeleted,
  releaseStuckAttachments,
  type VolumeSystems,
} from '../nodes/stuck-attachments.ts';
import { listAttachments } from './attachments.ts';
import { getEbsVolumeId, getReleaseTime } from './volume-state.ts';

/** Whether Kubernetes should have deleted the PV by now, if its volume is deleted. */
export function isPvDeletionOverdue(pv: PersistentVolume, now: number): boolean {
  const isWanted = pv.spec.persistentVolumeReclaimPolicy === 'Delete' || pv.metadata.deletionTimestamp !== undefined;
  return isWanted && pv.status?.phase === 'Released' && now - Date.parse(getReleaseTime(pv)) >= driverPatienceMs;
}

/** Deletes a PV that only waits for the driver to delete a volume that is already deleted. `kept`: it is such a PV, but something blocks it. */
export async function finishPvDeletion(
  systems: VolumeSystems,
  pv: PersistentVolume,
): Promise<'not-stuck' | 'deleted' | 'kept'> {
  const { port, pace } = systems;
  const { name, uid = '', resourceVersion = '', finalizers = [] } = pv.metadata;
  if (!isPvDeletionOverdue(pv, pace.now()) || !(await isVolumeDeleted(systems, getEbsVolumeId(pv)))) return 'not-stuck';
  if (listBlockingPvFinalizers(finalizers).length > 0) return 'kept';
  try {
    await releaseStuckAttachments(systems, await listAttachments(port, name, pace.signal()));
    // The attacher can never remove a VolumeAttachment that has no PV.
    if ((await listAttachments(port, name, pace.signal())).length > 0) return 'kept';
    await port.remove(kinds.volume, { name }, { uid, resourceVersion });
    await port.patch(kinds.volume, { name }, { metadata: { finalizers: null } }, { uid });
    return 'deleted';
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
    if (error.code === 'not-found') return 'deleted';
    if (['forbidden', 'rejected-by-api', 'conflict'].includes(error.code)) return 'kept';
    throw error;
  }
}
