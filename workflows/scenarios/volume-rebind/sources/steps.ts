/** Steps for sources other than an immediately usable snapshot. */

import { unarchivedDays } from '../../../../contracts/backup-tools.ts';
import type { ScenarioContext, Step, StepUndo } from '../../../engine/scenario.ts';
import {
  deleteSnapshotCopies,
  limits,
  startSnapshotFetch,
  waitSnapshotFetched,
} from '../../../shared/volumes/proxies.ts';
import { stageOrRefuse, stagingUndo } from '../../../shared/volumes/stage-copy.ts';
import type { CopyPlanData, EbsPlanData, RebindStepState } from '../model.ts';
import { identityOf } from '../model.ts';
import { fetchSeconds } from '../restore-points/ebs-snapshots.ts';

export function fetchSnapshot(
  { source, region }: EbsPlanData,
  memory: RebindStepState,
  { recoveryId, workflowId, settings }: ScenarioContext,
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
      expectedSeconds: fetchSeconds(fetch.kind, source.volume.sizeGiB, settings),
      ...(copies &&
        fetch.completionMinutes === undefined && { assumption: 'a copy speed that AWS does not guarantee' }),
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
