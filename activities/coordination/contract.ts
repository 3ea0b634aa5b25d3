/**
 * Acquires and releases scopes in a cluster's lease workflow. The lease keeps two recoveries from changing the same
 * resources at once.
 */
import { z } from 'zod';
import type { AcquireAnswer } from '../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import { ofCluster, text, texts, workflowId } from '../runtime/input-fields.ts';

export interface CoordinationActivities {
  /**
   * Acquires the scopes (see `Scenario.scopes`), or returns the holder of an overlapping one. Safe to retry: the lease
   * is reentrant.
   */
  acquireScopes(request: Input<typeof coordinationInputs.acquireScopes>): Promise<AcquireAnswer>;
  /** Releases all scopes that the recovery holds in the cluster. Idempotent. */
  releaseScopes(request: Input<typeof coordinationInputs.releaseScopes>): Promise<void>;
  /** The holders that have ended and can have no effect still in flight. Read-only. */
  endedHolders(request: EndedHoldersRequest): Promise<RecoveryIdentity[]>;
}

/** `recoveryId` is any string: a holder read from a cluster may come from another Temporal. */
const holder = z.object({ workflowId, recoveryId: text });
const claimed = z.strictObject({ ...ofCluster, scopes: texts, holder });

export const coordinationInputs = {
  acquireScopes: claimed.extend({ within: z.array(workflowId).exactOptional() }),
  releaseScopes: claimed,
  endedHolders: z.strictObject({
    holders: z.array(holder),
    /** Whether a run unknown to this Temporal counts as ended. False for holders read from a cluster: another Temporal may run them. */
    unknownIsEnded: z.boolean(),
  }),
};

export type EndedHoldersRequest = Input<typeof coordinationInputs.endedHolders>;
