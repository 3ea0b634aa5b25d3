import { type Client, WorkflowNotFoundError } from '@temporalio/client';
import { expect, it } from 'vitest';
import { createLeaseClient } from '../../../../activities/coordination/client.ts';

it.each([
  ['may live on in the later run, if Temporal never knew it', 'sibling', 'RUNNING', false, 'unknown-to-temporal'],
  ['has ended, if Temporal knew it', 'sibling', 'RUNNING', true, 'ended'],
  ['has ended with the later run', 'sibling', 'COMPLETED', false, 'ended'],
  ['has ended for the later run itself, which discarded it', 'claim', 'RUNNING', false, 'ended'],
])('a holder whose workflow id was used again %s', async (_title, asking, later, known, kind) => {
  const getHandle = (workflowId: string, runId?: string) => ({
    async describe() {
      if (runId === 'earlier' && !known) throw new WorkflowNotFoundError('not found', workflowId, runId);
      return { status: { name: later }, raw: { workflowExecutionInfo: { firstRunId: runId ?? 'later' } } };
    },
  });
  const withAbortSignal = (_signal: AbortSignal, call: () => unknown) => call();
  const client = { workflow: { getHandle }, withAbortSignal } as unknown as Client;
  const { signal } = new AbortController();
  const leases = createLeaseClient({ client, taskQueue: 'rekindle', signal: () => signal, asker: () => asking });
  expect(await leases.stateOf({ workflowId: 'claim', recoveryId: 'earlier' })).toMatchObject({ kind });
});
