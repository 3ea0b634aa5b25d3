/** What really exists and happened, as the simulation records it for the oracle. */
import type { Cloud, Place } from '../aws/cloud.ts';

export interface Pvc {
  readonly name: string;
  readonly pvName: string;
  readonly volumeId: string;
  /** Undefined on EFS. */
  readonly keyArn: string | undefined;
  readonly createdAt: number;
  /** Identifies its data. */
  readonly writer: string;
}

export interface Application {
  readonly name: string;
  /** Null if it is not critical. */
  readonly rpoHours: number | null;
  readonly createdAt: number;
  readonly pvcs: Pvc[];
}

export interface BackupAttempt {
  readonly name: string;
  readonly schedule: string;
  readonly applications: readonly Application[];
  readonly createdAt: number;
  readonly snapshotIds: string[];
  /** The PVs whose snapshot Velero has requested, even if that failed. */
  readonly requestedPvs: string[];
  readonly finishedAt?: number;
  readonly phase?: string;
}

/** Where a fault is. The oracle knows which layers conceal which. */
export type Layer =
  | 'rekindle'
  | 'access'
  | 'velero'
  | 'location'
  | 'schedule'
  | 'key'
  | 'pvc'
  | 'backup'
  | 'files'
  | 'copy';

export interface Fault {
  readonly description: string;
  readonly layer: Layer;
  /** Matches a notification that states this cause. */
  readonly cause: RegExp;
  /** Whether it can harm the application. */
  affects(application: Application): boolean;
  /** Whether Kubernetes or AWS shows by now that it harms the application. */
  isEvident(application: Application): boolean;
  /** Whether only a restore test can show it. */
  readonly needsTest?: boolean;
  /** Whether the worker cannot even list the namespaces. */
  readonly hidesCluster?: true;
  readonly startedAt: number;
  repairedAt?: number;
}

export interface ObservedCluster {
  readonly name: string;
  readonly place: Place;
  readonly cloud: Cloud;
  readonly applications: readonly Application[];
  readonly velero: { readonly bucketName: string; readonly attempts: readonly BackupAttempt[] };
  readonly profile: {
    readonly checkEveryHours: number;
    /** Those of the first day, by name. */
    readonly applications: object;
    /** Of the policy `default`. */
    readonly copy?: Place;
    readonly policies: Readonly<Record<string, { readonly namespaces?: readonly string[] }>>;
  };
}
