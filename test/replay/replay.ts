import type proto from '@temporalio/proto';
import type { ReplayWorkerOptions } from '@temporalio/worker';
import { failureConverterPath } from '../../temporal/data-converter.ts';
import { defineMigratingWorker } from '../../worker/migration/migrating-worker.ts';
import { builtWorkflows } from '../../worker/workflow-bundle.ts';

export type RecordedHistory = proto.temporal.api.history.v1.IHistory;

export interface Run {
  readonly workflowId: string;
  /** Its payloads are in plain text. */
  readonly history: RecordedHistory;
}

let last: Promise<unknown> = Promise.resolve();

/**
 * What the workflows of today say to these runs, in their order: nothing when they give the same commands again. Each starts from its first event, as on a
 * worker that has never seen it. One after another: the end of one replay takes away the SDK's runtime, also from one that is beginning.
 */
export function replay(runs: readonly Run[], overrides: ReplayWorkerOptions = {}): Promise<(Error | undefined)[]> {
  const replayed = last.then(() => replayAll(runs, overrides));
  last = replayed.catch(() => {});
  return replayed;
}

async function replayAll(runs: readonly Run[], overrides: ReplayWorkerOptions): Promise<(Error | undefined)[]> {
  const options = {
    workflowBundle: { codePath: builtWorkflows },
    dataConverter: { failureConverterPath },
    maxCachedWorkflows: 0,
    ...overrides,
  };
  const errors: (Error | undefined)[] = [];
  const Worker = defineMigratingWorker(async () => runs[errors.length]?.history.events ?? []);
  for await (const { error } of Worker.runReplayHistories(options, [...runs])) errors.push(error);
  if (errors.length !== runs.length) throw new Error(`${errors.length} of ${runs.length} runs were replayed`);
  return errors;
}
