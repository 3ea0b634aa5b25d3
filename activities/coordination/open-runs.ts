/** The other open runs of a cluster, through Temporal's visibility store. */

import { type Client, WorkflowNotFoundError, WorkflowUpdateFailedError } from '@temporalio/client';
import { z } from 'zod';
import { cancelUpdate, reassessSignal } from '../../contracts/recovery/messages.ts';
import { recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import { confirmAttempt } from '../runtime/attempt-fence.ts';
import { translateTemporalError } from './client.ts';
import type { OpenRun } from './contract.ts';
import type { OpenRuns } from './port.ts';

/** One page. A plan names only a few. */
const maxRuns = 100;

const memoSchema = z.object({ planned: z.object({ scopes: z.array(z.string()), summary: z.string() }) });

/** `tolerantClient` reads runs whose memo it cannot decrypt, and cannot write. */
export function createOpenRuns(client: Client, tolerantClient: Client, signal: () => AbortSignal): OpenRuns {
  const call = async <T>(request: () => Promise<T>): Promise<T> => {
    try {
      return await client.withAbortSignal(signal(), request);
    } catch (error) {
      throw translateTemporalError(error, signal().aborted, 'the request for other runs');
    }
  };
  const ignoreEnded = (error: unknown): void => {
    if (!(error instanceof WorkflowNotFoundError || error instanceof WorkflowUpdateFailedError)) throw error;
  };
  return {
    list: (cluster, only) =>
      call(async () => {
        const conditions = [
          'ExecutionStatus = "Running"',
          `${recoveryAttributes.cluster.name} = ${JSON.stringify(cluster)}`,
          ...(only === undefined ? [] : [`${recoveryAttributes.waitingFor.name} = ${JSON.stringify(only)}`]),
        ];
        const runs: OpenRun[] = [];
        let seen = 0;
        for await (const run of tolerantClient.workflow.list({ query: conditions.join(' AND '), pageSize: maxRuns })) {
          const planned = memoSchema.safeParse(run.memo).data?.planned;
          const awaitsApproval = run.typedSearchAttributes.get(recoveryAttributes.waitingFor) === 'awaiting-approval';
          if (planned !== undefined) runs.push({ workflowId: run.workflowId, awaitsApproval, ...planned });
          seen += 1;
          if (seen === maxRuns) break;
        }
        return runs;
      }),
    findPhase: (workflowId) =>
      call(async () => {
        const run = await tolerantClient.workflow.getHandle(workflowId).describe();
        return run.status.name === 'RUNNING'
          ? (run.typedSearchAttributes.get(recoveryAttributes.phase) ?? 'admitting')
          : null;
      }),
    cancel: (workflowId, acted) =>
      call(async () => {
        await confirmAttempt();
        await client.workflow
          .getHandle(workflowId)
          .executeUpdate(cancelUpdate, { args: [acted] })
          .catch(ignoreEnded);
      }),
    reassess: (workflowId, why) =>
      call(() => client.workflow.getHandle(workflowId).signal(reassessSignal, why).catch(ignoreEnded)),
  };
}
