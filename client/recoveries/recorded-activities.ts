/** Reads the activities in a run's history, without a worker. */

import type { Client } from '@temporalio/client';
import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import { decode } from '@temporalio/common/lib/internal-non-workflow/codec-helpers.js';
import { listLastEvents } from '../../temporal/run-checks.ts';

/** The title of the last step that scheduled an activity. Null if the end of the history shows none. */
export async function readLastStep(client: Client, workflowId: string, runId = ''): Promise<string | null> {
  const { events } = await listLastEvents(client, { workflowId, runId });
  for (const { activityTaskScheduledEventAttributes: scheduled, userMetadata } of events) {
    if (!scheduled || !userMetadata?.summary) continue;
    const title = await decodeActivityPayload(client, workflowId, scheduled.activityId, userMetadata.summary);
    return typeof title === 'string' ? title : null;
  }
  return null;
}

/** The codec wraps a payload that it cannot authenticate, so check the shape of the result. */
export async function decodeActivityPayload(
  { options: { namespace, loadedDataConverter } }: Client,
  workflowId: string,
  activityId: string | null | undefined,
  recorded: Payload | undefined,
): Promise<unknown> {
  const context = { type: 'activity', namespace, workflowId, activityId: activityId ?? '', isLocal: false } as const;
  const [payload] = await decode(loadedDataConverter.payloadCodecs, recorded ? [recorded] : [], context);
  return payload && defaultPayloadConverter.fromPayload(payload);
}
