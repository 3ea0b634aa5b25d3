import { type Client, defaultPayloadConverter } from '@temporalio/client';

type RunOptions = Pick<Parameters<Client['workflow']['start']>[1], 'workflowId' | 'typedSearchAttributes'>;

/** Starts a workflow and completes a task directly, which costs far less than a worker. Returns the run id. */
export async function storeRun(client: Client, options: RunOptions, result: unknown): Promise<string> {
  const { namespace } = client.options;
  // Runs with different results must not take each other's tasks.
  const name = result === null ? 'seed' : options.workflowId;
  const { firstExecutionRunId } = await client.workflow.start('seed', {
    ...options,
    taskQueue: name,
    workflowTaskTimeout: '2 minutes',
  });
  const poll = () => client.workflowService.pollWorkflowTaskQueue({ namespace, taskQueue: { name } });
  let taskToken: Uint8Array = new Uint8Array();
  while (taskToken.length === 0) ({ taskToken } = await client.withDeadline(Date.now() + 70_000, poll));
  const payloads = [defaultPayloadConverter.toPayload(result)];
  const completeWorkflow = 4;
  await client.workflowService.respondWorkflowTaskCompleted({
    ...{ namespace, taskToken },
    commands: [{ commandType: completeWorkflow, completeWorkflowExecutionCommandAttributes: { result: { payloads } } }],
  });
  return firstExecutionRunId;
}
