import { ApplicationFailure, CancellationScope, isCancellation, sleep, workflowInfo } from '@temporalio/workflow';
import type { ScratchPlace } from '../../../../activities/restore-tests/contract.ts';
import { tryRead } from '../../../engine/retries.ts';
import { deleteTestCopies } from '../proxies.ts';

/** A week of hourly attempts. After that, the next restore test deletes the namespace. */
const maxAttempts = 168;

/** Deletes the copies that a restore test has kept, when their time ends or this workflow is cancelled. */
export async function restoreTestExpiry({
  place,
  until,
}: {
  readonly place: ScratchPlace;
  readonly until: string;
}): Promise<void> {
  if (workflowInfo().parent === undefined)
    throw ApplicationFailure.nonRetryable('only a restore test starts this workflow', 'invalid-input');
  await sleep(Math.max(1, Date.parse(until) - Date.now())).catch((error: unknown) => {
    if (!isCancellation(error)) throw error;
  });
  await CancellationScope.nonCancellable(async () => {
    for (let attempt = 1; attempt < maxAttempts; attempt += 1) {
      if ((await tryRead(() => deleteTestCopies(place))).kind === 'answer') return;
      await sleep('1 hour');
    }
    await deleteTestCopies(place);
  });
}
