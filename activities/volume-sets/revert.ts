/**
 * Takes a set that is not committed back to its old volumes, from any point of any transition. Invariants:
 * 1. The holds of several PVCs are released only when every one of them has its old volume.
 * 2. A set is left as it is if a pod may have written to one of its new volumes.
 * 3. The old PV gets its reclaim policy back only when it is bound again: Delete would destroy the volume of a Released PV.
 */

import { setLimits } from '../../contracts/volume-sets.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { plural } from '../../lib/text.ts';
import { deleteRecoveryVolume } from '../aws/ec2/deletion.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { restoreReclaimPolicy } from '../kubernetes/volumes/reclaim-policy.ts';
import { restoreClaim } from '../kubernetes/volumes/recreate-claim.ts';
import { restorePersistentVolume } from '../kubernetes/volumes/swap-volume.ts';
import { waitClaimBound } from '../kubernetes/volumes/waits.ts';
import { moveStagedPv } from './bind.ts';
import type { SetPvc, SetResult, VolumeSet } from './contract.ts';
import type { SetContext } from './each-set.ts';
import { runEachPvc } from './each-set.ts';
import type { FencedZone } from './fenced-zone.ts';
import { findHeldPod, startSet, stopPods } from './holds.ts';
import { getNewPvName, isReplaced } from './new-pv.ts';
import type { PvcProgress } from './read.ts';
import { isFromEbsSnapshot, readPvcProgress, readSet } from './read.ts';

export async function revertSet(context: SetContext, set: VolumeSet, zone: FencedZone | null): Promise<SetResult> {
  const progress = await Promise.all(set.pvcs.map(async (pvc) => ({ pvc, ...(await readPvcProgress(context, pvc)) })));
  if (progress.some((one) => mayBeInUse(set, one.pvc, one))) return { isKept: true, detail: '' };
  // The workflow may not know of a commit, if it could not read the state after a takeover.
  const state = set.holds.length > 0 && progress.every(({ isBound }) => isBound) ? await readSet(context, set) : null;
  if (state !== null && state.phase !== 'bound') return { ...state, isKept: true };
  const details: string[] = [];
  if (zone === null) {
    if (set.pvcs.length > 1 && progress.some(({ isBound }) => isBound)) await stopPods(context, set);
    const start = (): Promise<SetResult> =>
      startSet(context, { holds: set.holds.map((hold) => ({ ...hold, deletesJob: false })) });
    try {
      for (const one of progress) details.push(...(await unbindPvc(context, set, one.pvc, one)));
    } catch (error) {
      // A single PVC cannot be mixed.
      if (set.pvcs.length === 1 && error instanceof RekindleError && !error.retryable) await start();
      throw error;
    }
    details.push((await start()).detail);
  } else {
    details.push(`released ${plural(await zone.release(set), 'PV')}`);
  }
  details.push((await runEachPvc(set, async (pvc) => ({ detail: await deleteNewVolume(context, pvc) }))).detail);
  return { detail: details.filter((detail) => detail !== '').join('; ') };
}

/** Whether nothing has kept the pods off the new volume, or the PVC is another client's and cannot be unbound. */
function mayBeInUse({ zone, holds }: VolumeSet, pvc: SetPvc, { isBound, hasNewClaim }: PvcProgress): boolean {
  if (!isBound) return false;
  return isReplaced(pvc) ? zone !== undefined : holds.length === 0 || !hasNewClaim;
}

async function unbindPvc(
  context: SetContext,
  set: VolumeSet,
  pvc: SetPvc,
  { isBound, hasNewClaim, claim }: PvcProgress,
): Promise<string[]> {
  const { port, pace, holder } = context;
  const { namespace, name, bind, newPv, oldPv, newPvc } = pvc;
  const original = newPvc?.original ?? null;
  const details: string[] = [];
  const restorePv = async (definition: PersistentVolume | null): Promise<void> => {
    const input = { ...holder, name: getNewPvName(pvc) ?? '', original: definition, claim: { namespace, name } };
    details.push(await restorePersistentVolume(port, input, pace));
  };
  if (bind === 'swap-pv') await restorePv(oldPv?.definition ?? null);
  if (isBound) await moveStagedPv(context, pvc, 'staging');
  // A restored PVC without its PV stays Pending: its restored StatefulSet would replace it with an empty one.
  const isOwn = isReplaced(pvc) || set.holds.length > 0;
  if (isOwn && (hasNewClaim || original !== null))
    details.push(
      await restoreClaim(port, { ...holder, namespace, name, original, heldPod: findHeldPod(set, pvc) }, pace),
    );
  if (bind !== 'swap-pv' && newPv !== undefined && !(await isUndeleted(context, pvc))) await restorePv(null);
  if (oldPv === undefined) return details;
  if (bind === 'replace-pvc' && /^(pv|ebs-volume)$/.test(pvc.source.kind) && claim?.metadata.uid !== newPvc?.replaceUid)
    await markUnused(context, pvc);
  const isUntouched = claim?.metadata.uid === newPvc?.replaceUid && !claim?.metadata.deletionTimestamp;
  if (original !== null && !isUntouched)
    await waitClaimBound(
      port,
      { ...holder, namespace, claim: name, volumeName: oldPv.name, limitSeconds: setLimits.bind },
      pace,
    );
  return [...details, await restoreReclaimPolicy(port, { ...holder, name: oldPv.name })];
}

/** Makes a PV that the revert keeps Available again. As a Released PV it would pass for the PVC's last volume, and its record for a completed recovery. */
async function markUnused({ port, pace }: SetContext, pvc: SetPvc): Promise<void> {
  const name = getNewPvName(pvc) ?? '';
  const pv = await port.read<PersistentVolume>(kinds.volume, { name }, pace.signal());
  const { claimRef } = pv?.spec ?? {};
  if (pv === null || claimRef?.uid === undefined || claimRef.namespace !== pvc.namespace || claimRef.name !== pvc.name)
    return;
  const patch = { spec: { claimRef: { uid: null, resourceVersion: null } } };
  await port.patch(kinds.volume, { name }, patch, { uid: pv.metadata.uid ?? '' });
}

/** Once a volume has left the Recycle Bin, only its PV tells a later restore to use it. */
async function isUndeleted({ ec2, pace }: SetContext, { source }: SetPvc): Promise<boolean> {
  return source.kind === 'ebs-volume' && !('notFound' in (await ec2.volume(source.volumeId, pace.signal())));
}

async function deleteNewVolume({ ec2, pace, holder }: SetContext, pvc: SetPvc): Promise<string> {
  if (!isFromEbsSnapshot(pvc)) return '';
  const input = { ...holder, pvName: getNewPvName(pvc) ?? '', volumeId: pvc.volumeId ?? null };
  const { deleted, alreadyGone } = await deleteRecoveryVolume(ec2, input, pace);
  if (deleted.length > 0) return `deleted ${deleted.join(', ')}`;
  return alreadyGone.length > 0 ? `${alreadyGone.join(', ')} already deleted` : 'no volume was created';
}
