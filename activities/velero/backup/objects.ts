import { type Kind, kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { ofVelero } from '../api/objects.ts';

/** Velero's objects around backups, in the fields that are read here. */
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

/** The copy of one volume of one pod by the node agent. */
export interface PodVolumeBackupObject extends KubernetesObject {
  readonly spec?: {
    readonly pod?: { readonly namespace?: string };
    readonly backupStorageLocation?: string;
    /** `backup`: the name of the Backup; the label of that has it shortened beyond 63 characters. */
    readonly tags?: { readonly backup?: string };
  };
  readonly status?: {
    readonly phase?: string;
    readonly message?: string;
    readonly startTimestamp?: string;
    /** Of the snapshot in the repository of files. */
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

/** The kinds around backups beside those of `velero/kinds.ts`. */
export const backupKinds = {
  schedule: ofVelero('Schedule', 'schedules'),
  volumeLocation: ofVelero('VolumeSnapshotLocation', 'volumesnapshotlocations'),
  repository: ofVelero('BackupRepository', 'backuprepositories'),
  podVolumeBackup: ofVelero('PodVolumeBackup', 'podvolumebackups'),
  dataUpload: kind('velero.io/v2alpha1', 'DataUpload', 'datauploads'),
  dataDownload: kind('velero.io/v2alpha1', 'DataDownload', 'datadownloads'),
} as const satisfies Record<string, Kind>;
