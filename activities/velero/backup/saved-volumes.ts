import { newestOfEach } from '../../../lib/newest-of-each.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { getBackupMethod, parseVolumeRecords, type VolumeInfo } from '../api/volume-infos.ts';
import type { FileCopies, FileCopy, SavedVolume } from './contract.ts';
import type { PodVolumeBackupObject } from './objects.ts';

/**
 * How each PVC's volume was saved. Omits pod volumes that are not PVCs.
 * @throws RekindleError `velero-file-damaged`
 */
export function parseSavedVolumes(text: string, file: string): SavedVolume[] {
  return parseVolumeRecords(text, file)
    .filter(({ pvcName }) => pvcName)
    .map(savedVolume);
}

function savedVolume(info: VolumeInfo): SavedVolume {
  const method = getBackupMethod(info);
  const handle = handleOf(info);
  const succeeded = method !== 'none' && info.result === 'succeeded' && handle !== null;
  return {
    namespace: info.pvcNamespace ?? '',
    claim: info.pvcName ?? '',
    volume: info.pvName ?? '',
    method,
    ...(info.snapshotDataMoved === true && { moved: true }),
    handle,
    succeeded,
    reason: succeeded ? null : explainNotSaved(info),
  };
}

function handleOf({ snapshotDataMoved, snapshotDataMovementInfo, ...info }: VolumeInfo) {
  // Velero normally deletes a snapshot after moving its data.
  const kept = [info.nativeSnapshotInfo, info.csiSnapshotInfo, info.pvbInfo];
  const handles = (snapshotDataMoved === true ? [snapshotDataMovementInfo] : kept).map((one) => one?.snapshotHandle);
  return handles.find((handle) => handle !== undefined && handle !== '' && handle !== 'unknown') ?? null;
}

function explainNotSaved({ skipped, skippedReason, result }: VolumeInfo): string {
  if (skipped) return skippedReason || 'Velero skipped it without giving a reason';
  return result ? `Velero reports: ${result}` : 'Velero reports no result';
}

const maxPerClaim = 5;

/** Velero sets this only on backups of PVCs, not of other pod volumes. */
const claimAnnotation = 'velero.io/pvc-name';

/** The newest file-system backups of each PVC. */
export function fileCopies(objects: readonly PodVolumeBackupObject[], keep: number = maxPerClaim): FileCopies {
  const { kept, omitted } = newestOfEach(objects.flatMap(fileCopy), {
    groupOf: ({ namespace, claim }) => `${namespace}/${claim}`,
    takenAt: ({ startedAt }) => startedAt,
    isGood: ({ phase, handle }) => phase === 'Completed' && handle !== null,
    most: keep,
  });
  return { copies: kept, omitted };
}

function fileCopy({ metadata, spec, status = {} }: PodVolumeBackupObject): FileCopy[] {
  const claim = metadata.annotations?.[claimAnnotation];
  const namespace = spec?.pod?.namespace;
  if (claim === undefined || namespace === undefined) return [];
  return [
    {
      namespace,
      claim,
      claimUid: metadata.labels?.['velero.io/pvc-uid'],
      backup: spec?.tags?.backup ?? '',
      phase: status.phase ?? 'New',
      message: status.message === undefined ? null : vendorMessage(status.message, 200),
      storageLocation: spec?.backupStorageLocation ?? '',
      startedAt: status.startTimestamp ?? null,
      sizeBytes: status.progress?.totalBytes ?? null,
      handle: status.snapshotID || null,
    },
  ];
}
