import { z } from 'zod';
import type { BackupTool } from '../../contracts/backup-tools.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
import { ofCluster } from '../runtime/input-fields.ts';

export interface InstalledTool {
  readonly tool: BackupTool;
  readonly version: string | null;
  /** Null: it gives no account of itself. */
  readonly healthy: boolean | null;
  /** One line for people: how it is set up, or what is wrong with it. */
  readonly detail: string;
}

export interface FoundTools {
  readonly tools: readonly InstalledTool[];
  /** What could not be asked, each with the reason: it may be installed. */
  readonly unread: readonly string[];
}

/** A block pool of Rook whose images can be mirrored to another Ceph. */
export interface MirroredPool {
  /** `rook-ceph/replicapool`: `clusterID` and `pool`, as storage classes name it. */
  readonly pool: string;
  readonly healthy: boolean;
  readonly detail: string;
}

export interface BackupToolActivities {
  findMirroredPools(input: { readonly cluster: string }): Promise<readonly MirroredPool[]>;
  findBackupTools(input: { readonly cluster: string }): Promise<FoundTools>;
}

export const backupToolInputs = inputsOf<BackupToolActivities>()({
  findMirroredPools: z.strictObject(ofCluster),
  findBackupTools: z.strictObject(ofCluster),
});
