import { isCancellation } from '@temporalio/workflow';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { type Continuation, runUntilResolved } from './execute.ts';
import { failureFacts } from './failure.ts';
import { setActivitySummary } from './journal.ts';
import type { RecoveryRun } from './recovery-run.ts';

/**
 * Calls until it succeeds. A refusal or nothing-to-do code becomes the result; any other error waits for an operator.
 */
export async function attempt<T>(
  run: RecoveryRun,
  id: string,
  title: string,
  call: () => Promise<T>,
  beforeRetry?: () => Continuation,
): Promise<{ value: T } | { ended: RecoveryResult }> {
  setActivitySummary(title);
  let ended: RecoveryResult | null = null;
  const value = await runUntilResolved<T | null>(
    id,
    title,
    ['retry', 'abort'],
    run,
    async () => {
      try {
        return await call();
      } catch (error) {
        const { ends, code, message, next } = failureFacts(error);
        if (isCancellation(error) || !ends) throw error;
        ended = run.ending(code, message, next);
        return null;
      }
    },
    beforeRetry,
  );
  return ended === null ? { value: value as T } : { ended };
}
