import { z } from 'zod';
import type { AcquireAnswer, AcquireRequest } from '../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
import { ofCluster, text, texts, workflowId } from '../runtime/input-fields.ts';

export interface CoordinationActivities {
  /**
   * Claims parts of a cluster for a recovery, or says who has an overlapping one. Paths are as in `Scenario.scopes`.
   *
   * Safe to retry: the lease grants the same holder again what it holds already.
   */
  acquireScopes(request: { cluster: string } & AcquireRequest): Promise<AcquireAnswer>;
  /**
   * Gives back everything that the recovery holds in the cluster.
   *
   * Safe to retry: giving back what is not held changes nothing.
   */
  releaseScopes(request: { cluster: string; scopes: readonly string[]; holder: RecoveryIdentity }): Promise<void>;
  /**
   * Which of the holders have ended, so that none of their effects can still be under way.
   *
   * Safe to retry: only reads.
   */
  endedHolders(request: EndedHoldersRequest): Promise<RecoveryIdentity[]>;
}

export interface EndedHoldersRequest {
  readonly holders: readonly RecoveryIdentity[];
  /**
   * Whether a run that this Temporal does not know counts as ended: yes for holders that only its own runs can be, no for those
   * that were read in a cluster, where another Temporal may have written them.
   */
  readonly unknownIsEnded: boolean;
}

/** Also one that was read in a cluster, where another Temporal may have written it. */
const holder = z.object({ workflowId, recoveryId: text });
const claimed = z.strictObject({ ...ofCluster, scopes: texts, holder });

export const coordinationInputs = inputsOf<CoordinationActivities>()({
  acquireScopes: claimed.extend({ within: z.array(workflowId).exactOptional() }),
  releaseScopes: claimed,
  endedHolders: z.strictObject({ holders: z.array(holder), unknownIsEnded: z.boolean() }),
});
