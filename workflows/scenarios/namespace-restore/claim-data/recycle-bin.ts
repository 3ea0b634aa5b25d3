/** Restores deleted volumes and snapshots from the EBS Recycle Bin. A rollback never deletes them again. */

import type { SnapshotSearchResult } from '../../../../activities/aws/ec2/contract.ts';
import type { RestoreSurvey, SnapshotVolume } from '../../../../activities/restore/core/contract.ts';
import { quantityBytes } from '../../../../contracts/quantity.ts';
import { getPvcKey, setLimits } from '../../../../contracts/volume-sets.ts';
import { plural } from '../../../../lib/text.ts';
import type { Step } from '../../../engine/scenario.ts';
import { readVolume, restoreBinnedSnapshot, restoreBinnedVolume } from '../../../shared/volumes/proxies.ts';
import type { RestorePlanData } from '../model.ts';
import { getClaimRef } from './sets.ts';

const limitSeconds = setLimits.create;

/**
 * Plans with a snapshot in the Recycle Bin as it will be after its restore. EC2 reports neither its size nor its key until
 * then, so the size is the saved PV's, and the volume inherits the encryption. Pure.
 */
export function includeBinned(
  volumes: readonly SnapshotVolume[],
  results: readonly SnapshotSearchResult[],
  survey: RestoreSurvey | null,
): readonly SnapshotSearchResult[] {
  return results.map((result, index) => {
    const wanted = volumes[index];
    if (wanted === undefined || !survey?.claimData?.binnedSnapshots?.includes(wanted.snapshotId)) return result;
    const { snapshotId, volume } = wanted;
    const { accountId: ownerAccountId, region } = result.vantage;
    const sizeGiB = Math.ceil((quantityBytes(volume.spec.capacity?.storage) ?? 0) / 2 ** 30);
    const candidate = {
      ...{ snapshotId, ownerAccountId, region, sizeGiB, encrypted: false, kmsKeyId: null },
      ...{ progressPercent: null, startedAt: null, completedAt: null, volumeId: null, description: '', tags: {} },
      ...({
        state: 'completed',
        storageTier: 'standard',
        clusters: [],
        veleroBackup: null,
        matches: ['named'],
      } as const),
    };
    return { ...result, candidates: [candidate], missing: [] };
  });
}

export function listSnapshotUndeleteSteps(work: RestorePlanData): Step[] {
  return work.binnedSnapshots === undefined ? [] : [undeleteSnapshotsStep(work, work.binnedSnapshots)];
}

function undeleteSnapshotsStep({ region }: RestorePlanData, snapshotIds: readonly string[]): Step {
  return {
    id: 'undelete-snapshots',
    title: 'Restore the deleted EBS snapshots from the Recycle Bin',
    target: snapshotIds.join(', '),
    effect: 'create',
    expectedSeconds: 2 * snapshotIds.length,
    skippable: false,
    undo: { kind: 'revert', title: 'Keep the snapshots', run: async () => 'restored snapshots are kept' },
    run: async () => {
      for (const snapshotId of snapshotIds) await restoreBinnedSnapshot({ region, snapshotId, limitSeconds });
      return `restored ${plural(snapshotIds.length, 'snapshot')}`;
    },
  };
}

/** The PVs come first: once a volume has left the bin, only its PV tells a later restore to use it. */
export function listVolumeUndeleteSteps({ region, claimData }: RestorePlanData): Step[] {
  return (claimData?.undeleted ?? []).map(({ volumeId, desired }, index) => ({
    id: `undelete-volume-${index + 1}`,
    title: 'Restore the deleted EBS volume from the Recycle Bin',
    target: `${volumeId} for PVC ${getPvcKey(getClaimRef(desired))}`,
    effect: 'create',
    expectedSeconds: 5,
    skippable: false,
    undo: {
      kind: 'revert',
      title: 'Keep the restored volume and its PV, because they hold the newest data',
      run: async () => {
        const { state } = await readVolume({ region, volumeId });
        return state === 'missing'
          ? 'the volume was not restored'
          : { left: `${volumeId} and its PV ${desired.metadata.name}; a new restore uses them` };
      },
    },
    run: async () => {
      await restoreBinnedVolume({ region, volumeId, limitSeconds });
      return `restored ${volumeId} as PV ${desired.metadata.name}`;
    },
  }));
}
