import { type Client, isGrpcServiceError, WorkflowNotFoundError } from '@temporalio/client';
import { encodeToPayloadsWithContext } from '@temporalio/common/lib/internal-non-workflow/codec-helpers.js';
import { line } from '../../contracts/name-schemas.ts';
import { readPayload } from '../../temporal/codec/tolerant-client.ts';
import { callTemporal, type Execution, listLastEvents } from '../../temporal/run-checks.ts';

const grpcNotFound = 5;

export const terminationReason = line(2_000, 'a reason');

export interface TerminationRecord {
  readonly actor: string;
  readonly reason: string;
}

/** Temporal stores its `reason` field in plain text, so actor and reason go into the event's details, which the codec encrypts. */
export async function terminateRun(
  client: Client,
  { workflowId, runId }: Required<Execution>,
  record: TerminationRecord,
): Promise<void> {
  const { namespace, identity, loadedDataConverter } = client.options;
  const context = { type: 'workflow', namespace, workflowId } as const;
  const payloads = (await encodeToPayloadsWithContext(loadedDataConverter, context, [record])) ?? [];
  await callTemporal(client, () =>
    client.workflowService.terminateWorkflowExecution({
      namespace,
      identity,
      workflowExecution: { workflowId, runId },
      reason: 'terminated by Rekindle; the details name the actor and the reason',
      details: { payloads },
    }),
  ).catch((error: unknown) => {
    const { cause } = error as Error;
    const ended = isGrpcServiceError(cause) && Number(cause.code) === grpcNotFound;
    throw ended ? new WorkflowNotFoundError(cause.details, workflowId, runId) : error;
  });
}

/** `terminated by alice: wrong key`; null for a run that was not terminated. */
export async function describeTermination(client: Client, execution: Execution): Promise<string | null> {
  const [last] = (await listLastEvents(client, execution)).events;
  const event = last?.workflowExecutionTerminatedEventAttributes;
  if (!event) return null;
  const [payload] = event.details?.payloads ?? [];
  const context = { type: 'workflow', namespace: client.options.namespace, workflowId: execution.workflowId } as const;
  const record = payload && ((await readPayload(client, payload, context)) as Partial<TerminationRecord> | null);
  if (typeof record?.actor === 'string' && typeof record.reason === 'string') {
    return `terminated by ${record.actor.slice(0, 200)}: ${record.reason.slice(0, 2_000)}`;
  }
  return `terminated in Temporal${event.reason ? `: ${event.reason.slice(0, 2_000)}` : ''}`;
}
