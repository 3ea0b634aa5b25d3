import { RekindleError } from '../../errors/rekindle-error.ts';
import { ClientError } from './client-error.ts';
import type { ListedRecovery } from './listed-recovery.ts';

export interface Reported<R> {
  readonly listed: ListedRecovery;
  readonly report: R | null;
}

/** After these errors, further queries would also time out. */
const unavailableCodes: readonly string[] = ['no-worker', 'unreachable'];

/**
 * Yields each recovery with its report, or null after calling `onError`. Sequential, because a worker answers by
 * replaying the history and running recoveries need its capacity.
 */
export async function* eachReport<R>(
  recoveries: readonly ListedRecovery[],
  getReport: (recovery: ListedRecovery) => Promise<R | null>,
  onError: (recovery: ListedRecovery, error: Error) => void,
): AsyncGenerator<Reported<R>> {
  let answered = true;
  for (const listed of recoveries) {
    let report: R | null = null;
    try {
      // A finished run has a stored report, which needs no worker.
      if (answered || listed.status === 'completed') report = await getReport(listed);
    } catch (error) {
      if (!(error instanceof ClientError || error instanceof RekindleError)) throw error;
      answered &&= !unavailableCodes.includes(error.code);
      onError(listed, error);
    }
    yield { listed, report };
  }
}
