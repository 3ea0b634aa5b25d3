import {
  ApplicationFailure,
  defineQuery,
  isCancellation,
  setCurrentDetails,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import { lookingAtName } from '../../contracts/looking-at.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { failureFacts } from './failure.ts';
import { doing } from './journal.ts';

/** What is looked at now, in words. */
const lookingAtQuery = defineQuery<string>(lookingAtName);

/** Runs a workflow that only looks and is no recovery: it holds no lease, needs no approval, and says what it looks at while it does. */
export async function runReadOnlyWorkflow<Found>(
  see: (report: (what: string) => void) => Promise<Found>,
): Promise<Found> {
  let lookingAt = 'the inventory';
  setHandler(lookingAtQuery, () => lookingAt);
  const report = (what: string) => {
    lookingAt = what;
    doing(`Look at ${what}`);
    setCurrentDetails(`Looking at ${what}.`);
  };
  try {
    return await see(report);
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message } = failureFacts(error);
    throw ApplicationFailure.create({ type: code, message, nonRetryable: true });
  }
}

/** By which the look marks what it must write for a moment, such as a request for a file. */
export function ownIdentity(): RecoveryIdentity {
  const { workflowId, firstExecutionRunId: recoveryId } = workflowInfo();
  return { workflowId, recoveryId };
}
