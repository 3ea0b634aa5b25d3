import { z } from 'zod';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import { ofCluster, recoveryId, store, workflowId } from '../../runtime/input-fields.ts';

/** One checkpoint is kept for each workflow id, in the artefact bucket of its cluster. */
export interface CheckpointPlace {
  readonly region: string;
  readonly bucket: string;
  readonly cluster: string;
  readonly workflowId: string;
}

/** `basis` and `position` are JSON that only the lifecycle reads (`workflows/engine/checkpoints/checkpoints.ts`). */
export interface SaveCheckpointInput extends CheckpointPlace, RecoveryIdentity {
  /** What stays the same throughout a run, and may be large: sent with its first checkpoint only. */
  readonly basis?: string;
  /** How far the run has come; null once there is nothing left to take over. */
  readonly position: string | null;
  /** The lost run whose checkpoint this one replaces. Should it come back, it is stopped at its next checkpoint. */
  readonly supersedes?: string;
  /** The id of an unreadable checkpoint that an operator has discarded. No other unreadable checkpoint is overwritten. */
  readonly discards?: string;
}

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
  /** Null when there is nothing to take over. Safe to retry: reads only. */
  findLostRun(place: CheckpointPlace): Promise<FoundCheckpoint | null>;
  /**
   * Writes nothing for a run that was superseded. Safe to retry: the same position goes to the same key.
   * @throws RekindleError `checkpoint-unusable`, `format-unsupported` when the stored checkpoint cannot be read
   */
  saveCheckpoint(input: SaveCheckpointInput): Promise<'saved' | 'superseded'>;
}

const place = { ...store, ...ofCluster, workflowId } as const;

export const checkpointInputs = inputsOf<CheckpointActivities>()({
  findLostRun: z.strictObject(place),
  saveCheckpoint: z.strictObject({
    ...place,
    recoveryId,
    basis: z.exactOptional(z.string()),
    position: z.string().nullable(),
    supersedes: z.exactOptional(recoveryId),
    discards: z.exactOptional(z.string().max(64)),
  }),
});
