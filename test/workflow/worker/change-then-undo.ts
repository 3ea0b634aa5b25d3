/** A workflow that calls `change`, then rolls back whatever the outcome was. */
import { CancellationScope, proxyActivities } from '@temporalio/workflow';
import { delayForAbandonedAttempts } from '../../../workflows/engine/interceptors/abandoned-attempts.ts';
import { type CallOptions, changing } from '../../../workflows/engine/retries.ts';

export async function changeThenUndo(options: CallOptions): Promise<void> {
  const { change, next, undo } = proxyActivities<Record<'change' | 'next' | 'undo', () => Promise<void>>>({
    ...changing,
    inFlightMs: 10_000,
    ...options,
  });
  await change().catch(() => {});
  await CancellationScope.nonCancellable(async () => {
    await next();
    delayForAbandonedAttempts();
    await undo();
  });
}
