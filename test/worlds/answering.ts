import type { WorkflowHandle } from '@temporalio/client';
import { approveUpdate, decideUpdate, progressQuery } from '../../contracts/recovery/messages.ts';

export interface Answered {
  /** Stops answering, and gives what was asked: `approval`, or the code that parked a step. */
  stop(): Promise<readonly string[]>;
}

/**
 * The person on call, who sees nothing but the recovery of the whole: approves each plan that is shown there, and has every parked step
 * tried again. Server and worker may be away meanwhile.
 */
export function answerEverything(handle: WorkflowHandle, lookMs = 400): Answered {
  const asked: string[] = [];
  let over = false;
  const look = async (): Promise<void> => {
    const { standstill, plan, operatorRequest: request } = await handle.query(progressQuery);
    if (standstill === 'awaiting-approval' && plan !== null) {
      await handle.executeUpdate(approveUpdate, { args: [{ actor: 'sam', planHash: plan.hash, decision: 'approve' }] });
      asked.push('approval');
    } else if (request !== null) {
      const { stepId, code } = request;
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'sam', stepId, decision: 'retry' }] });
      asked.push(code);
    }
  };
  const answering = (async () => {
    while (!over) {
      await look().catch(() => {});
      await new Promise((resolve) => setTimeout(resolve, lookMs));
    }
  })();
  return {
    async stop() {
      over = true;
      await answering;
      return asked;
    },
  };
}
