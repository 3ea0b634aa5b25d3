/** A restore into another AWS account: the EBS snapshots of the backup are shared with it while the recovery runs. */

import type { SnapshotSearchResult } from '../../../activities/aws/ec2/contract.ts';
import type { SharingClusters, SharingPlan } from '../../../activities/aws/snapshot-sharing/contract.ts';
import type { SnapshotVolume } from '../../../activities/restore/core/contract.ts';
import type { StoredSurvey } from '../../../activities/restore/cross-cluster/contract.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import type { CrossPlanData } from './model.ts';
import { readSnapshotSharing, shareSnapshots, unshareSnapshots } from './proxies.ts';

/** Undefined if the restore needs no snapshot of another account. */
export async function assessSharing(clusters: SharingClusters, survey: StoredSurvey): Promise<SharingPlan | undefined> {
  const { neededSnapshots, movedVolumes, claimData } = survey;
  if (neededSnapshots === undefined) return undefined;
  const describe = [...movedVolumes, ...(claimData?.newVolumes ?? [])].map(({ snapshotId }) => snapshotId);
  return (await readSnapshotSharing({ ...clusters, ...neededSnapshots, describe })) ?? undefined;
}

/**
 * The target cannot see a snapshot until it is shared, so the plan uses the source's description. The source's KMS key
 * is dropped: EC2 then uses the target's default key, and the volume does not depend on the source account. Pure.
 */
export function includeShared(
  volumes: readonly SnapshotVolume[],
  results: readonly SnapshotSearchResult[],
  sharing: SharingPlan,
): readonly SnapshotSearchResult[] {
  return results.map((result, index) => {
    const shared = sharing.described.find(({ snapshotId }) => snapshotId === volumes[index]?.snapshotId);
    if (shared === undefined) return result;
    const origin = { region: result.vantage.region, clusters: [], veleroBackup: null, matches: ['named'] } as const;
    return { ...result, missing: [], candidates: [{ ...shared, ...origin, kmsKeyId: null }] };
  });
}

export function sharingSteps(
  work: CrossPlanData & { kind: 'restore' },
  { recoveryId }: ScenarioContext,
): readonly Step[] {
  if (work.sharing === undefined) return [];
  const { fromCluster, accountId, snapshotIds } = work.sharing;
  const { cluster } = work.restore;
  const named = formatList(snapshotIds, 3);
  return [
    {
      id: 'share-snapshots',
      title: `Share the EBS snapshots with account ${accountId} until the recovery ends`,
      target: `${named} in the account of ${fromCluster}`,
      effect: 'change',
      expectedSeconds: 2 + Math.ceil(snapshotIds.length / 5),
      skippable: false,
      undo: {
        kind: 'put-back',
        title: 'Stop sharing the EBS snapshots',
        run: () => releaseSnapshots(work, recoveryId),
      },
      run: async () => {
        const { alreadyShared } = await shareSnapshots({ cluster, fromCluster, recoveryId, snapshotIds });
        const kept = alreadyShared === 0 ? '' : `; ${alreadyShared} already shared and left unchanged`;
        return `${plural(snapshotIds.length - alreadyShared, 'snapshot')} shared${kept}`;
      },
    },
  ];
}

/** `recoveryId` may be that of an earlier run, which was terminated. */
export async function releaseSnapshots(work: CrossPlanData & { kind: 'restore' }, recoveryId: string): Promise<string> {
  if (work.sharing === undefined) return 'no snapshot was shared';
  const { fromCluster } = work.sharing;
  const { released } = await unshareSnapshots({ cluster: work.restore.cluster, fromCluster, recoveryId });
  return `${plural(released, 'snapshot')} no longer shared for this recovery`;
}
