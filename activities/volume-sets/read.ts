/** Finds from the cluster and EC2 how far a set has come, whichever release has moved it. */

import { marks } from '../../contracts/marks.ts';
import { recoveryResourceTags } from '../aws/ec2/tags.ts';
import { getRecoveryId, swappedAnnotation } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kubernetes/api/objects.ts';
import { getHandle } from '../kubernetes/volumes/volume-state.ts';
import { holdMethodOf, holdRecordOf, isHeldBy } from '../kubernetes/workloads/hold-methods.ts';
import type { HeldObjectRef } from '../kubernetes/workloads/hold-object.ts';
import { isVolumeHeld } from '../kubernetes/zones/hold-volumes.ts';
import type { SetPvc, SetResult, VolumeSet } from './contract.ts';
import type { SetContext } from './each-set.ts';
import { runEachPvc } from './each-set.ts';
import { getNewPvName } from './new-pv.ts';

export interface PvcProgress {
  readonly claim: PersistentVolumeClaim | null;
  /** The PV with the name of the new one. */
  readonly pv: PersistentVolume | null;
  /** The recovery has created the PVC. */
  readonly hasNewClaim: boolean;
  /** A pod that uses the PVC would get the new volume. */
  readonly isBound: boolean;
}

export async function readPvcProgress({ port, pace, holder }: SetContext, pvc: SetPvc): Promise<PvcProgress> {
  const { namespace, name, bind, source } = pvc;
  const claim = await port.read<PersistentVolumeClaim>(kinds.claim, { namespace, name }, pace.signal());
  const hasNewClaim = claim !== null && getRecoveryId(claim) === holder.recoveryId;
  const pvName = bind === 'replace-pvc' && hasNewClaim ? claim.spec.volumeName : getNewPvName(pvc);
  const pv = pvName ? await port.read<PersistentVolume>(kinds.volume, { name: pvName }, pace.signal()) : null;
  const isInPlace = pv !== null && claim?.spec.volumeName === pvName;
  const isBound = {
    'swap-pv': pv?.metadata.annotations?.[swappedAnnotation] === holder.recoveryId,
    'replace-pvc': hasNewClaim && (source.kind !== 'staged-pv' || pv?.spec.claimRef?.namespace === namespace),
    reserve: isInPlace,
    restore: pv !== null && getRecoveryId(pv) === holder.recoveryId,
  }[bind];
  return { claim, pv, hasNewClaim, isBound };
}

export function isFromEbsSnapshot({ source }: SetPvc): boolean {
  return source.kind === 'ebs-snapshot' || source.kind === 'pending';
}

/** The usable volume of any attempt. */
export async function findNewVolume({ ec2, pace, holder }: SetContext, pvName: string): Promise<string | undefined> {
  const tagged = await ec2.volumesTagged(recoveryResourceTags(holder.recoveryId, pvName), pace.signal());
  return tagged.find(({ state }) => state === 'available' || state === 'in-use')?.volumeId;
}

/** Never `stopped`, because that may no longer be true. The stop is repeated instead. */
export async function readSet(context: SetContext, set: VolumeSet): Promise<SetResult> {
  const { recoveryId } = context.holder;
  const found: { isCreated: boolean; isBound: boolean; isCommitted: boolean }[] = [];
  const result = await runEachPvc(set, async (pvc) => {
    const { claim, pv, isBound } = await readPvcProgress(context, pvc);
    const created =
      isFromEbsSnapshot(pvc) && !isBound ? await findNewVolume(context, getNewPvName(pvc) ?? '') : undefined;
    const volumeId = isBound && pv !== null ? getHandle(pv) : created;
    const lacksPv = pvc.bind !== 'swap-pv' && pvc.newPv !== undefined && pv === null;
    found.push({
      isCreated: isBound || (created !== undefined && !lacksPv),
      isBound,
      isCommitted: [pv, claim].some((one) => one?.metadata.annotations?.[marks.committed] === recoveryId),
    });
    const snapshotName = isBound ? claim?.spec.dataSource?.name : undefined;
    return {
      detail: '',
      ...(volumeId !== undefined && { volumeId }),
      ...(snapshotName !== undefined && { snapshotName }),
      ...(isVolumeHeld(pv ?? undefined, recoveryId) && { isHeld: true }),
    };
  });
  if (!found.every(({ isBound }) => isBound))
    return { ...result, phase: found.every(({ isCreated }) => isCreated) ? 'created' : 'planned' };

  const workloads = await readHolds(
    context,
    set.holds.map(({ workload, pod }) =>
      pod ? { kind: 'Pod', namespace: workload.namespace, name: pod.name } : workload,
    ),
  );
  const reconcilers = await readHolds(
    context,
    set.holds.flatMap((hold) => hold.reconcilers),
  );
  if (![...workloads, ...reconcilers].includes(true)) return { ...result, phase: 'started' };
  const isCommitted = workloads.includes(false) || found.some((one) => one.isCommitted);
  return { ...result, phase: isCommitted ? 'committed' : 'bound' };
}

/** Whether this recovery holds each object. */
function readHolds({ port, pace, holder }: SetContext, refs: readonly HeldObjectRef[]): Promise<boolean[]> {
  return Promise.all(
    refs.map(async (ref) => {
      const object = await port.read(holdMethodOf(ref).kind, ref, pace.signal());
      return object !== null && isHeldBy(holdRecordOf(object), holder.recoveryId);
    }),
  );
}
