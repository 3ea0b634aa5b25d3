import { ApplicationFailure } from '@temporalio/workflow';
import { setLimits } from '../../../../contracts/volume-sets.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import {
  importClusterSnapshot,
  limits,
  removeImportedSnapshot,
  waitClaimBound,
  waitClusterSnapshotReady,
} from '../../../shared/volumes/proxies.ts';
import type { CsiPlanData, RebindPlanData, RebindStepState } from '../model.ts';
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

/** With WaitForFirstConsumer, the driver provisions the volume only after the pod is created. */
export function listProvisioningSteps(work: RebindPlanData, memory: RebindStepState): Step[] {
  const { cluster, namespace, claim, source } = work;
  if (source.kind !== 'csi-snapshot' || source.boundBeforeStart) return [];
  const run = async (): Promise<string> => {
    const { handle, volumeName } = await waitClaimBound({
      cluster,
      namespace,
      claim,
      volumeName: null,
      limitSeconds: setLimits.bind,
    });
    memory.volumeId = handle ?? volumeName;
    return `Bound to ${volumeName}, volume ${handle ?? 'without a handle'}`;
  };
  return [
    {
      id: 'wait-bound',
      title: 'Wait until the PVC is Bound',
      target: claimTarget(work),
      effect: 'read',
      expectedSeconds: 3,
      skippable: false,
      undo: null,
      run,
    },
  ];
}

function snapshotNameOf({ snapshotName }: RebindStepState): string {
  if (snapshotName !== null) return snapshotName;
  throw ApplicationFailure.nonRetryable('an earlier step recorded no snapshot', 'internal');
}
