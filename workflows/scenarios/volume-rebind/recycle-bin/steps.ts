/** Steps that restore from the EBS Recycle Bin. They have no rollback, because it would delete the data again. */

import type { SnapshotFacts } from '../../../../activities/aws/ec2/contract.ts';
import { dataTime } from '../../../../contracts/backup-tools.ts';
import { refuseAsOf, selectAsOf } from '../../../../contracts/restore-points/as-of.ts';
import { epoch } from '../../../../contracts/restore-points/lineage.ts';
import { fromEbsSnapshot } from '../../../../contracts/restore-points/select.ts';
import { setLimits } from '../../../../contracts/volume-sets.ts';
import { formatTime, plural } from '../../../../lib/text.ts';
import { EndedByStep, failureFacts } from '../../../engine/failure.ts';
import type { Step } from '../../../engine/scenario.ts';
import { restoreBinnedSnapshot, restoreBinnedVolume } from '../../../shared/volumes/proxies.ts';
import { claimTarget, type EbsPlanData, type RebindStepState, type SnapshotUndelete } from '../model.ts';
import { chooseRestoredSnapshot } from './snapshots.ts';

export function undeleteVolume({ source, region }: EbsPlanData): readonly Step[] {
  if (source.kind !== 'ebs-volume' || source.undelete === undefined) return [];
  const { volumeId } = source;
  return [
    {
      id: 'undelete-volume',
      title: 'Restore the EBS volume from the Recycle Bin',
      target: `volume ${volumeId}`,
      effect: 'create',
      expectedSeconds: 5,
      skippable: false,
      undo: null,
      run: async () => {
        const { zone } = await restoreBinnedVolume({ region, volumeId, limitSeconds: setLimits.create });
        return `${volumeId} is restored in ${zone}`;
      },
    },
  ];
}

export function undeleteSnapshots(work: EbsPlanData, memory: RebindStepState): readonly Step[] {
  const { source, region } = work;
  if (source.kind !== 'ebs-snapshot' || source.undelete === undefined) return [];
  const { undelete, volume } = source;
  return [
    {
      id: 'undelete-snapshots',
      title: 'Restore deleted snapshots from the Recycle Bin, and choose the source',
      target: plural(undelete.snapshotIds.length, 'snapshot'),
      effect: 'create',
      expectedSeconds: 10,
      skippable: undelete.fallbackAt !== null,
      undo: null,
      run: async () => {
        const restored = await restoreAll(region, undelete.snapshotIds);
        const done = `restored ${restored.map(({ snapshotId }) => snapshotId).join(', ') || 'no snapshot'} from the Recycle Bin`;
        const chosen = chooseRestoredSnapshot(restored, undelete);
        if (chosen === null && undelete.fallbackAt === null) throw toRefusal(work, restored, undelete, done);
        if (chosen === null) return `${done}; ${volume.snapshotId} remains the source`;
        memory.undeleted = {
          point: { ...fromEbsSnapshot(chosen), time: dataTime(chosen) ?? epoch },
          sizeGiB: chosen.sizeGiB,
        };
        return `${done}; the source is ${chosen.snapshotId}, started at ${formatTime(chosen.startedAt ?? 'an unknown time')}`;
      },
    },
  ];
}

/** Stays well below EC2's request rate for changes. */
const batchSize = 10;

/** Omits snapshots whose retention period ended after planning. */
async function restoreAll(region: string, snapshotIds: readonly string[]): Promise<SnapshotFacts[]> {
  const restored: SnapshotFacts[] = [];
  for (let start = 0; start < snapshotIds.length; start += batchSize) {
    const results = await Promise.allSettled(
      snapshotIds
        .slice(start, start + batchSize)
        .map((snapshotId) => restoreBinnedSnapshot({ region, snapshotId, limitSeconds: setLimits.create })),
    );
    for (const result of results) {
      if (result.status === 'fulfilled') restored.push(result.value);
      else if (failureFacts(result.reason).code !== 'drifted') throw result.reason;
    }
  }
  return restored;
}

function toRefusal(
  work: EbsPlanData,
  restored: readonly SnapshotFacts[],
  { asOf }: SnapshotUndelete,
  done: string,
): EndedByStep {
  const target = claimTarget(work);
  const points = restored.map((one) => ({ label: one.snapshotId, dataAt: dataTime(one) }));
  const selection = asOf === null ? null : selectAsOf(points, asOf);
  if (asOf !== null && selection?.chosen === null) {
    const { code, message } = refuseAsOf(selection, asOf, `in the Recycle Bin, ${target}`);
    return new EndedByStep({ code, target, message: `${done}; ${message}` });
  }
  const message = `${target}: ${done}, but none is usable: each has expired, is archived or holds abandoned data`;
  return new EndedByStep({ code: 'no-snapshot', target, message, next: 'Re-run to plan with the restored snapshots.' });
}
