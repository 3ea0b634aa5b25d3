/** A worker in a process of its own and the recoveries that it runs, in a Temporal namespace of their own. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { WorkflowHandle, WorkflowHandleWithFirstExecutionRunId } from '@temporalio/client';
import { progressQuery } from '../../contracts/recovery/messages.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { testOutputDirectory } from '../../sandbox/environment.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { type OwnNamespace, openNamespace } from '../matrix/temporal-namespace.ts';
import { startWorkerProcess, type WorkerProcess } from '../matrix/worker/worker-process.ts';
import { isRecording, recordIfAsked } from '../replay/stored-histories.ts';
import { decodedHistories } from './decoded-histories.ts';

export type StartedRecovery = WorkflowHandleWithFirstExecutionRunId;

export interface RecoveryGround {
  readonly temporal: OwnNamespace;
  /** The worker that runs now. */
  worker(): WorkerProcess;
  /** Starts another worker in the place of one that was killed. */
  startWorker(): Promise<WorkerProcess>;
  start(workflowType: string, workflowId: string, input: object): Promise<StartedRecovery>;
  close(): Promise<void>;
}

/** `more`: what the worker has in its environment beside the sandbox's own. */
export async function openRecoveryGround(
  sandbox: Sandbox,
  namespace: string,
  more: Readonly<Record<string, string>> = {},
  checkout?: string,
): Promise<RecoveryGround> {
  const { TEMPORAL_ADDRESS, REKINDLE_CONFIG } = more;
  const elsewhere =
    TEMPORAL_ADDRESS === undefined ? {} : { TEMPORAL_ADDRESS, ...(REKINDLE_CONFIG && { REKINDLE_CONFIG }) };
  const temporal = await openNamespace(sandbox, namespace, elsewhere);
  const env = { ...temporal.env, ...more };
  const logFile = join(sandbox.dir, 'logs', `${namespace}.log`);
  const launch = () => startWorkerProcess(env, logFile, undefined, undefined, checkout);
  let worker = await launch();
  return {
    temporal,
    worker: () => worker,
    async startWorker() {
      worker = await launch();
      return worker;
    },
    start: (workflowType, workflowId, input) =>
      temporal.client.workflow.start(workflowType, {
        workflowId,
        taskQueue: temporal.settings.inventory.temporal.taskQueue,
        args: [input],
      }),
    async close() {
      await worker.kill();
      if (isRecording) for await (const run of decodedHistories(sandbox, namespace)) recordIfAsked([run]);
      await temporal.close();
    },
  };
}

/**
 * Waits until the progress fits, also while the server or the worker is away; the error tells where the recovery stood. One that has
 * ended is waited for too: a handle may see the run before the one that is about to start.
 */
export async function progressUntil(
  handle: WorkflowHandle,
  what: string,
  fits: (progress: Progress) => boolean,
  timeoutMs = 240_000,
  intervalMs = 100,
): Promise<Progress> {
  let last: Progress | undefined;
  try {
    return await waitFor(
      what,
      async () => {
        last = await handle.query(progressQuery);
        return fits(last) && last;
      },
      { timeoutMs, intervalMs },
    );
  } catch (error) {
    throw new Error(`${error instanceof Error ? error.message : error}\n${last ? whereItStands(last) : 'no answer'}`, {
      cause: error,
    });
  }
}

/**
 * `progressUntil` for what lasts once it is reached: a question to a person, or the end. It asks less often, since each query is work for
 * the server and the worker that are waited for.
 */
export function progressAtRest(
  handle: WorkflowHandle,
  what: string,
  fits: (progress: Progress) => boolean,
  timeoutMs?: number,
): Promise<Progress> {
  return progressUntil(handle, what, fits, timeoutMs, 500);
}

function whereItStands({ workflowId, phase, standstill, operatorRequest, result, steps, timeline }: Progress): string {
  return [
    `${workflowId}: ${phase}, standstill ${standstill}`,
    ...(operatorRequest ? [`a person is asked: ${JSON.stringify(operatorRequest)}`] : []),
    ...(result ? [`result: ${JSON.stringify(result)}`] : []),
    ...steps.map(({ id, state, detail }) => `step ${id}: ${state} ${detail}`),
    ...timeline.map(({ at, what }) => `${new Date(at).toISOString()} ${what}`),
  ].join('\n');
}

export function awaitsApproval({ standstill }: Progress): boolean {
  return standstill === 'awaiting-approval';
}

/** Half of the steps are done, and not all. */
export function inTheMiddle({ steps }: Progress): boolean {
  const done = steps.filter(({ state }) => state === 'done').length;
  return steps.length > 0 && done >= steps.length / 2;
}

/** The result, however often the server goes away while it is awaited. Where it does not come in time, the error says where the run stands. */
export async function resultOf(handle: WorkflowHandle, timeoutMs = 300_000): Promise<RecoveryResult> {
  const { client } = handle;
  const deadline = Date.now() + timeoutMs;
  const result = () => client.withDeadline(deadline, () => handle.result() as Promise<RecoveryResult>);
  try {
    const ended = await waitFor(`the result of ${handle.workflowId}`, result, { timeoutMs, intervalMs: 500 });
    recordEnd(handle.workflowId, ended.status);
    return ended;
  } catch (cause) {
    const stands = await client
      .withDeadline(Date.now() + 10_000, () => handle.query(progressQuery))
      .then(whereItStands, () => 'no answer');
    throw new Error(`${cause instanceof Error ? cause.message : cause}\n${stands}`, { cause });
  }
}

/** The integration tier fails unless this file names every scenario. */
export function recordEnd(workflowId: string, status: string): void {
  const output = testOutputDirectory();
  if (output !== undefined && status === 'recovered')
    appendFileSync(join(output, 'recovered'), `${workflowId.split('/')[0]}\n`);
}
