/** Finds the open recoveries of earlier releases, and makes workers migrate them (docs/upgrading.md). */

import { type Client, type WorkflowExecutionInfo, WorkflowNotFoundError } from '@temporalio/client';
import { defineSearchAttributeKey, SearchAttributeType } from '@temporalio/common';
import proto, { type temporal } from '@temporalio/proto';
import { getHistoryMarker, migrateSignal } from '../contracts/migration.ts';
import { recoveryAttributes } from '../contracts/recovery/search-attributes.ts';
import { listWorkflows } from './codec/tolerant-client.ts';
import type { Execution } from './run-checks.ts';

/** The SDK lists a run's patch markers in it. */
const patches = defineSearchAttributeKey('TemporalChangeVersion', SearchAttributeType.KEYWORD_LIST);
const { VERSIONING_BEHAVIOR_PINNED } = proto.temporal.api.enums.v1.VersioningBehavior;

export function isMigrated({
  type,
  typedSearchAttributes,
}: Pick<WorkflowExecutionInfo, 'type' | 'typedSearchAttributes'>): boolean {
  return typedSearchAttributes.get(patches)?.includes(getHistoryMarker(type)) ?? false;
}

/** Such a run finishes on the workers of its own build. */
export function isPinned(info: temporal.api.workflow.v1.IWorkflowExecutionInfo | null | undefined): boolean {
  return info?.versioningInfo?.behavior === VERSIONING_BEHAVIOR_PINNED;
}

export async function listEarlierRuns(
  client: Client,
  isOwnTaskQueue: (taskQueue: string) => boolean,
): Promise<WorkflowExecutionInfo[]> {
  const query = `${recoveryAttributes.scenario.name} IS NOT NULL AND ExecutionStatus = "Running"`;
  const runs = await listWorkflows(client, query, Infinity);
  return runs.filter((run) => isOwnTaskQueue(run.taskQueue) && !isMigrated(run));
}

/** A worker migrates a run in its next workflow task, which this signal causes. Safe to repeat. */
export async function requestMigration(client: Client, { workflowId, runId }: Execution): Promise<void> {
  try {
    await client.workflow.getHandle(workflowId, runId).signal(migrateSignal);
  } catch (error) {
    // The run has ended since it was listed.
    if (!(error instanceof WorkflowNotFoundError)) throw error;
  }
}
