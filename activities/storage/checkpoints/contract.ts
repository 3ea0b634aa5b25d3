/**
 * Stores the progress of recoveries in S3, so that a new run can take over after Temporal is lost. Each workflow id
 * has one checkpoint, in its cluster's artefact bucket.
 */

import { z } from 'zod';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { maxSetsPerCall } from '../../../contracts/volume-sets.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import { ofCluster, recoveryId, store, workflowId } from '../../runtime/input-fields.ts';

/** A run that had not ended at its last checkpoint, and that this Temporal does not know. */
export interface LostRun extends RecoveryIdentity {
  readonly kind: 'lost';
  /** Changes with every write. */
  readonly checkpointId: string;
  /** ISO 8601. */
  readonly savedAt: string;
  readonly basis: string;
  readonly position: string;
}

export interface UnreadableCheckpoint {
  readonly kind: 'unreadable';
  readonly checkpointId: string;
  readonly reason: string;
  /** Set when a newer release wrote the checkpoint. It cannot be discarded. */
  readonly code?: 'format-unsupported';
}

export type FoundCheckpoint = LostRun | UnreadableCheckpoint;

export interface CheckpointActivities {
  /** Read-only. Null if there is nothing to take over. */
  findLostRun(place: CheckpointPlace): Promise<FoundCheckpoint | null>;
  /**
   * Writes no checkpoint for a run that was superseded. Safe to retry: the same position goes to the same key.
   * @throws RekindleError `checkpoint-unusable`, `format-unsupported` when the stored checkpoint cannot be read
   */
  saveCheckpoint(input: SaveCheckpointInput): Promise<'saved' | 'superseded'>;
  /** The same for each member of a batch; null where it has failed. */
  saveBatchCheckpoints(
    input: Input<typeof checkpointInputs.saveBatchCheckpoints>,
  ): Promise<readonly ('saved' | 'superseded' | null)[]>;
}

const place = { ...store, ...ofCluster, workflowId } as const;

const checkpoint = z.strictObject({
  ...place,
  recoveryId,
  /** JSON that is constant during a run and may be large. Sent with the first checkpoint only. */
  basis: z.exactOptional(z.string()),
  /** JSON with the progress of the run. Null when nothing is left to take over. */
  position: z.string().nullable(),
  /** The lost run that this run replaces. If that run returns, it stops at its next checkpoint. */
  supersedes: z.exactOptional(recoveryId),
  /** Id of an unreadable checkpoint that an operator discarded. No other unreadable checkpoint is overwritten. */
  discards: z.exactOptional(z.string().max(64)),
});

export const checkpointInputs = {
  findLostRun: z.strictObject(place),
  saveCheckpoint: checkpoint,
  saveBatchCheckpoints: z.strictObject({ checkpoints: z.array(checkpoint).max(maxSetsPerCall) }),
};

export type CheckpointPlace = Input<typeof checkpointInputs.findLostRun>;
export type SaveCheckpointInput = Input<typeof checkpointInputs.saveCheckpoint>;
