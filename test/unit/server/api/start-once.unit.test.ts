import type { Client } from '@temporalio/client';
import { WorkflowExecutionAlreadyStartedError } from '@temporalio/client';
import { beforeEach, expect, it } from 'vitest';
import { findScenario } from '../../../../client/cli/read-input.ts';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import type { Recoveries } from '../../../../client/recoveries/recoveries.ts';
import { StartOnce } from '../../../../server/api/start-once.ts';
import { scenarios } from '../../../../workflows/scenarios/index.ts';

interface Kept {
  readonly memo: unknown;
  readonly status: { name: string };
  reason: string;
}

/** What Temporal promises: an id exists once, a record stays, and a start under a request id that it knows gives the run of before. */
let records: Map<string, Kept>;
let runs: Map<string, string>;
let closable: boolean;
let refusal: ClientError | null;

beforeEach(() => {
  records = new Map();
  runs = new Map();
  closable = true;
  refusal = null;
});

/** A server that has just begun: nothing but what Temporal keeps is known to it. */
function begun(): StartOnce {
  const workflow = {
    start: async (type: string, { workflowId, memo }: { workflowId: string; memo: unknown }) => {
      if (records.has(workflowId)) throw new WorkflowExecutionAlreadyStartedError('there is one', workflowId, type);
      records.set(workflowId, { memo, status: { name: 'RUNNING' }, reason: '' });
    },
    getHandle: (workflowId: string) => ({
      describe: async () => records.get(workflowId),
      result: async () => {
        throw new Error('terminated', { cause: new Error(records.get(workflowId)?.reason) });
      },
      terminate: async (reason: string) => {
        if (!closable) throw new ClientError('unreachable', 'Temporal went away');
        const record = records.get(workflowId);
        if (record === undefined) throw new Error('no such record');
        record.reason = reason;
        record.status.name = 'TERMINATED';
      },
    }),
  };
  const recoveries = {
    asking: (_doing: string, _workflowId: string, call: () => unknown) => call(),
    start: async (_scenario: unknown, _input: unknown, requestId: string) => {
      if (refusal !== null) throw refusal;
      const runId = runs.get(requestId) ?? `00000000-0000-4000-8000-00000000000${runs.size}`;
      runs.set(requestId, runId);
      return { workflowId: 'w', runId };
    },
  };
  return new StartOnce({ workflow } as unknown as Client, recoveries as unknown as Recoveries);
}

const rebind = findScenario('volume-rebind');
const claim = { cluster: 'prod', namespace: 'a', pvc: 'b' };
const start = (key: string, input = claim, caller = 'jo', scenario = rebind) =>
  begun().start(caller, key, scenario, input);

it('a key that is repeated starts nothing, also when a server was killed before it wrote down what it had started', async () => {
  const first = await start('k');
  expect(await start('k')).toEqual({ ...first, repeated: true });
  closable = false;
  const second = await start('of a server that dies');
  expect((await start('of a server that dies')).runId).toBe(second.runId);
  closable = true;
  expect((await start('of a server that dies')).runId).toBe(second.runId);
  expect(await start('of a server that dies')).toMatchObject({ runId: second.runId, repeated: true });
  expect(runs.size).toBe(2);
});

it('the same body in another order is the same request; another body, or another scenario, is refused', async () => {
  await start('k');
  expect((await start('k', { pvc: 'b', cluster: 'prod', namespace: 'a' })).repeated).toBe(true);
  await expect(start('k', { ...claim, pvc: 'c' })).rejects.toMatchObject({ code: 'request-key-reused' });
  const other = scenarios.find(({ slug }) => slug === 'etcd-backup') ?? rebind;
  await expect(start('k', claim, 'jo', other)).rejects.toMatchObject({ code: 'request-key-reused' });
  expect(runs.size).toBe(1);
});

it('the same key of another caller is another key', async () => {
  await start('k');
  expect((await start('k', { ...claim, pvc: 'c' }, 'kim')).repeated).toBe(false);
});

it('a key under which nothing could be started can be used again', async () => {
  refusal = new ClientError('already-running', 'w is running already');
  await expect(start('k')).rejects.toBe(refusal);
  refusal = null;
  expect((await start('k')).repeated).toBe(false);
});
