/**
 * Detects backup tools other than Velero: CSI snapshots, snapscheduler, Rook Ceph and Kasten K10. Its activities only
 * read.
 */

import { z } from 'zod';
import type { BackupTool } from '../../contracts/backup-tools.ts';
import type { WalArchive } from '../../contracts/operators/wal-archive.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import { ofCluster } from '../runtime/input-fields.ts';

export interface InstalledTool {
  readonly tool: BackupTool;
  readonly version: string | null;
  /** Null if the tool does not report its health. */
  readonly healthy: boolean | null;
  /** One line that describes its configuration or its problem. */
  readonly detail: string;
}

export interface FoundTools {
  readonly tools: readonly InstalledTool[];
  /** Those of CloudNativePG; absent if there are none. */
  readonly archives?: readonly WalArchive[];
  /** Tools that could not be checked, each with the reason. They may be installed. */
  readonly unread: readonly string[];
}

/** A Rook block pool whose images are mirrored to another Ceph cluster. */
export interface MirroredPool {
  /** `rook-ceph/replicapool`: `clusterID` and `pool`, as storage classes name it. */
  readonly pool: string;
  readonly healthy: boolean;
  readonly detail: string;
}

export interface BackupToolActivities {
  findMirroredPools(input: Input<typeof backupToolInputs.findMirroredPools>): Promise<readonly MirroredPool[]>;
  findBackupTools(input: Input<typeof backupToolInputs.findBackupTools>): Promise<FoundTools>;
}

export const backupToolInputs = {
  findMirroredPools: z.strictObject(ofCluster),
  findBackupTools: z.strictObject(ofCluster),
};
