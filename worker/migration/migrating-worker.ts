import type { Client } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import type { Worker } from '@temporalio/worker';
import { getHistoryMarker, isMigratable, recordingHeader } from '../../contracts/migration.ts';
import { listEarlierRuns, requestMigration } from '../../temporal/earlier-runs.ts';
import { defineGuardedWorker } from '../guarded-worker.ts';
import type { Logger } from '../logger.ts';
import { type RecordedRun, readRecording } from './read-recording.ts';

export type ListEvents = (workflowId: string, runId: string) => Promise<RecordedRun['events']>;

/** Temporal's largest history has 50 MiB. */
const historyLimitMs = 60_000;

export function createEventLister(client: Client): ListEvents {
  return async (workflowId, runId) => {
    const fetch = () => client.workflow.getHandle(workflowId, runId).fetchHistory();
    return (await client.withDeadline(Date.now() + historyLimitMs, fetch)).events ?? [];
  };
}

/**
 * The SDK's worker, which also gives a run of an earlier release its own history as data. The SDK has no interceptor that may
 * do I/O before a replay. A failed read fails only the workflow task, which Temporal retries.
 */
export function defineMigratingWorker(listEvents: ListEvents): Pick<typeof Worker, 'create' | 'runReplayHistories'> {
  return class extends defineGuardedWorker(listEvents) {
    protected override async createWorkflow(
      ...args: Parameters<Worker['createWorkflow']>
    ): ReturnType<Worker['createWorkflow']> {
      const [{ isReplaying, jobs, runId }, start] = args;
      // Any client can set headers.
      const { [recordingHeader]: _untrusted, ...headers } = start.headers ?? {};
      const isCurrent = jobs.some(
        ({ notifyHasPatch }) => notifyHasPatch?.patchId === getHistoryMarker(start.workflowType ?? ''),
      );
      if (isReplaying && !isCurrent && isMigratable(start.workflowType ?? '')) {
        const { namespace, loadedDataConverter } = this.options;
        const workflowId = start.workflowId ?? '';
        const events = await listEvents(workflowId, runId);
        const recording = await readRecording({ namespace, workflowId, events }, loadedDataConverter.payloadCodecs);
        Object.assign(headers, { [recordingHeader]: defaultPayloadConverter.toPayload(recording) });
      }
      start.headers = headers;
      return super.createWorkflow(...args);
    }
  };
}

/** A shutdown waits for the requests. */
const requestLimitMs = 10_000;

/** A run that waits for an operator gets no workflow task by itself. If this fails, the operator's answer migrates the run. */
export async function migrateWaitingRuns(client: Client, taskQueues: readonly string[], logger: Logger): Promise<void> {
  try {
    await client.withDeadline(Date.now() + requestLimitMs, async () => {
      for (const { workflowId, runId } of await listEarlierRuns(client, (queue) => taskQueues.includes(queue))) {
        await requestMigration(client, { workflowId, runId });
        logger.info({ workflowId, runId }, 'requested the migration of a run of an earlier release');
      }
    });
  } catch (error) {
    logger.warn({ error: String(error) }, 'could not check for runs of earlier releases; run `rekindle migrate`');
  }
}
