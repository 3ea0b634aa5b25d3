/**
 * Talks to Velero: creates Backups and Restores, and checks the server's health. It also reads and parses a backup's
 * files, from the bucket or through signed URLs.
 */
import { z } from 'zod';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import { identity, labels, objectName, seconds, sha256, veleroPlace } from '../../runtime/input-fields.ts';

/** A Velero installation: its inventory cluster and its namespace. */
export interface VeleroTarget {
  readonly cluster: string;
  readonly veleroNamespace: string;
}

/** Where a cluster's Velero keeps its backups. */
export interface BackupStore {
  readonly region: string;
  readonly bucket: string;
  /** The storage location's prefix, if any. */
  readonly prefix?: string;
}

/**
 * Data in a Velero kopia repository: `files` from a file-system backup, `moved` from a CSI snapshot through the data
 * mover.
 */
export interface KopiaCopy {
  readonly kind: 'files' | 'moved';
  /** Each namespace has its own repository. */
  readonly namespace: string;
  readonly location: string;
  /** kopia's id, which pins the content. */
  readonly snapshotId: string;
  readonly sizeBytes: number;
}

/** Only `ended` is terminal. An `unknown` phase is treated as `running`. */
export type VeleroRunState = 'running' | 'ended' | 'unknown';

export interface BackupSummary {
  readonly name: string;
  readonly uid: string;
  readonly phase: string;
  readonly standing: VeleroRunState;
  readonly storageLocation: string;
  readonly startedAt: string | null;
  readonly completedAt: string | null;
  readonly expiresAt: string | null;
  /** Velero's own count of errors and warnings. */
  readonly errors: number;
  readonly warnings: number;
  readonly hooksFailed: number;
  readonly failureReason: string | null;
  /** A Velero restart interrupted it. The same request may succeed under another name. */
  readonly abandoned: boolean;
  readonly volumeSnapshots: { readonly attempted: number; readonly completed: number };
}

export interface RestoreSummary {
  readonly name: string;
  readonly uid: string;
  readonly backup: string;
  readonly phase: string;
  readonly standing: VeleroRunState;
  readonly errors: number;
  readonly warnings: number;
  readonly hooksFailed: number;
  readonly failureReason: string | null;
  /** A Velero restart interrupted it. The same request may succeed under another name. */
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
  /** The bucket's AWS region, if the location names one. */
  readonly region?: string;
  /** Null if Velero has never validated the location. */
  readonly validatedSecondsAgo: number | null;
  /** Available and recently validated. The phase stays `Available` after the server dies. */
  readonly usable: boolean;
  readonly message: string | null;
}

export interface VeleroHealth {
  /** Which part of the installation is missing, if any. */
  readonly absent?: string | null;
  /** Null if the server did not respond in time. */
  readonly server: { readonly version: string; readonly plugins: readonly string[] } | null;
  readonly locations: readonly StorageLocationSummary[];
}

/** `type` is, for example, `apps/v1/Deployment`. */
export interface BackedUpItem {
  readonly type: string;
  readonly namespace: string | null;
  readonly name: string;
}

export interface ReadFilesInput extends VeleroTarget, RecoveryIdentity {
  readonly name: string;
}

export interface VeleroActivities {
  readVeleroHealth(input: Input<typeof veleroInputs.readVeleroHealth>): Promise<VeleroHealth>;
  createBackup(input: CreateRunInput): Promise<{ readonly uid: string; readonly alreadyThere: boolean }>;
  waitBackup(input: WaitRunInput): Promise<BackupSummary>;
  createRestore(input: CreateRestoreInput): Promise<{ readonly uid: string; readonly alreadyThere: boolean }>;
}

const run = z.strictObject({
  ...veleroPlace,
  ...identity,
  /** Derived from the recovery id and the attempt, so that a retry finds its own object. */
  name: objectName,
  spec: z.record(z.string(), z.unknown()),
  labels: z.exactOptional(labels),
});

export const veleroInputs = {
  readVeleroHealth: z.strictObject({ ...veleroPlace, ...identity, limitSeconds: seconds }),
  createBackup: run,
  waitBackup: z.strictObject({ ...veleroPlace, name: objectName, limitSeconds: seconds }),
  createRestore: run.extend({
    /** The planned tarball digest and rules, checked before the Restore is created. Absent in plans of earlier releases. */
    approved: z.exactOptional(
      z.object({ backup: objectName, content: sha256, modifiers: z.array(z.record(z.string(), z.unknown())) }),
    ),
  }),
};

export type CreateRunInput = Input<typeof veleroInputs.createBackup>;
export type CreateRestoreInput = Input<typeof veleroInputs.createRestore>;
export type WaitRunInput = Input<typeof veleroInputs.waitBackup>;
