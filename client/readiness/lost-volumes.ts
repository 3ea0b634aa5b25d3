import type { Client } from '@temporalio/client';
import { type LostClaim, workflowId, workflowType } from '../../workflows/services/lost-volumes/contract.ts';
import { ReadOnlyWorkflowClient } from '../recoveries/read-only-workflow.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import type { TemporalTarget } from '../recoveries/translate.ts';

/** Lists the PVCs whose volume is gone, by cluster name. */
export class LostVolumesClient extends ReadOnlyWorkflowClient<string, readonly LostClaim[]> {
  constructor(client: Client, place: TemporalTarget, recoveries: Recoveries) {
    super(client, place, recoveries, {
      ...{ workflowType, workflowId },
      inputOf: async (cluster) => ({ cluster }),
      doing: (cluster) => `check the volumes of ${cluster}`,
      summary: (cluster) => `Find the lost volumes of ${cluster}`,
    });
  }
}
