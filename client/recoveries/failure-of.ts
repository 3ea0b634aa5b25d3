import { ClientError } from './client-error.ts';
import type { RunReader } from './recovery-source.ts';

/** Why a run ended without a result. */
export async function failureOf(
  recoveries: RunReader,
  { workflowId, runId, status }: { workflowId: string; runId: string; status: string },
) {
  try {
    await recoveries.result(workflowId, runId);
    return status;
  } catch (error) {
    if (error instanceof ClientError && error.code === 'failed') return error.message;
    throw error;
  }
}
