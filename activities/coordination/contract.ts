/**
 * Acquires and releases scopes in a cluster's lease workflow. The lease keeps two recoveries from changing the same
 * resources at once.
 */
import { z } from 'zod';
import type { AcquireAnswer } from '../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import { ofCluster, text, texts, workflowId } from '../runtime/input-fields.ts';

/** A run that has a plan and has not ended. */
export interface OpenRun {
  readonly workflowId: string;
  readonly scopes: readonly string[];
  /** Of its plan. */
  readonly summary: string;
  readonly awaitsApproval: boolean;
}

export interface CoordinationActivities {
  /**
   * Acquires the scopes (see `Scenario.scopes`), or returns the holder of an overlapping one. A backup, check, drill or cleanup
   * gives way to a recovery. Safe to retry: the lease is reentrant.
   */
  acquireScopes(request: Input<typeof coordinationInputs.acquireScopes>): Promise<AcquireAnswer>;
  /** Releases all scopes that the recovery holds in the cluster. Plans that await approval for them are assessed again. Idempotent. */
  releaseScopes(request: Input<typeof coordinationInputs.releaseScopes>): Promise<void>;
  /** Without child recoveries. Read-only. */
  listOpenRuns(request: Input<typeof coordinationInputs.listOpenRuns>): Promise<readonly OpenRun[]>;
  /** Cancels a run that has changed nothing yet, and waits for its end. False if it has begun its steps. Safe to retry. */
  takeOverRun(request: Input<typeof coordinationInputs.takeOverRun>): Promise<boolean>;
  /** The holders that have ended and can have no effect still in flight. Read-only. */
  endedHolders(request: EndedHoldersRequest): Promise<RecoveryIdentity[]>;
}

/** `recoveryId` is any string: a holder read from a cluster may come from another Temporal. */
const holder = z.object({ workflowId, recoveryId: text });
const claimed = z.strictObject({ ...ofCluster, scopes: texts, holder });

export const coordinationInputs = {
  acquireScopes: claimed.extend({ within: z.array(workflowId).exactOptional() }),
  releaseScopes: claimed,
  listOpenRuns: z.strictObject(ofCluster),
  takeOverRun: z.strictObject({ workflowId, by: workflowId }),
  endedHolders: z.strictObject({
    holders: z.array(holder),
    /** Whether a run unknown to this Temporal counts as ended. False for holders read from a cluster: another Temporal may run them. */
    unknownIsEnded: z.boolean(),
  }),
};

export type EndedHoldersRequest = Input<typeof coordinationInputs.endedHolders>;
