import { RekindleError } from '../../errors/rekindle-error.ts';
import { ClientError } from './client-error.ts';
import type { ListedRecovery } from './listed-recovery.ts';

/** A recovery with its report; null where none was given. */
export interface Reported<R> {
  readonly listed: ListedRecovery;
  readonly report: R | null;
}

/** After these the next question would only wait as long again. */
const nobodyAnswers: readonly string[] = ['no-worker', 'unreachable'];

/**
 * The report of each, as far as there is one; `told` hears why one is missing. One after another: a worker answers by replaying the history,
 * and recoveries under way need it more.
 */
export async function* eachReport<R>(
  recoveries: readonly ListedRecovery[],
  ask: (recovery: ListedRecovery) => Promise<R | null>,
  told: (recovery: ListedRecovery, error: Error) => void,
): AsyncGenerator<Reported<R>> {
  let answered = true;
  for (const listed of recoveries) {
    let report: R | null = null;
    try {
      // A finished run has a stored report, which needs no worker.
      if (answered || listed.status === 'completed') report = await ask(listed);
    } catch (error) {
      if (!(error instanceof ClientError || error instanceof RekindleError)) throw error;
      answered &&= !nobodyAnswers.includes(error.code);
      told(listed, error);
    }
    yield { listed, report };
  }
}
