/** What a runbook needs of workers. Loaded only where it is asked for: the rest must work when Temporal does not. */
import type { RunbookFiles, RunbookStanding } from '../../contracts/runbook.ts';
import { workflowId, workflowType } from '../../workflows/services/runbook/contract.ts';
import { ReadinessClient } from '../readiness/readiness.ts';
import { ClientError } from '../recoveries/client-error.ts';
import { type Look, LookClient, tellLookingAt } from '../recoveries/look-client.ts';
import { withSession } from '../session.ts';
import type { LivePlans } from './live-plans.ts';

const untilAnswered = { maxAgeMs: 0, deadline: null } as const;

const storing: Look<RunbookFiles> = {
  workflowType,
  workflowId,
  inputOf: async (files) => files,
  doing: ({ cluster }) => `store the runbook of ${cluster}`,
  summary: ({ cluster }) => `Store the runbook of ${cluster}`,
};

/** The dry runs of a look at the cluster's readiness, or why there are none. */
export async function askLivePlans(cluster: string): Promise<LivePlans> {
  try {
    const found = await withSession(({ client, settings, recoveries, history }) =>
      new ReadinessClient(client, settings.inventory.temporal, recoveries, history).ask(cluster, {
        ...untilAnswered,
        report: tellLookingAt(cluster),
      }),
    );
    return found ?? { silence: 'no worker answered' };
  } catch (error) {
    if (error instanceof ClientError) return { silence: error.message };
    throw error;
  }
}

/** @throws ClientError where Temporal, a worker or the bucket does not answer */
export function storeRunbook(files: RunbookFiles): Promise<RunbookStanding | null> {
  return withSession(({ client, settings, recoveries }) =>
    new LookClient<RunbookFiles, RunbookStanding>(client, settings.inventory.temporal, recoveries, storing).ask(
      files,
      untilAnswered,
    ),
  );
}
