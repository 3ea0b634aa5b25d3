import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import pMap from 'p-map';
import { adviceFor } from '../../contracts/recovery/unreadable.ts';
import { isMigrated, isPinned, listEarlierRuns, requestMigration } from '../../temporal/earlier-runs.ts';
import { type StartedRecovery, toListedRecovery } from './listed-recovery.ts';
import type { Recoveries } from './recoveries.ts';

export interface MigratedRun extends StartedRecovery {
  readonly status: 'migrated' | 'pending' | 'pinned' | 'ended' | 'blocked';
  readonly detail: string;
}

type Status = Pick<MigratedRun, 'status' | 'detail'>;

/** Each run costs a worker a replay. */
const concurrency = 8;
/** How long the command waits for workers and new plans. The migration continues without it. */
const waitMs = 30_000;
const pollMs = 250;

const pending: Status = { status: 'pending', detail: 'a worker of this release will migrate it' };

/** Workers do the migration, so an interrupted call leaves nothing half done. */
export async function migrateRuns(client: Client, recoveries: Recoveries, isDryRun: boolean): Promise<MigratedRun[]> {
  const deadline = Date.now() + waitMs;
  const migrate = async (run: StartedRecovery): Promise<Status> => {
    const { workflowId } = run;
    const { raw, taskQueue } = await recoveries.describeExecution(workflowId, run.runId);
    if (isPinned(raw.workflowExecutionInfo)) return { status: 'pinned', detail: 'it finishes on its own worker build' };
    const check = await recoveries.check(workflowId);
    if (check.state === 'unreadable') {
      const { unreadable } = check;
      return { status: 'blocked', detail: `${unreadable.detail}. ${adviceFor(workflowId, unreadable, true)}` };
    }
    if (isDryRun) return pending;
    await recoveries.asking(`migrate ${workflowId}`, workflowId, () => requestMigration(client, run));
    return (await recoveries.workers(taskQueue)) === 0 ? pending : waitForMigration(recoveries, run, deadline);
  };
  const runs = await listEarlierRuns(client, (taskQueue) => recoveries.isOwnTaskQueue(taskQueue));
  const ids = runs.map(({ workflowId, runId }) => ({ workflowId, runId }));
  return pMap(ids, async (run) => ({ ...run, ...(await migrate(run)) }), { concurrency });
}

/** Also waits while the run plans again, so that the next command sees the plan that needs approval. */
async function waitForMigration(recoveries: Recoveries, run: StartedRecovery, deadline: number): Promise<Status> {
  for (;;) {
    const described = await recoveries.describeExecution(run.workflowId, run.runId);
    const { status, phase, waitingFor, result } = toListedRecovery(described);
    const { pendingActivities, pendingWorkflowTask } = described.raw;
    const isBusy = Boolean(pendingWorkflowTask ?? pendingActivities?.length);
    const isPlanning = isBusy && (phase === 'assessing' || phase === 'awaiting-approval');
    const isLate = Date.now() >= deadline;
    const detail = result ?? waitingFor ?? phase ?? status;
    if (isMigrated(described) && (!isPlanning || isLate)) return { status: 'migrated', detail };
    if (status !== 'running') return { status: 'ended', detail };
    if (isLate) return pending;
    await sleep(pollMs);
  }
}
