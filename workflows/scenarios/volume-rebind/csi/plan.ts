import { gibibytes, quantityBytes } from '../../../../contracts/quantity.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import {
  getClaimLifecycle,
  listPlacementDoubts,
  preparePlan,
  warnOfDroppedOwners,
  warnOfKeptVolume,
} from '../claim-plan.ts';
import { computeRecoveryPoint, draftPlan, unreadWarnings } from '../draft.ts';
import type { CsiPlanData, PointOf, RebindFacts, RebindPlanData, RebindRequest } from '../model.ts';
import { claimTarget } from '../model.ts';
import { nameOverride } from '../options.ts';

/** Plans a restore from a VolumeSnapshot, for CSI drivers other than EBS. Pure. */
export function planCsi(
  request: RebindRequest,
  facts: RebindFacts,
  { snapshot, doubt = null, isNamed, isUndated, time }: PointOf<'csi-snapshot'>,
  now: number,
): Verdict<RebindPlanData> {
  const { input } = request;
  const { claim, volume, storageClass, csiDrivers } = facts.cluster;
  const { content, object } = snapshot;
  const { driver } = content;
  const restoreBytes = object?.restoreSizeBytes ?? content.restoreSizeBytes;
  const restoreGiB = restoreBytes === null ? null : gibibytes(restoreBytes);
  const found = preparePlan(request, facts, restoreGiB);
  if (found.kind === 'refuse') return found;
  // Provisioners reject a PVC that is even one byte smaller than its snapshot.
  const requestBytes = claim?.requestBytes ?? quantityBytes(found.definition.spec.resources?.requests?.storage) ?? 0;
  const grows = restoreBytes !== null && restoreBytes > requestBytes;
  const desired = claimToCreate(found.definition, {
    snapshotName: snapshotPlaceholder,
    ...(grows && { storage: `${restoreGiB}Gi` }),
  });
  const handle = content.snapshotHandle ?? '';
  const work: CsiPlanData = {
    ...found.work,
    claimUid: null,
    newClaim: { desired, replaceUid: claim?.uid ?? null },
    undoClaim:
      getClaimLifecycle(claim) === 'bound' && volume !== null
        ? claimToCreate(found.definition, { volumeName: volume.name })
        : null,
    volumeObject: null,
    source: {
      kind: 'csi-snapshot',
      snapshot: {
        driver,
        snapshotHandle: handle,
        sourceVolumeMode: content.sourceVolumeMode === 'Block' ? 'Block' : 'Filesystem',
        snapshotClass: object?.snapshotClass ?? content.snapshotClass,
      },
      boundBeforeStart: (storageClass?.bindingMode ?? 'Immediate') === 'Immediate',
    },
    dataFrom: isUndated ? 'unknown' : time,
  };
  const draft = draftPlan({
    ...found.draft,
    summary: `Restore ${claimTarget(work)} from snapshot ${handle} to a new ${driver} volume`,
    recoveryPoint: computeRecoveryPoint(handle, isUndated ? null : time, now),
    driver: { name: driver, installed: csiDrivers.includes(driver) },
    // The old PersistentVolume stays.
    deleted: { volume: null, claim },
    formerPolicy: null,
    // Naming the snapshot counts as confirming it.
    doubts: [...(doubt === null || isNamed ? [] : [doubt]), ...listPlacementDoubts(facts.cluster)],
    warnings: [
      ...unreadWarnings(facts),
      isNamed ? doubt : null,
      volume === null && !input.force
        ? `Rekindle cannot check whether the old volume of driver ${driver} still exists`
        : null,
      `the PVC is ${claim === null ? '' : 'deleted and '}recreated from ${found.basis}; its uid changes, because a PVC's data source is immutable`,
      warnOfDroppedOwners(found.definition),
      warnOfKeptVolume(facts.cluster),
      volume === null ? null : `${nameOverride(input)} is set, so the data on ${volume.name} is treated as lost`,
    ],
  });
  const why = snapshot.matches.join(', ');
  return { kind: 'proceed', reason: `snapshot ${handle} of driver ${driver} (${why})`, work, draft };
}

/** Replaced by the imported snapshot's name after the import. */
const snapshotPlaceholder = 'imported-by-the-recovery';
