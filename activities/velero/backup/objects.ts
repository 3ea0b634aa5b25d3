import { type Kind, kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { veleroKind } from '../api/objects.ts';

/** The fields of Velero's backup-related objects that Rekindle reads. */
export interface ScheduleObject extends KubernetesObject {
  readonly spec: {
    readonly schedule: string;
    readonly paused?: boolean;
    readonly template?: Readonly<Record<string, unknown>>;
  };
  readonly status?: { readonly phase?: string };
}

export interface VolumeLocationObject extends KubernetesObject {
  readonly spec: { readonly provider: string };
}

export interface RepositoryObject extends KubernetesObject {
  readonly status?: { readonly phase?: string; readonly message?: string };
}

/** The node agent's backup of one pod volume. */
export interface PodVolumeBackupObject extends KubernetesObject {
  readonly spec?: {
    readonly pod?: { readonly namespace?: string };
    readonly backupStorageLocation?: string;
    /** `backup` is the Backup's full name. The label is truncated to 63 characters. */
    readonly tags?: { readonly backup?: string };
  };
  readonly status?: {
    readonly phase?: string;
    readonly message?: string;
    readonly startTimestamp?: string;
    /** The snapshot's id in the file repository. */
    readonly snapshotID?: string;
    readonly progress?: { readonly totalBytes?: number };
  };
}

export interface NodeAgentObject extends KubernetesObject {
  readonly status?: { readonly desiredNumberScheduled?: number; readonly numberReady?: number };
}

export interface ServerDeployment extends KubernetesObject {
  readonly spec: {
    readonly template?: {
      readonly spec?: {
        readonly containers?: readonly {
          readonly name?: string;
          readonly image?: string;
          readonly args?: readonly string[];
          readonly command?: readonly string[];
        }[];
      };
    };
  };
}

export interface SnapshotClassObject extends KubernetesObject {
  readonly driver: string;
}

export const backupKinds = {
  schedule: veleroKind('Schedule', 'schedules'),
  volumeLocation: veleroKind('VolumeSnapshotLocation', 'volumesnapshotlocations'),
  repository: veleroKind('BackupRepository', 'backuprepositories'),
  podVolumeBackup: veleroKind('PodVolumeBackup', 'podvolumebackups'),
  dataUpload: kind('velero.io/v2alpha1', 'DataUpload', 'datauploads'),
  dataDownload: kind('velero.io/v2alpha1', 'DataDownload', 'datadownloads'),
} as const satisfies Record<string, Kind>;
