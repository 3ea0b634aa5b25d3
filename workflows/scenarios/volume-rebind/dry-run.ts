import type { DryRunInput } from '../../../activities/kubernetes/volumes/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { toHoldInput } from '../../shared/volumes/quiesce.ts';
import { toPv } from '../../shared/volumes/replacement.ts';
import type { EbsPlanData, RebindPlanData } from './model.ts';
import { identityOf } from './model.ts';

/** The changes to the cluster that the dry run tries. Each is null if the plan does not make it. Pure. */

/** A PVC from a volumeClaimTemplate belongs to one pod, so there is at most one. */
function findHeldPod({ workloads }: RebindPlanData): { readonly heldPod?: string } {
  const heldPod = workloads.find(({ pod }) => pod !== undefined)?.pod?.name;
  return heldPod === undefined ? {} : { heldPod };
}

function retainInput(work: RebindPlanData, context: RecoveryIdentity): DryRunInput['retain'] {
  const { oldVolume } = work;
  if (oldVolume === null || oldVolume.reclaimPolicy === 'Retain') return null;
  return { ...identityOf(work, context), name: oldVolume.name, uid: oldVolume.uid };
}

function recreateClaimInput(work: RebindPlanData, context: RecoveryIdentity): DryRunInput['recreateClaim'] {
  const { newClaim, lineage } = work;
  return (
    newClaim && {
      ...identityOf(work, context),
      ...findHeldPod(work),
      ...newClaim,
      desired: withLineage(newClaim.desired, lineage),
    }
  );
}

function restoreClaimInput(work: RebindPlanData, context: RecoveryIdentity): NonNullable<DryRunInput['restoreClaim']> {
  const { namespace, claim: name, undoClaim } = work;
  return { ...identityOf(work, context), ...findHeldPod(work), namespace, name, original: undoClaim };
}

interface VolumeAndClaim {
  readonly volumeId: string;
  readonly claimUid: string;
}

function swapInput(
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

function restoreVolumeInput(work: EbsPlanData, context: RecoveryIdentity): NonNullable<DryRunInput['restoreVolume']> {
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
    recreateClaim: recreateClaimInput(work, context),
    restoreClaim: work.newClaim === null ? null : restoreClaimInput(work, context),
    swap:
      work.volumeObject === null
        ? null
        : swapInput(work, context, { volumeId, claimUid: work.claimUid ?? unknownClaim }),
    restoreVolume: work.volumeObject === null ? null : restoreVolumeInput(work, context),
  };
}
