/** The PV that a PVC of a set gets. */

import { withVolumeSpec } from '../../contracts/restore-points/lineage-record.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { replacePv, waitForEarlierAttachments } from '../kubernetes/volumes/swap-volume.ts';
import type { SetPvc, VolumeSet } from './contract.ts';
import type { SetContext } from './each-set.ts';

/** Whether a transition gives the PVC its volume. Otherwise the restore creates it with that volume. */
export function isReplaced({ bind }: SetPvc): boolean {
  return bind === 'swap-pv' || bind === 'replace-pvc';
}

/** Undefined if a driver chooses the name. */
export function getNewPvName({ source, bind, newPv, newPvc, oldPv }: SetPvc): string | undefined {
  if (source.kind === 'ebs-snapshot') return source.request.pvName;
  return newPv?.definition.metadata.name ?? (bind === 'swap-pv' ? oldPv?.name : newPvc?.desired.spec.volumeName);
}

export function getNewVolumeId({ source, volumeId }: SetPvc): string | undefined {
  return source.kind === 'ebs-volume' ? source.volumeId : volumeId;
}

/** Without `claimUid`, the PV is reserved for the next PVC of that name. */
export async function createNewPv(
  context: SetContext,
  { zone }: VolumeSet,
  pvc: SetPvc,
  claimUid: string | undefined,
): Promise<void> {
  const { port, ec2, pace, holder, cleaner } = context;
  const { namespace, name, newPv } = pvc;
  if (newPv === undefined) return;
  const volumeId = getNewVolumeId(pvc);
  if (volumeId === undefined) throw new RekindleError('internal', `no volume was created for PVC ${namespace}/${name}`);
  const oldUid = (pvc.bind === 'swap-pv' && pvc.oldPv?.uid) || null;
  const desired = withVolume(newPv.definition, volumeId, claimUid);
  const claim = claimUid === undefined ? null : { namespace, name, uid: claimUid };
  await replacePv(
    port,
    { ...holder, oldUid, claim, desired, formerPolicy: newPv.formerPolicy },
    pace,
    zone !== undefined,
    ec2,
  );
  if (zone === undefined) await waitForEarlierAttachments(port, desired.metadata.name, pace, cleaner);
}

/** An in-tree handle keeps its zone. */
function withVolume(pv: PersistentVolume, volumeId: string, uid: string | undefined): PersistentVolume {
  const { csi, awsElasticBlockStore: inTree, claimRef } = pv.spec;
  return withVolumeSpec(pv, {
    ...pv.spec,
    ...(csi && { csi: { ...csi, volumeHandle: volumeId } }),
    ...(inTree && { awsElasticBlockStore: { ...inTree, volumeID: inTree.volumeID.replace(/[^/]*$/, volumeId) } }),
    claimRef: { ...claimRef, ...(uid !== undefined && { uid }) },
  });
}
