import { ApplicationFailure } from '@temporalio/workflow';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import {
  importClusterSnapshot,
  limits,
  recreateClaim,
  removeImportedSnapshot,
  restoreClaim,
  waitClusterSnapshotReady,
} from '../../../shared/volumes/proxies.ts';
import { recreateClaimInput, restoreClaimInput } from '../effects.ts';
import type { CsiPlanData, RebindStepState } from '../model.ts';
import { claimTarget, identityOf } from '../model.ts';

/**
 * Creates temporary snapshot objects in the PVC's namespace. Their deletion policy is `Retain`, so deleting them
 * cannot delete the snapshot. They are removed however the run ends.
 */
export function importSnapshot(work: CsiPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  const { cluster, namespace, claim } = work;
  const { snapshot } = work.source;
  const identity = identityOf(work, context);
  const target = `snapshot ${snapshot.snapshotHandle}`;
  return [
    {
      id: 'import-snapshot',
      direct: true,
      title: 'Create a temporary VolumeSnapshot in the namespace',
      target,
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: {
        kind: 'put-back',
        title: 'Delete the temporary VolumeSnapshot and its content object (the snapshot is kept)',
        run: async () => {
          const { removed } = await removeImportedSnapshot({ ...identity, namespace, claim });
          return removed.length > 0 ? `removed ${removed.join(', ')}` : 'already deleted';
        },
      },
      run: async () => {
        const imported = await importClusterSnapshot({ ...identity, namespace, claim, ...snapshot });
        memory.snapshotName = imported.snapshotName;
        return `VolumeSnapshot ${namespace}/${imported.snapshotName}`;
      },
    },
    {
      id: 'wait-snapshot',
      direct: true,
      title: 'Wait until the snapshot is ready to use',
      target,
      effect: 'read',
      expectedSeconds: 5,
      skippable: false,
      undo: null,
      run: async () => {
        const snapshotName = snapshotNameOf(memory);
        const settled = await waitClusterSnapshotReady({
          cluster,
          namespace,
          snapshotName,
          limitSeconds: limits.snapshot,
        });
        if (settled.outcome === 'ready') return `VolumeSnapshot ${namespace}/${snapshotName} is ready to use`;
        throw ApplicationFailure.nonRetryable(`${snapshotName}: ${settled.message}`, 'snapshot-import-failed');
      },
    },
  ];
}

/** A PVC's data source is immutable, so the PVC is deleted and recreated from the snapshot. */
export function replaceClaim(work: CsiPlanData, memory: RebindStepState, context: ScenarioContext): Step {
  const { undoClaim } = work;
  const { replaceUid } = work.newClaim;
  return {
    id: 'replace-claim',
    direct: true,
    title:
      replaceUid === null ? 'Create the PVC from the snapshot' : 'Delete the PVC and recreate it from the snapshot',
    target: claimTarget(work),
    effect: replaceUid === null ? 'create' : 'delete',
    expectedSeconds: 5,
    skippable: false,
    undo: {
      kind: 'revert',
      title: undoClaim === null ? 'Delete the new PVC' : 'Recreate the old PVC on its old PV',
      run: () => restoreClaim(restoreClaimInput(work, context)),
    },
    run: async () => {
      const input = recreateClaimInput(work, context, snapshotNameOf(memory));
      if (input === null) throw ApplicationFailure.nonRetryable('the plan has no PVC to create', 'internal');
      const { uid } = await recreateClaim(input);
      memory.claimUid = uid;
      return `created PVC with uid ${uid}`;
    },
  };
}

function snapshotNameOf({ snapshotName }: RebindStepState): string {
  if (snapshotName !== null) return snapshotName;
  throw ApplicationFailure.nonRetryable('an earlier step recorded no snapshot', 'internal');
}
