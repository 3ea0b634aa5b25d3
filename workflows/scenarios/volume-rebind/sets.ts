/** The volume set of a rebind: its PVC, and the others of the pod that go back with it. Pure. */

import type { PlacedVolume } from '../../../activities/kubernetes/volumes/contract.ts';
import type { SetPvc, VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { getFormerPolicy } from '../../../contracts/pv-rules.ts';
import { withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import type { ClaimBinding } from '../../shared/volumes/claim-object.ts';
import { claimToCreate } from '../../shared/volumes/claim-object.ts';
import { toHoldInput } from '../../shared/volumes/quiesce.ts';
import { toNewVolume, toPv } from '../../shared/volumes/replacement.ts';
import type { RebindPlanData, RebindStepState } from './model.ts';
import { isCopyPlan } from './model.ts';
import { listBatchWorkloads, listParts } from './pod-batch.ts';
import { withChosenSnapshot } from './recycle-bin/snapshots.ts';

export function planSet(work: RebindPlanData, memory: RebindStepState): VolumeSet {
  return {
    id: `${work.namespace}/${work.claim}`,
    pvcs: listParts(work, memory).map((part) => planPvc(withChosenSnapshot(part.work, part.memory), part.memory)),
    holds: listBatchWorkloads(work).map((hold) => ({ ...toHoldInput(hold), deletesJob: hold.deletesJob })),
  };
}

/** Any other source gets its zone from its pod. */
export function listPlacedVolumes({ namespace, claim, source, onlyMember }: RebindPlanData): PlacedVolume[] {
  if (source.kind === 'ebs-volume') return [{ namespace, claim, isMovable: false }];
  if (source.kind !== 'ebs-snapshot') return [];
  return [{ namespace, claim, zone: source.volume.zone, isMovable: !source.fresh && !onlyMember }];
}

function planPvc(work: RebindPlanData, memory: RebindStepState): SetPvc {
  const { namespace, claim: name, oldVolume, newClaim, undoClaim: original, lineage } = work;
  const common = {
    namespace,
    name,
    ...(oldVolume && { oldPv: { name: oldVolume.name, uid: oldVolume.uid, definition: oldVolume.definition } }),
  };
  const toNewPvc = (binding?: ClaimBinding): SetPvc['newPvc'] => {
    if (newClaim === null) return undefined;
    const desired = withLineage(newClaim.desired, lineage);
    return { ...newClaim, original, desired: binding ? claimToCreate(desired, binding) : desired };
  };
  if (isCopyPlan(work)) {
    const volumeName = memory.staged?.volumeName;
    return {
      ...common,
      bind: 'replace-pvc',
      source: { kind: 'staged-pv', lostPv: work.lostVolume },
      newPvc: toNewPvc(volumeName ? { volumeName } : undefined),
    };
  }
  if (work.volumeObject === null) {
    const source = { kind: 'csi-snapshot', waitsForPod: !work.source.boundBeforeStart } as const;
    return { ...common, bind: 'replace-pvc', source, newPvc: toNewPvc({ snapshotName: memory.snapshotName ?? '' }) };
  }
  const { source, volumeObject: object } = work;
  const formerPolicy = oldVolume && getFormerPolicy(oldVolume.definition);
  const swapped = { ...common, bind: 'swap-pv', claimUid: work.claimUid ?? undefined, newPvc: toNewPvc() } as const;
  if (source.kind === 'ebs-volume') {
    const { kind, volumeId } = source;
    return {
      ...swapped,
      source: { kind, volumeId },
      releasedPvs: work.releasedPvs,
      newPv: { definition: toPv({ object, lineage }, volumeId), formerPolicy },
    };
  }
  const volume = { ...source.volume, snapshotId: memory.fetchedId ?? source.volume.snapshotId };
  return { ...swapped, ...toNewVolume({ volume, object, lineage, formerPolicy }) };
}
