import { defaultPayloadConverter } from '@temporalio/common';
import { describe, expect, it } from 'vitest';
import { findUnfinishedRun } from '../../../../client/cli/embedded-run.ts';
import { ClientError } from '../../../../client/recoveries/client-error.ts';

const startedAt = new Date('2026-11-24T03:00:00Z');
const mine = 'volume-rebind/prod/a/data';

/** A Temporal with these running recoveries; `of` names the recovery that one is a part of. */
function session(running: readonly { readonly workflowId: string; readonly of?: string }[], input = {}) {
  const cancelled: string[] = [];
  const infos = running.map(({ workflowId, of }) => ({
    workflowId,
    startTime: startedAt,
    status: { name: 'RUNNING' },
    typedSearchAttributes: { get: () => undefined },
    ...(of !== undefined && { parentExecution: { workflowId: of } }),
  }));
  const started = { input: { payloads: [defaultPayloadConverter.toPayload(input)] } };
  const client = {
    options: { namespace: 'default', loadedDataConverter: { payloadCodecs: [] } },
    workflowService: {
      getWorkflowExecutionHistory: async () => ({
        history: { events: [{ workflowExecutionStartedEventAttributes: started }] },
      }),
    },
    workflow: {
      getHandle: (workflowId: string) => ({ cancel: async () => cancelled.push(workflowId) }),
    },
  };
  const recoveries = {
    listExecutions: async () => infos,
    describe: async (workflowId: string) => {
      if (!running.some((one) => one.workflowId === workflowId)) throw new ClientError('unknown-recovery', 'none');
      return { workflowId, status: 'running' };
    },
  };
  return { given: { client, recoveries } as unknown as Parameters<typeof findUnfinishedRun>[0], cancelled };
}

describe('what an earlier `rekindle run` left', () => {
  it('is gone on with where it is the same target, with its parts', async () => {
    const { given } = session([{ workflowId: mine }, { workflowId: 'node-replacement/prod', of: mine }]);
    expect(await findUnfinishedRun(given, mine, {})).toMatchObject({ workflowId: mine });
  });

  it('is continued only by a command of the same kind: a dry run never continues a real recovery', async () => {
    const real = session([{ workflowId: mine }]).given;
    await expect(findUnfinishedRun(real, mine, { dryRun: true })).rejects.toThrow(
      /unfinished recovery.*without --dry-run/,
    );
    const dry = session([{ workflowId: mine }], { dryRun: true }).given;
    await expect(findUnfinishedRun(dry, mine, {})).rejects.toThrow(/unfinished dry run.*with --dry-run/);
    expect(await findUnfinishedRun(dry, mine, { dryRun: true })).toMatchObject({ workflowId: mine });
  });

  it('is nothing where all has ended', async () => {
    expect(await findUnfinishedRun(session([]).given, mine, {})).toBeNull();
  });

  it('of other targets goes on only when somebody said so', async () => {
    const { given, cancelled } = session([{ workflowId: 'volume-rebind/prod/b/data' }]);
    await expect(findUnfinishedRun(given, mine, {})).rejects.toThrow(/volume-rebind\/prod\/b\/data.* 2026-11-24 03:00/);
    expect(await findUnfinishedRun(given, mine, { unfinished: 'go-on' })).toBeNull();
    expect(cancelled).toEqual([]);
    await findUnfinishedRun(given, mine, { unfinished: 'cancel' });
    expect(cancelled).toEqual(['volume-rebind/prod/b/data']);
  });
});
