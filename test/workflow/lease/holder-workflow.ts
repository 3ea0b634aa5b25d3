/** A recovery that does nothing but hold scopes until it is told to end. */
import { condition, defineSignal, defineUpdate, proxyActivities, setHandler, workflowInfo } from '@temporalio/workflow';
import type { CoordinationActivities } from '../../../activities/coordination/contract.ts';
import type { AcquireAnswer } from '../../../contracts/lease/contract.ts';
import { cancelUpdate } from '../../../contracts/recovery/messages.ts';
import { changing } from '../../../workflows/engine/retries.ts';

export { clusterLease } from '../../../workflows/services/lease/workflow.ts';

const { acquireScopes, releaseScopes } = proxyActivities<CoordinationActivities>(changing);

export interface Asked {
  readonly cluster: string;
  readonly scopes: readonly string[];
}

export const acquireFor = defineUpdate<AcquireAnswer, [Asked]>('acquire-for');
export const releaseFor = defineUpdate<void, [string]>('release-for');
export const endHolder = defineSignal('end');

export async function holdScopes(): Promise<void> {
  const { workflowId, firstExecutionRunId: recoveryId } = workflowInfo();
  const holder = { workflowId, recoveryId };
  let ended = false;
  setHandler(acquireFor, (asked) => acquireScopes({ ...asked, holder }));
  setHandler(releaseFor, (cluster) => releaseScopes({ cluster, scopes: [], holder }));
  setHandler(endHolder, () => {
    ended = true;
  });
  setHandler(cancelUpdate, () => {
    ended = true;
    return 'cancelling';
  });
  await condition(() => ended);
}
