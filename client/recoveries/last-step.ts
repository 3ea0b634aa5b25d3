import type { Client } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { decode } from '@temporalio/common/lib/internal-non-workflow/codec-helpers.js';

const lastEvents = 50;

/** The title of the last step that scheduled an activity. It needs no worker. Null if the end of the history shows none. */
export async function readLastStep(client: Client, workflowId: string, runId = ''): Promise<string | null> {
  const { namespace, loadedDataConverter } = client.options;
  const { history } = await client.workflowService.getWorkflowExecutionHistoryReverse({
    namespace,
    execution: { workflowId, runId },
    maximumPageSize: lastEvents,
  });
  for (const { activityTaskScheduledEventAttributes: scheduled, userMetadata } of history?.events ?? []) {
    if (!scheduled || !userMetadata?.summary) continue;
    const context = {
      type: 'activity',
      namespace,
      workflowId,
      activityId: scheduled.activityId ?? '',
      isLocal: false,
    } as const;
    const [payload] = await decode(loadedDataConverter.payloadCodecs, [userMetadata.summary], context);
    // The codec wraps a payload that it cannot authenticate.
    const title: unknown = payload && defaultPayloadConverter.fromPayload(payload);
    return typeof title === 'string' ? title : null;
  }
  return null;
}
