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

const lookingAtQuery = defineQuery<string>(lookingAtName);

/** Runs a read-only workflow, which holds no lease, needs no approval, and reports what it is checking. */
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

/** The identity on the temporary objects of a read-only workflow, such as a Velero DownloadRequest. */
export function ownIdentity(): RecoveryIdentity {
  const { workflowId, firstExecutionRunId: recoveryId } = workflowInfo();
  return { workflowId, recoveryId };
}
