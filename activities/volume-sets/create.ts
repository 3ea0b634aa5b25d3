/** The transition to `created`. No pod is affected. */

import { creationAttempts, setLimits } from '../../contracts/volume-sets.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { createVolumeFromSnapshot, waitVolumeAvailable } from '../aws/ec2/creation.ts';
import { deleteRecoveryVolume } from '../aws/ec2/deletion.ts';
import { recoveryResourceTags } from '../aws/ec2/tags.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { retainVolume } from '../kubernetes/volumes/reclaim-policy.ts';
import { isRetained } from '../restore/volumes/lineage.ts';
import type { PvcFacts, SetPvc, SetResult, VolumeSet } from './contract.ts';
import type { SetContext } from './each-set.ts';
import { runEachPvc } from './each-set.ts';
import { createNewPv } from './new-pv.ts';
import { findNewVolume } from './read.ts';

export function createSet(context: SetContext, set: VolumeSet): Promise<SetResult> {
  return runEachPvc(set, async (pvc) => {
    const { source } = pvc;
    // In a fenced zone, a held PV is retained already, and another one just before its swap.
    const retained = set.zone === undefined ? await retainOldPv(context, pvc) : '';
    const created =
      source.kind === 'ebs-snapshot'
        ? await createVolume(context, source.request, set.firstAttempt, pvc.volumeId)
        : undefined;
    if (pvc.bind !== 'swap-pv') await createNewPv(context, set, { ...pvc, volumeId: created?.volumeId }, undefined);
    return created ?? { detail: retained };
  });
}

/** After this, deleting the PVC or its PV cannot delete the old volume. A swap that was interrupted has deleted the PV already. */
export async function retainOldPv({ port, holder, pace }: SetContext, { oldPv }: SetPvc): Promise<string> {
  if (oldPv === undefined) return '';
  const live = await port.read<PersistentVolume>(kinds.volume, { name: oldPv.name }, pace.signal());
  if (live === null) return '';
  if (!isRetained(live)) await retainVolume(port, { ...holder, name: oldPv.name, uid: oldPv.uid }, live);
  return `PV ${oldPv.name} has the reclaim policy Retain`;
}

type Request = Extract<SetPvc['source'], { kind: 'ebs-snapshot' }>['request'];

async function createVolume(
  context: SetContext,
  request: Request,
  firstAttempt = 1,
  knownId?: string,
): Promise<PvcFacts & { readonly volumeId: string; readonly detail: string }> {
  const { ec2, pace, holder } = context;
  const { pvName } = request;
  // The set may have failed because of another of its volumes.
  const earlier = knownId ?? (firstAttempt > 1 ? await findNewVolume(context, pvName) : undefined);
  if (earlier !== undefined)
    return {
      volumeId: earlier,
      detail: `${earlier} is available`,
      ...(firstAttempt > 1 && { hasFailedAttempts: true }),
    };
  let problem = '';
  // EC2 rejects the client token of a failed attempt for about 12 hours.
  for (let attempt = firstAttempt; attempt < firstAttempt + creationAttempts; attempt += 1) {
    const input = { ...request, ...holder, region: ec2.region, attempt };
    const created = await createVolumeFromSnapshot(ec2, input, pace).catch((error: unknown) => {
      if (error instanceof RekindleError && error.code === 'client-token-burned') return null;
      throw error;
    });
    problem = `the last of ${creationAttempts} attempts failed before EC2 returned a volume id`;
    if (created === null) continue;
    const { volumeId } = created;
    const settled = await waitVolumeAvailable(ec2, { volumeId, limitSeconds: setLimits.create }, pace);
    if (settled.outcome === 'available') {
      const detail = [
        `${volumeId} is available`,
        attempt > 1 ? `attempt ${attempt}` : [],
        created.rateRefusal ? `without its initialization rate (${created.rateRefusal})` : [],
      ];
      return { volumeId, detail: detail.flat().join(', '), ...(attempt > 1 && { hasFailedAttempts: true }) };
    }
    pace.report(`${volumeId} entered state ${settled.state}; deleting it and creating another`);
    await deleteRecoveryVolume(ec2, { ...holder, pvName, volumeId, attempt }, pace);
    problem = `${volumeId}, the last of ${creationAttempts} attempts, entered state ${settled.state}`;
  }
  throw new RekindleError('volume-creation-failed', problem);
}

/** EC2 may not list a new volume for minutes, so an attempt that seemed to have failed can leave one with the PVC's tags. */
export async function deleteFailedAttempts(
  { ec2, pace, holder }: SetContext,
  { source, volumeId, hasFailedAttempts }: SetPvc,
): Promise<void> {
  if (!hasFailedAttempts || source.kind !== 'ebs-snapshot' || volumeId === undefined) return;
  const { pvName } = source.request;
  for (const found of await ec2.volumesTagged(recoveryResourceTags(holder.recoveryId, pvName), pace.signal()))
    if (found.volumeId !== volumeId)
      await deleteRecoveryVolume(ec2, { ...holder, pvName, volumeId: found.volumeId }, pace);
}
