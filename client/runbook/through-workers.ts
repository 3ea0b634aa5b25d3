/** The runbook features that need a worker. Loaded lazily, so that the rest works without Temporal. */
import type { RunbookFiles, RunbookStatus } from '../../contracts/runbook.ts';
import { workflowId, workflowType } from '../../workflows/services/runbook/contract.ts';
import { ReadinessClient } from '../readiness/readiness.ts';
import { ClientError } from '../recoveries/client-error.ts';
import { type ReadOnlyWorkflow, ReadOnlyWorkflowClient } from '../recoveries/read-only-workflow.ts';
import { withSession } from '../session.ts';
import type { LivePlans } from './live-plans.ts';

const untilAnswered = { maxAgeMs: 0, deadline: null } as const;

const storeRunbookWorkflow: ReadOnlyWorkflow<RunbookFiles> = {
  workflowType,
  workflowId,
  inputOf: async (files) => files,
  doing: ({ cluster }) => `store the runbook of ${cluster}`,
  summary: ({ cluster }) => `Store the runbook of ${cluster}`,
};

/** Runs a readiness check for its dry runs. */
export async function fetchLivePlans(cluster: string, report: (resource: string) => void): Promise<LivePlans> {
  try {
    const found = await withSession(({ client, settings, recoveries, history }) =>
      new ReadinessClient(client, settings.inventory.temporal, recoveries, history).ask(cluster, {
        ...untilAnswered,
        report,
      }),
    );
    return found ?? { silence: 'no worker responded' };
  } catch (error) {
    if (error instanceof ClientError) return { silence: error.message };
    throw error;
  }
}

/** @throws ClientError if Temporal, a worker or the bucket is unavailable */
export function storeRunbook(files: RunbookFiles): Promise<RunbookStatus | null> {
  return withSession(({ client, settings, recoveries }) =>
    new ReadOnlyWorkflowClient<RunbookFiles, RunbookStatus>(
      client,
      settings.inventory.temporal,
      recoveries,
      storeRunbookWorkflow,
    ).ask(files, untilAnswered),
  );
}
