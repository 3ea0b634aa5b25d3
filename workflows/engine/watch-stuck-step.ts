/** Repeats a stuck step while its question is open, so that the run continues once the cause is gone. */

import { CancellationScope, condition, isCancellation } from '@temporalio/workflow';
import { failureFacts, isStuck } from './failure.ts';
import type { Gate, StepQuestion } from './steering/gate.ts';

/** A round lasts until the wait is stuck again, usually a minute. With the pauses this is most of a day. */
const maxRounds = 200;
const roundsWithoutPause = 20;
const longestPauseSeconds = 300;

type Attempt<T> = { readonly value: T } | { readonly error: unknown };

/** The operator's decision, or the attempt that has ended the question: a success, or another failure. */
export type WatchEnd<T> = Attempt<T> | 'retry' | 'skip';

export async function watchStuckStep<T>(
  gate: Gate,
  question: StepQuestion,
  run: () => Promise<T>,
): Promise<WatchEnd<T>> {
  const { code } = failureFacts(question.error);
  let ended: Attempt<T> | null = null;
  let isAnswered = false;
  const repeat = async (): Promise<void> => {
    for (let round = 1; round <= maxRounds && ended === null; round += 1) {
      const pauseSeconds = Math.min(longestPauseSeconds, Math.max(1, 3 * (round - roundsWithoutPause)));
      await condition(() => isAnswered, pauseSeconds * 1000);
      await condition(() => isAnswered || !gate.paused);
      if (isAnswered) return;
      try {
        ended = { value: await run() };
      } catch (error) {
        if (isCancellation(error)) throw error;
        if (!isStuck(error) || failureFacts(error).code !== code) ended = { error };
      }
    }
  };
  const scope = new CancellationScope();
  // Only a cancellation ends it with an error.
  const watching = scope.run(repeat).catch(() => {});
  let decision: 'retry' | 'skip' | null = null;
  try {
    decision = await gate.parkUntil(question, () => ended !== null);
  } finally {
    isAnswered = true;
    // A running attempt is the retry. It must have ended before a skip or a rollback.
    if (decision !== 'retry') scope.cancel();
    await watching;
  }
  return decision === 'skip' ? decision : (ended ?? 'retry');
}
