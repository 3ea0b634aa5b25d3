import { type Kind, kind } from '../kubernetes/kinds.ts';
import { ofVelero } from '../velero/kinds.ts';

/** The kinds around backups beside those of `velero/kinds.ts`. */
export const backupKinds = {
  schedule: ofVelero('Schedule', 'schedules'),
  volumeLocation: ofVelero('VolumeSnapshotLocation', 'volumesnapshotlocations'),
  repository: ofVelero('BackupRepository', 'backuprepositories'),
  podVolumeBackup: ofVelero('PodVolumeBackup', 'podvolumebackups'),
  dataUpload: kind('velero.io/v2alpha1', 'DataUpload', 'datauploads'),
  dataDownload: kind('velero.io/v2alpha1', 'DataDownload', 'datadownloads'),
} as const satisfies Record<string, Kind>;
