/** Steps for sources other than an immediately usable snapshot. */

import { ApplicationFailure } from '@temporalio/workflow';
import { unarchivedDays } from '../../../../contracts/backup-tools.ts';
import { withLineage } from '../../../../contracts/restore-points/lineage-record.ts';
import type { ScenarioContext, Step, StepUndo } from '../../../engine/scenario.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import {
  deleteSnapshotCopies,
  limits,
  moveStagedVolume,
  recreateClaim,
  restoreClaim,
  startSnapshotFetch,
  waitSnapshotFetched,
} from '../../../shared/volumes/proxies.ts';
import { stageOrRefuse, stagingUndo } from '../../../shared/volumes/stage-copy.ts';
import { findHeldPod, restoreClaimInput } from '../effects.ts';
import type { CopyPlanData, EbsPlanData, RebindStepState } from '../model.ts';
import { claimTarget, identityOf } from '../model.ts';
import { fetchSeconds } from '../restore-points/ebs-snapshots.ts';

export function fetchSnapshot(
  { source, region }: EbsPlanData,
  memory: RebindStepState,
  { recoveryId, workflowId }: ScenarioContext,
): readonly Step[] {
  if (source.kind !== 'ebs-snapshot' || source.fetch === undefined) return [];
  const { fetch, volume } = source;
  const ours = { region, recoveryId, workflowId, pvName: volume.pvName };
  const deleteCopy: StepUndo = {
    kind: 'revert',
    title: 'Delete the copy of the snapshot',
    run: async () => `deleted: ${(await deleteSnapshotCopies(ours)).join(', ') || 'no copy found'}`,
  };
  const copies = fetch.kind === 'copy';
  return [
    {
      id: 'fetch-snapshot',
      title: copies
        ? 'Copy the snapshot to the account and region of the cluster'
        : `Restore the snapshot from the archive tier for ${unarchivedDays} days`,
      target: `snapshot ${fetch.snapshotId}`,
      effect: copies ? 'create' : 'change',
      expectedSeconds: fetchSeconds(fetch.kind, source.volume.sizeGiB),
      skippable: false,
      undo: copies ? deleteCopy : null,
      run: async () => {
        const snapshotId = await startSnapshotFetch({ ...ours, fetch });
        await waitSnapshotFetched({ region, snapshotId, limitSeconds: limits.fetch });
        memory.fetchedId = snapshotId;
        return `${snapshotId} is ready to use`;
      },
    },
  ];
}

export function stageStep(work: CopyPlanData, memory: RebindStepState, context: ScenarioContext): Step {
  const { label, staging, seconds } = work.source;
  const place = identityOf(work, context);
  return {
    id: 'stage-copy',
    title: 'Restore the backup into a scratch namespace',
    target: label,
    effect: 'create',
    expectedSeconds: seconds,
    skippable: false,
    undo: stagingUndo(place),
    run: async () => {
      memory.staged = await stageOrRefuse({ ...place, ...staging }, label, context);
      return `${memory.staged.volumeName}: ${memory.staged.detail}`;
    },
  };
}

/** The new PVC is created first and names the PV, so no other PVC can bind it in between. */
export function takeOverVolume(work: CopyPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  const { namespace, claim, newClaim, undoClaim, lostVolume } = work;
  const place = identityOf(work, context);
  const move = (to: 'claim' | 'staging') =>
    moveStagedVolume({ ...place, namespace, claim, volumeName: stagedVolume(memory), to, lostVolume });
  const common = { target: claimTarget(work), expectedSeconds: 5, skippable: false };
  return [
    {
      ...common,
      id: 'replace-claim',
      title:
        newClaim.replaceUid === null
          ? 'Create the PVC for the restored volume'
          : 'Delete the PVC and recreate it for the restored volume',
      effect: newClaim.replaceUid === null ? 'create' : 'delete',
      undo: {
        kind: 'revert',
        title: undoClaim === null ? 'Delete the new PVC' : 'Recreate the old PVC',
        run: () => restoreClaim(restoreClaimInput(work, context)),
      },
      run: async () => {
        const desired = claimToCreate(withLineage(newClaim.desired, work.lineage), {
          volumeName: stagedVolume(memory),
        });
        return `created PVC with uid ${(await recreateClaim({ ...place, ...findHeldPod(work), ...newClaim, desired })).uid}`;
      },
    },
    {
      ...common,
      id: 'move-volume',
      title: 'Bind the restored PV to the PVC',
      effect: 'change',
      undo: { kind: 'revert', title: 'Return the volume to the scratch namespace', run: () => move('staging') },
      run: () => move('claim'),
    },
  ];
}

function stagedVolume({ staged }: RebindStepState): string {
  if (staged?.volumeName) return staged.volumeName;
  throw ApplicationFailure.nonRetryable('an earlier step recorded no volume', 'internal');
}
