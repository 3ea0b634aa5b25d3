import { z } from 'zod';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import { identity, labels, objectName, seconds, sha256, veleroPlace } from '../../runtime/input-fields.ts';

/** Where a Velero is: the cluster of the inventory, and the namespace that it is installed in. */
export interface VeleroPlace {
  readonly cluster: string;
  readonly veleroNamespace: string;
}

/** Where a cluster's Velero keeps its backups. */
export interface BackupStore {
  readonly region: string;
  readonly bucket: string;
  /** Folder of the bucket that the storage location names; absent: none. */
  readonly prefix?: string;
}

/** In a kopia repository of Velero: `files` by a file-system backup, `moved` by the data mover from a CSI snapshot. */
export interface KopiaCopy {
  readonly kind: 'files' | 'moved';
  /** Each namespace has its own repository. */
  readonly namespace: string;
  readonly location: string;
  /** kopia's id, which pins the content. */
  readonly snapshotId: string;
  readonly sizeBytes: number;
}

/** `ended` alone is terminal; `unknown` is a phase that this version does not know, and is waited out like `running`. */
export type RunStanding = 'running' | 'ended' | 'unknown';

export interface BackupSummary {
  readonly name: string;
  readonly uid: string;
  readonly phase: string;
  readonly standing: RunStanding;
  readonly storageLocation: string;
  readonly startedAt: string | null;
  readonly completedAt: string | null;
  readonly expiresAt: string | null;
  /** Velero's own count of errors and warnings. */
  readonly errors: number;
  readonly warnings: number;
  readonly hooksFailed: number;
  readonly failureReason: string | null;
  /** A server that restarted gave it up: the same request may succeed under another name. */
  readonly abandoned: boolean;
  readonly volumeSnapshots: { readonly attempted: number; readonly completed: number };
}

export interface RestoreSummary {
  readonly name: string;
  readonly uid: string;
  readonly backup: string;
  readonly phase: string;
  readonly standing: RunStanding;
  readonly errors: number;
  readonly warnings: number;
  readonly hooksFailed: number;
  readonly failureReason: string | null;
  /** A server that restarted gave it up: the same request may succeed under another name. */
  readonly abandoned: boolean;
}

export interface StorageLocationSummary {
  readonly name: string;
  /** Name of the plugin, such as `aws`. */
  readonly provider: string;
  readonly isDefault: boolean;
  readonly phase: string;
  readonly accessMode: string;
  readonly bucket: string;
  readonly prefix: string;
  /** AWS region of the bucket; absent where the location names none. */
  readonly region?: string;
  /** Seconds since Velero looked last; null when it never did. */
  readonly validatedSecondsAgo: number | null;
  /** Available, and looked at lately: `Available` alone stays when the server has died. */
  readonly usable: boolean;
  readonly message: string | null;
}

export interface VeleroHealth {
  /** What of an installation is not there at all: `it serves no ServerStatusRequest of velero.io/v1`; absent or null for nothing. */
  readonly absent?: string | null;
  /** Null when no server answered within the limit. */
  readonly server: { readonly version: string; readonly plugins: readonly string[] } | null;
  readonly locations: readonly StorageLocationSummary[];
}

/** `apps/v1/Deployment` and the object's name, with its namespace where it has one. */
export interface BackedUpItem {
  readonly type: string;
  readonly namespace: string | null;
  readonly name: string;
}

export interface CreateRunInput extends VeleroPlace, RecoveryIdentity {
  /** Made from the recovery's id and the attempt, so that a repeat finds its own object. */
  readonly name: string;
  readonly spec: Readonly<Record<string, unknown>>;
  readonly labels?: Readonly<Record<string, string>>;
}

export interface CreateRestoreInput extends CreateRunInput {
  /** What the plan was made from; compared before Velero is asked to restore. Absent in plans of earlier versions. */
  readonly approved?: {
    readonly backup: string;
    /** SHA-256 of the backup's tarball. */
    readonly content: string;
    readonly modifiers: readonly object[];
  };
}

export interface WaitRunInput extends VeleroPlace {
  readonly name: string;
  readonly limitSeconds: number;
}

export interface ReadFilesInput extends VeleroPlace, RecoveryIdentity {
  readonly name: string;
}

export interface VeleroActivities {
  readVeleroHealth(input: VeleroPlace & RecoveryIdentity & { readonly limitSeconds: number }): Promise<VeleroHealth>;
  createBackup(input: CreateRunInput): Promise<{ readonly uid: string; readonly alreadyThere: boolean }>;
  waitBackup(input: WaitRunInput): Promise<BackupSummary>;
  createRestore(input: CreateRestoreInput): Promise<{ readonly uid: string; readonly alreadyThere: boolean }>;
}

const run = z.strictObject({
  ...veleroPlace,
  ...identity,
  name: objectName,
  spec: z.record(z.string(), z.unknown()),
  labels: z.exactOptional(labels),
});

export const veleroInputs = inputsOf<VeleroActivities>()({
  readVeleroHealth: z.strictObject({ ...veleroPlace, ...identity, limitSeconds: seconds }),
  createBackup: run,
  waitBackup: z.strictObject({ ...veleroPlace, name: objectName, limitSeconds: seconds }),
  createRestore: run.extend({
    approved: z.exactOptional(
      z.object({ backup: objectName, content: sha256, modifiers: z.array(z.record(z.string(), z.unknown())) }),
    ),
  }),
});
