/** What the result and the report of a rebind say about its data. Pure. */

import { kastenKey, snapshotKey } from '../../../contracts/restore-point-key.ts';
import type { ReportAddition } from '../../engine/scenario.ts';
import { reportReplacements } from '../../shared/volumes/replaced.ts';
import { computeRecoveryPoint } from './draft.ts';
import type { RebindPlanData, RebindStepState } from './model.ts';
import { listParts } from './pod-batch.ts';
import { withChosenSnapshot } from './recycle-bin/snapshots.ts';

export function listRestorePoints(plan: RebindPlanData, state: RebindStepState): readonly string[] {
  return listParts(plan, state).flatMap((one) => listSourceKeys(withChosenSnapshot(one.work, one.memory)));
}

function listSourceKeys({ source, namespace, claim }: RebindPlanData): readonly string[] {
  switch (source.kind) {
    case 'ebs-volume':
      return [];
    case 'ebs-snapshot':
      return [snapshotKey(source.volume.snapshotId)];
    case 'csi-snapshot':
      return [snapshotKey(source.snapshot.snapshotHandle)];
    case 'tool-copy': {
      const { from } = source.staging;
      if (from.kind === 'kasten') return [kastenKey(from.content, `${namespace}/${claim}`)];
      return [snapshotKey(from.kind === 'snapshot' ? from.snapshotHandle : from.snapshotId)];
    }
  }
}

/** The time of a snapshot in the Recycle Bin is known only after a step has restored it. */
export function reportDataLoss(plan: RebindPlanData, state: RebindStepState, startedAt: number): ReportAddition {
  if (state.undeleted === undefined || plan.dataFrom === 'now') return reportReplacements(state);
  const { dataFrom } = withChosenSnapshot(plan, state);
  const takenAt = dataFrom === 'unknown' ? null : dataFrom;
  return {
    ...reportReplacements(state),
    recoveryPoint: computeRecoveryPoint(state.undeleted.point.id, takenAt, startedAt),
  };
}
