/** The transitions to `bound` and to `committed`. */

import { marks } from '../../contracts/marks.ts';
import { getPvcKey, setLimits } from '../../contracts/volume-sets.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { includeInBackups } from '../kubernetes/volumes/leftover-label.ts';
import { recreateClaim } from '../kubernetes/volumes/recreate-claim.ts';
import { waitForEarlierAttachments } from '../kubernetes/volumes/swap-volume.ts';
import { getHandle } from '../kubernetes/volumes/volume-state.ts';
import { waitClaimBound } from '../kubernetes/volumes/waits.ts';
import { findRevertedHolds } from '../kubernetes/workloads/hold-pod.ts';
import { ensureNamespace } from '../restore/core/ensure-namespace.ts';
import { isRetained } from '../restore/volumes/lineage.ts';
import { moveVolume } from '../volume-staging/finish.ts';
import type { PvcFacts, SetPvc, SetResult, VolumeSet } from './contract.ts';
import { deleteFailedAttempts } from './create.ts';
import type { SetContext } from './each-set.ts';
import { runEachPvc } from './each-set.ts';
import { findHeldPod, stopSet } from './holds.ts';
import { createNewPv, getNewPvName, getNewVolumeId, isReplaced } from './new-pv.ts';

export async function bindSet(context: SetContext, set: VolumeSet): Promise<SetResult> {
  if (set.isStopUnsure) await stopSet(context, set);
  return runEachPvc({ ...set, pvcs: set.pvcs.filter(isReplaced) }, (pvc) => bindPvc(context, set, pvc));
}

async function bindPvc(
  context: SetContext,
  set: VolumeSet,
  pvc: SetPvc,
): Promise<PvcFacts & { readonly detail: string }> {
  const { port, pace, holder } = context;
  const { namespace, name: claim, source, newPvc, newNamespace } = pvc;
  if (newNamespace !== undefined) await ensureNamespace(port, newNamespace, holder);
  // The new PVC comes first and names its PV, so that no driver provisions another volume and no other PVC takes this one.
  const created = newPvc && (await recreateClaim(port, { ...holder, ...newPvc, heldPod: findHeldPod(set, pvc) }, pace));
  if (pvc.bind === 'swap-pv') await createNewPv(context, set, pvc, created?.uid ?? pvc.claimUid);
  await moveStagedPv(context, pvc, 'claim');
  // An evacuation waits for all its PVCs at once.
  if (set.zone !== undefined) return { detail: `PVC ${namespace}/${claim} has ${pvc.volumeId}` };
  if (source.kind === 'csi-snapshot' && source.waitsForPod) return { detail: `created PVC with uid ${created?.uid}` };
  const input = { ...holder, namespace, claim, volumeName: getNewPvName(pvc) ?? null, limitSeconds: setLimits.bind };
  const { handle, volumeName } = await waitClaimBound(port, input, pace);
  const kept = pvc.bind === 'replace-pvc' && pvc.oldPv ? `; PV ${pvc.oldPv.name} is kept with the previous data` : '';
  return {
    volumeId: getNewVolumeId(pvc) ?? handle ?? volumeName,
    detail: `Bound to ${volumeName}, volume ${handle ?? 'without a handle'}${kept}`,
  };
}

export async function moveStagedPv(context: SetContext, pvc: SetPvc, to: 'claim' | 'staging'): Promise<void> {
  const { namespace, name: claim, source } = pvc;
  if (source.kind !== 'staged-pv') return;
  await moveVolume(context, {
    ...context.holder,
    namespace,
    claim,
    to,
    volumeName: getNewPvName(pvc) ?? '',
    lostVolume: source.lostPv,
  });
}

/** Records on each new PV that it is now its PVC's. After the start, a reverted stop could no longer be seen. */
export async function commitSet(context: SetContext, set: VolumeSet): Promise<SetResult> {
  const { port, pace, holder } = context;
  // After a takeover, a set counts as bound as soon as it has its PVs.
  for (const pvc of set.pvcs.filter(({ bind }) => bind === 'swap-pv' && set.zone === undefined))
    await waitForEarlierAttachments(port, getNewPvName(pvc) ?? '', pace, context.cleaner);
  const workloads = set.holds.filter(({ pod }) => pod === undefined);
  const revertedHolds = await findRevertedHolds(port, workloads, pace.signal());
  const patch = { metadata: { annotations: { [marks.committed]: holder.recoveryId } } };
  for (const pvc of set.pvcs) {
    for (const released of pvc.releasedPvs ?? []) await deleteReleasedPv(port, released);
    const name = getNewPvName(pvc);
    // A driver that restores a VolumeSnapshot may not have created the PV yet.
    if (name === undefined) await port.patch(kinds.claim, { namespace: pvc.namespace, name: pvc.name }, patch);
    else await includeInBackups(port, await port.patch(kinds.volume, { name }, patch));
    // A spare volume must not keep the workload stopped.
    await catchFailure(deleteFailedAttempts(context, pvc));
  }
  const pvcs = Object.fromEntries(set.pvcs.map((pvc) => [getPvcKey(pvc), { committed: describeOldVolume(set, pvc) }]));
  return { revertedHolds, pvcs, detail: revertedHolds.join('; ') };
}

function describeOldVolume({ id }: VolumeSet, { oldPv, bind }: SetPvc): NonNullable<PvcFacts['committed']> {
  if (bind === 'swap-pv') return { set: id, ...(oldPv?.definition && { oldVolumeId: getHandle(oldPv.definition) }) };
  return { set: id, ...(oldPv && { oldPvName: oldPv.name }) };
}

/** A second PV of a volume could be bound to another PVC, or delete the volume. With Retain, its deletion keeps the volume. */
async function deleteReleasedPv(
  port: KubernetesPort,
  { name, uid }: Readonly<Record<'name' | 'uid', string>>,
): Promise<void> {
  const pv = await port.read<PersistentVolume>(kinds.volume, { name });
  if (pv?.metadata.uid !== uid) return;
  if (pv.status?.phase !== 'Released' || !isRetained(pv))
    throw new RekindleError('drifted', `PV ${name} refers to the same volume, and is no longer Released and retained`);
  await port.remove(kinds.volume, { name }, { uid, resourceVersion: pv.metadata.resourceVersion ?? '' });
}
