import { ApplicationFailure } from '@temporalio/workflow';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { VolumeExecutor } from '../../../shared/volumes/executor.ts';
import {
  recreateClaim,
  restoreClaim,
  restorePersistentVolume,
  swapPersistentVolume,
} from '../../../shared/volumes/proxies.ts';
import { recreateClaimInput, restoreClaimInput, restoreVolumeInput, swapInput } from '../effects.ts';
import type { DataSource, EbsPlanData, RebindStepState } from '../model.ts';
import { claimTarget } from '../model.ts';
import { withChosenSnapshot } from '../recycle-bin/snapshots.ts';

export function createVolume(
  work: EbsPlanData,
  memory: RebindStepState,
  context: ScenarioContext,
  { volume }: Extract<DataSource, { kind: 'ebs-snapshot' }>,
): Step {
  const executor = new VolumeExecutor(work, context);
  return {
    id: 'create-volume',
    direct: true,
    title: 'Create an EBS volume from the snapshot',
    target: `volume from ${volume.snapshotId} in ${volume.zone}`,
    effect: 'create',
    expectedSeconds: 30,
    skippable: false,
    undo: {
      kind: 'revert',
      title: 'Delete the new EBS volume',
      run: async () => {
        const { deleted, alreadyGone } = await executor.deleteVolumes([volume]);
        memory.volumeId = null;
        if (deleted.length > 0) return `deleted ${deleted.join(', ')}`;
        return alreadyGone.length > 0 ? `${alreadyGone.join(', ')} already deleted` : 'no volume was created';
      },
    },
    run: async () => {
      const { source, lineage } = withChosenSnapshot(work, memory);
      const chosen = source.kind === 'ebs-snapshot' ? source.volume : volume;
      const snapshotId = memory.fetchedId ?? chosen.snapshotId;
      const made = await executor.create({ volume: { ...chosen, snapshotId }, lineage }, [memory, 'attempt']);
      memory.volumeId = made.volumeId;
      return made.summary;
    },
  };
}

/** Only if the PVC was deleted. The new PVC names the PV, so no driver provisions another volume. */
export function claimSteps(work: EbsPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  const input = recreateClaimInput(work, context, null);
  if (input === null) return [];
  return [
    {
      id: 'recreate-claim',
      direct: true,
      title: input.replaceUid === null ? 'Recreate the PVC' : 'Finish deleting the terminating PVC, and recreate it',
      target: claimTarget(work),
      effect: 'create',
      expectedSeconds: 2,
      skippable: false,
      undo: {
        kind: 'revert',
        title: 'Delete the new PVC',
        run: () => restoreClaim(restoreClaimInput(work, context)),
      },
      run: async () => {
        const { uid, alreadyThere } = await recreateClaim(
          recreateClaimInput(withChosenSnapshot(work, memory), context, null) ?? input,
        );
        memory.claimUid = uid;
        return `created PVC with uid ${uid}${alreadyThere ? ' in an earlier attempt' : ''}`;
      },
    },
  ];
}

/** The new PV has the same name and the PVC's uid in its claimRef, so the PVC rebinds without being deleted. */
export function swapVolumeObject(work: EbsPlanData, memory: RebindStepState, context: ScenarioContext): Step {
  const { oldVolume, source } = work;
  const undo = restoreVolumeInput(work, context);
  return {
    id: 'swap-volume-object',
    direct: true,
    title:
      oldVolume === null
        ? 'Create the PV'
        : 'Delete the PV object and recreate it for the recovered volume (no EBS volume is deleted)',
    target: `PV ${undo.name}`,
    effect: oldVolume === null ? 'create' : 'delete',
    expectedSeconds: 3,
    skippable: false,
    undo: {
      kind: 'revert',
      title: oldVolume === null ? 'Delete the new PV' : 'Restore the old PV',
      run: () => restorePersistentVolume(undo),
    },
    run: async () => {
      const volumeId = source.kind === 'ebs-volume' ? source.volumeId : memory.volumeId;
      const claimUid = memory.claimUid;
      if (volumeId === null || claimUid === null) {
        throw ApplicationFailure.nonRetryable('an earlier step recorded no volume or no PVC', 'internal');
      }
      memory.volumeId = volumeId;
      const swapped = await swapPersistentVolume(
        swapInput(withChosenSnapshot(work, memory), context, { volumeId, claimUid }),
      );
      return `created PV ${swapped.name} for ${volumeId}${swapped.alreadyThere ? ' in an earlier attempt' : ''}`;
    },
  };
}
