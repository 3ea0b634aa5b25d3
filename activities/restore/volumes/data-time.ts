import { getHandle } from '../../kubernetes/volumes/volume-state.ts';
import type { BackupSummary } from '../../velero/api/contract.ts';
import { getBackupMethod, type VolumeInfo } from '../../velero/api/volume-infos.ts';
import type { EbsVolumes, SavedClaim } from './lineage.ts';

/** The EBS snapshot behind a native or CSI snapshot. One whose data was moved to the bucket has been deleted. */
export function findEbsSnapshotId(info: VolumeInfo | undefined): string | undefined {
  if (info === undefined || info.snapshotDataMoved === true || info.result === 'failed') return undefined;
  const { snapshotHandle } =
    (getBackupMethod(info) === 'csi-snapshot' ? info.csiSnapshotInfo : info.nativeSnapshotInfo) ?? {};
  return typeof snapshotHandle === 'string' && snapshotHandle.startsWith('snap-') ? snapshotHandle : undefined;
}

/**
 * The latest moment whose writes the saved data of these PVCs can contain. Velero records when a backup started, which
 * may be long before it reached a volume. EC2 knows the time of a snapshot, unless that is a copy. Everything else counts
 * as of the end of the backup. Null if that is unknown.
 */
export async function findDataTime(
  claims: readonly SavedClaim[],
  infos: ReadonlyMap<string, VolumeInfo>,
  { completedAt }: Pick<BackupSummary, 'completedAt'>,
  ebs: EbsVolumes,
): Promise<string | null> {
  const saved = claims
    .filter(({ method }) => method !== 'none')
    .map(({ claim, volume }) => ({ volume, snapshotId: findEbsSnapshotId(infos.get(claim.spec.volumeName ?? '')) }));
  if (saved.length === 0) return completedAt;
  const snapshots = await ebs.listSnapshots(saved.flatMap(({ snapshotId }) => snapshotId ?? []));
  const newest = saved.reduce((time, { volume, snapshotId = '' }) => {
    const snapshot = snapshots.get(snapshotId);
    const isOriginal = volume !== undefined && snapshot?.volumeId === getHandle(volume);
    return Math.max(time, Date.parse((isOriginal ? snapshot.startedAt : null) ?? completedAt ?? ''));
  }, 0);
  return Number.isNaN(newest) ? null : new Date(newest).toISOString();
}
