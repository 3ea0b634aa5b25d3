import {
  ApplicationFailure,
  defineQuery,
  isCancellation,
  setCurrentDetails,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import { currentCheckQueryName } from '../../contracts/current-check.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { failureFacts } from './failure.ts';
import { setActivitySummary } from './journal.ts';

const currentCheckQuery = defineQuery<string>(currentCheckQueryName);

/** Runs a read-only workflow, which holds no lease, needs no approval, and reports what it is checking. */
export async function runReadOnlyWorkflow<Found>(
  see: (report: (what: string) => void) => Promise<Found>,
): Promise<Found> {
  let lookingAt = 'the inventory';
  setHandler(currentCheckQuery, () => lookingAt);
  const report = (what: string) => {
    lookingAt = what;
    setActivitySummary(`Check ${what}`);
    setCurrentDetails(`Checking ${what}.`);
  };
  try {
    return await see(report);
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message } = failureFacts(error);
    throw ApplicationFailure.create({ type: code, message, nonRetryable: true });
  }
}

/** The identity on the temporary objects of a read-only workflow, such as a Velero DownloadRequest. */
export function ownIdentity(): RecoveryIdentity {
  const { workflowId, firstExecutionRunId: recoveryId } = workflowInfo();
  return { workflowId, recoveryId };
}
