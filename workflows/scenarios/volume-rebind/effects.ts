import type { DryRunInput } from '../../../activities/kubernetes/volumes/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { claimToCreate } from '../../shared/volumes/claim-object.ts';
import { toPv } from '../../shared/volumes/executor.ts';
import { toHoldInput } from '../../shared/volumes/workload-holds.ts';
import type { EbsPlanData, RebindPlanData } from './model.ts';
import { identityOf } from './model.ts';

/**
 * Inputs of the activities that change the cluster, shared by the steps and the dry run. Null if the plan does not
 * make that change. Pure.
 */

/** A PVC from a volumeClaimTemplate belongs to one pod, so there is at most one. */
export function findHeldPod({ workloads }: RebindPlanData): { readonly heldPod?: string } {
  const heldPod = workloads.find(({ pod }) => pod !== undefined)?.pod?.name;
  return heldPod === undefined ? {} : { heldPod };
}

export function retainInput(work: RebindPlanData, context: RecoveryIdentity): DryRunInput['retain'] {
  const { oldVolume } = work;
  if (oldVolume === null || oldVolume.reclaimPolicy === 'Retain') return null;
  return { ...identityOf(work, context), name: oldVolume.name, uid: oldVolume.uid };
}

/** The name of the VolumeSnapshot is known only after the import. */
export function recreateClaimInput(
  work: RebindPlanData,
  context: RecoveryIdentity,
  snapshotName: string | null,
): DryRunInput['recreateClaim'] {
  const { newClaim } = work;
  if (newClaim === null) return null;
  const { replaceUid } = newClaim;
  const desired = withLineage(newClaim.desired, work.lineage);
  const identity = { ...identityOf(work, context), ...findHeldPod(work) };
  if (snapshotName === null) return { ...identity, desired, replaceUid };
  const storage = desired.spec.resources?.requests?.storage;
  const binding = { snapshotName, ...(storage !== undefined && { storage }) };
  return { ...identity, desired: claimToCreate(desired, binding), replaceUid };
}

export function restoreClaimInput(
  work: RebindPlanData,
  context: RecoveryIdentity,
): NonNullable<DryRunInput['restoreClaim']> {
  const { namespace, claim: name, undoClaim } = work;
  return { ...identityOf(work, context), ...findHeldPod(work), namespace, name, original: undoClaim };
}

export interface VolumeAndClaim {
  readonly volumeId: string;
  readonly claimUid: string;
}

export function swapInput(
  work: EbsPlanData,
  context: RecoveryIdentity,
  known: VolumeAndClaim,
): NonNullable<DryRunInput['swap']> {
  const { oldVolume, volumeObject: plan, namespace, claim: name } = work;
  const { volumeId, claimUid } = known;
  return {
    ...identityOf(work, context),
    oldUid: oldVolume?.uid ?? null,
    claim: { namespace, name, uid: claimUid },
    desired: toPv({ object: plan, lineage: work.lineage }, volumeId, claimUid),
    formerPolicy: oldVolume?.reclaimPolicy ?? null,
  };
}

export function restoreVolumeInput(
  work: EbsPlanData,
  context: RecoveryIdentity,
): NonNullable<DryRunInput['restoreVolume']> {
  const { oldVolume, volumeObject: plan, namespace, claim: name } = work;
  const original = oldVolume?.definition ?? null;
  return { ...identityOf(work, context), name: plan.name, original, claim: { namespace, name } };
}

function importInput(work: RebindPlanData, context: RecoveryIdentity): DryRunInput['importSnapshot'] {
  const { source, namespace, claim } = work;
  return source.kind === 'csi-snapshot' ? { ...identityOf(work, context), namespace, claim, ...source.snapshot } : null;
}

/** Well-formed placeholders for ids that do not exist yet during the dry run. */
const unknownVolume = 'vol-00000000000000000';
const unknownClaim = '00000000-0000-4000-8000-000000000000';

export function dryRunInput(work: RebindPlanData, context: RecoveryIdentity): DryRunInput {
  const volumeId = work.source.kind === 'ebs-volume' ? work.source.volumeId : unknownVolume;
  return {
    ...identityOf(work, context),
    retain: retainInput(work, context),
    holds: work.workloads.map(toHoldInput),
    importSnapshot: importInput(work, context),
    recreateClaim: recreateClaimInput(work, context, null),
    restoreClaim: work.newClaim === null ? null : restoreClaimInput(work, context),
    swap:
      work.volumeObject === null
        ? null
        : swapInput(work, context, { volumeId, claimUid: work.claimUid ?? unknownClaim }),
    restoreVolume: work.volumeObject === null ? null : restoreVolumeInput(work, context),
  };
}
