/**
 * One line of cases, one after another. Each worker is armed for one case and is the clean successor of the one that died in the
 * case before: so each case costs one start of a worker.
 */

import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CancelledFailure, WorkflowFailedError, type WorkflowHandle } from '@temporalio/client';
import type { Slug } from '../../contracts/catalogue.ts';
import { progressQuery } from '../../contracts/recovery/messages.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { replay } from '../replay/replay.ts';
import { recordIfAsked } from '../replay/stored-histories.ts';
import { plainHistory } from '../worlds/decoded-histories.ts';
import { withAdditions } from '../worlds/own-inventory.ts';
import { abortWhenAsked } from './approve.ts';
import { describeCase, type MatrixCase } from './matrix-case.ts';
import type { BrokenWorld, Ground, Situation } from './scenario-matrix.ts';
import { findStaleChanges } from './stale-changes.ts';
import { isFreezePoint } from './worker/crash-order.ts';
import { findFrozenAttempt, settledFile } from './worker/freeze-marker.ts';
import { startWorkerProcess, type WorkerProcess } from './worker/worker-process.ts';

export interface CaseOutcome {
  readonly title: string;
  /** What does not hold, one sentence each; nothing when the case passed. */
  readonly problems: readonly string[];
  /** Of a freeze case: the activity changed nothing, so the worker was not frozen. */
  readonly skipped?: true;
  readonly seconds: number;
  /** From the death of the worker to the end of the run, seconds; null when no worker died. */
  readonly secondsAfterDeath: number | null;
}

interface PlannedCase {
  readonly planned: MatrixCase;
  readonly situation: Situation;
  readonly name: string;
  readonly marker: string;
}

/** The ground of a line of cases. */
export interface Lane extends Ground {
  /** By scenario: what makes a worker one that may do no more than that scenario needs. */
  readonly rights: ReadonlyMap<Slug, Readonly<Record<string, string>>>;
  /** Longest wait for the death, and for the end of the run after it, milliseconds. */
  readonly patienceMs: number;
}

/** Time for the tasks that Temporal handed to the open polls of a frozen worker. Nothing signals that a change is not coming. */
const staleTasksMs = 3_000;

/** Takes cases from `next` until it gives none. */
export async function runLane(
  lane: Lane,
  next: () => MatrixCase | undefined,
  done: (outcome: CaseOutcome) => void,
): Promise<void> {
  let current = plan(lane, next());
  let worker = current === undefined ? undefined : await start(lane, current);
  let world = current === undefined ? undefined : prepare(lane, current);
  const removals: Promise<CaseOutcome | null>[] = [];
  while (current !== undefined && worker !== undefined && world !== undefined) {
    const following = plan(lane, next());
    const finishing = current;
    // A world may be prepared by a workflow, which needs a worker with the permissions of its own scenario.
    const sameScenario = following?.planned.matrix.slug === finishing.planned.matrix.slug;
    const followingWorld = following !== undefined && sameScenario ? prepare(lane, following) : undefined;
    // Armed for the same workflow, as the lease is that of all cases, the successor would die of the order for the case after this one.
    // And each scenario has its own rights: a run must be planned and finished with the same.
    const clashes = following !== undefined && (struck(following) === struck(finishing) || !sameScenario);
    const startNext = () => start(lane, clashes ? undefined : following, finishing);
    const { outcome, successor, removal } = await runCase(lane, current, world, worker, startNext);
    done(outcome);
    removals.push(removal);
    current = following;
    worker = successor;
    if (clashes) {
      await successor.kill();
      worker = await start(lane, following);
    }
    world = followingWorld ?? (following && prepare(lane, following));
  }
  // What a world needs to be put right may be a recovery, which the last worker runs.
  for (const leftover of await Promise.all(removals)) if (leftover !== null) done(leftover);
  await worker?.kill();
}

function plan(lane: Lane, planned: MatrixCase | undefined): PlannedCase | undefined {
  if (planned === undefined) return undefined;
  const situation = planned.matrix.situations[planned.situation];
  if (situation === undefined) throw new Error(`${planned.matrix.slug} has no situation ${planned.situation}`);
  const name = `matrix-${randomUUID().slice(0, 8)}`;
  return { planned, situation, name, marker: join(lane.sandbox.dir, `${name}.died`) };
}

/** The workflow whose activity the worker dies in. */
function struck({ situation, name }: PlannedCase): string {
  const { struckWorkflowId = situation.workflowId } = situation;
  return typeof struckWorkflowId === 'string' ? struckWorkflowId : struckWorkflowId(name);
}

/** The promise is looked at only when its case is run; until then a failure must not end the process. */
function prepare(lane: Lane, { situation, name }: PlannedCase): Promise<BrokenWorld> {
  const world = situation.prepare(lane, name);
  world.catch(() => {});
  return world;
}

/** Armed for the planned case, and the successor of the worker that died in the case that is finishing. */
function start(
  lane: Lane,
  planned: PlannedCase | undefined,
  finishing: PlannedCase | undefined = planned,
): Promise<WorkerProcess> {
  const logFile = join(lane.sandbox.dir, 'logs', `${lane.temporal.namespace}.log`);
  const rights = finishing && lane.rights.get(finishing.planned.matrix.slug);
  const additions = [planned, finishing].flatMap((one) => one?.situation.inventory?.(one.name) ?? []);
  const env = withAdditions({ ...lane.temporal.env, ...rights }, additions);
  if (planned === undefined) return startWorkerProcess(env, logFile);
  const { activity, point, call, write } = planned.planned;
  const workflowId = struck(planned);
  const cancelIn = planned.situation.cancelledIn ?? null;
  const order = { workflowId, activity, point, call, marker: planned.marker, cancelIn, ...(write && { write }) };
  return startWorkerProcess(env, logFile, order);
}

async function runCase(
  lane: Lane,
  { planned, situation, name, marker }: PlannedCase,
  preparation: Promise<BrokenWorld>,
  worker: WorkerProcess,
  startSuccessor: () => Promise<WorkerProcess>,
): Promise<{ outcome: CaseOutcome; successor: WorkerProcess; removal: Promise<CaseOutcome | null> }> {
  const began = Date.now();
  let diedAt: number | null = null;
  let successor: WorkerProcess | undefined;
  let skipped = false;
  const problems: string[] = [];
  let abandon = async (): Promise<unknown> => undefined;
  let standing = async (): Promise<string> => 'nothing was begun';
  try {
    const world = await preparation;
    const handle = await lane.temporal.client.workflow.start(planned.matrix.workflowType, {
      workflowId: situation.workflowId(name),
      taskQueue: lane.temporal.settings.inventory.temporal.taskQueue,
      args: [world.input],
    });
    const result: Promise<RecoveryResult> = handle.result();
    result.catch(() => {}); // of a run that is abandoned nobody asks any more
    standing = async () => describeProgress(await handle.query(progressQuery));
    abandon = () => handle.terminate('the case is over').catch(() => {});
    if (isFreezePoint(planned.point)) {
      skipped = !(await freezesBefore(result, marker, lane.patienceMs));
      const cancels = !skipped && planned.point === 'frozen-cancelled';
      if (cancels) await handle.cancel();
      // Without a freeze the worker lives on, and answers the world's queries until its successor polls.
      successor = await startSuccessor();
      const end = await within(lane.patienceMs, 'the end of the run', cancels ? result.catch(nullIfCancelled) : result);
      // The world knows only its own end. A cancel that comes during the report does not change that end.
      const checkWorld = async () =>
        end === null || (cancels && end.status === 'cancelled' && !world.mayBeCancelled)
          ? []
          : world.problems(end, handle.firstExecutionRunId);
      // Before the thaw too: it waits for what outlives the run, such as its notifications.
      problems.push(...(await checkWorld()));
      if (!skipped) {
        await thaw(worker, marker, lane.patienceMs);
        problems.push(...(await findStaleChanges(lane.sandbox, [marker])));
        if (problems.length === 0) problems.push(...(await checkWorld()));
      }
    } else if (planned.point === 'cancelled' || planned.point === 'aborted') {
      if (planned.point === 'aborted') await abortWhenAsked(handle, lane.patienceMs);
      const end = await within(lane.patienceMs, 'the end of the run', result);
      if (end.status !== 'cancelled') problems.push(`the run ended ${JSON.stringify(end)}`);
      problems.push(...(await world.problems(end, handle.firstExecutionRunId)));
    } else {
      await within(lane.patienceMs, 'the death of the worker', Promise.race([worker.ended, result]));
      diedAt = Date.now();
      if ((await Promise.race([worker.ended, soon()])) !== 'SIGKILL') {
        problems.push(
          `the run ended without ${planned.point} ${planned.activity} (call ${planned.call}): nothing was killed`,
        );
        diedAt = null;
        await worker.kill();
      }
      successor = await startSuccessor();
      const end = await within(lane.patienceMs, 'the end of the run', result);
      problems.push(...(await world.problems(end, handle.firstExecutionRunId)));
    }
    problems.push(...(await replayed(lane, handle)));
  } catch (error) {
    problems.push(error instanceof Error ? describe(error) : String(error));
    problems.push(`it stands at: ${await Promise.race([standing().catch(String), soon()])}`);
    problems.push(`the end of ${worker.logFile}:\n${worker.logTail()}`);
    // It must neither hold its scope against the next case nor be awaited when the connection is closed.
    await abandon();
  }
  await worker.kill();
  successor ??= await startSuccessor();
  const removal = putAway(planned, preparation);
  const now = Date.now();
  return {
    successor,
    removal,
    outcome: {
      title: describeCase(planned),
      problems,
      ...(skipped && { skipped }),
      seconds: (now - began) / 1000,
      secondsAfterDeath: diedAt === null ? null : (now - diedAt) / 1000,
    },
  };
}

/** A workflow that is not a recovery, such as the runbook's, has no result when it is cancelled. */
function nullIfCancelled(error: unknown): null {
  if (error instanceof WorkflowFailedError && error.cause instanceof CancelledFailure) return null;
  throw error;
}

/** False if the run ends first. */
async function freezesBefore(result: Promise<unknown>, marker: string, patienceMs: number): Promise<boolean> {
  let hasEnded = false;
  const noteEnd = () => {
    hasEnded = true;
  };
  result.then(noteEnd, noteEnd);
  const isFrozen = () => findFrozenAttempt(marker) !== null;
  await waitFor('the freeze of the worker', () => hasEnded || isFrozen(), { timeoutMs: patienceMs, intervalMs: 50 });
  return isFrozen();
}

async function thaw(worker: WorkerProcess, marker: string, patienceMs: number): Promise<void> {
  if (!worker.resume()) throw new Error(`the frozen worker was ended by ${await worker.ended}`);
  await waitFor('the end of the stale attempt', () => existsSync(settledFile(marker)), { timeoutMs: patienceMs });
  await sleep(staleTasksMs);
  await worker.kill();
}

/** What ends well on the workers that did it must go on in the same way on one that has never seen the run. */
export async function replayed({ temporal }: Ground, handle: WorkflowHandle): Promise<string[]> {
  const run = { workflowId: handle.workflowId, history: await plainHistory(temporal.env, handle) };
  recordIfAsked([run]);
  const [unlike] = await replay([run]);
  return unlike === undefined ? [] : [`replayed, the run takes another way: ${describe(unlike)}`];
}

/** Null once everything is put away. A world that was never prepared has told so as the problem of its case. */
async function putAway(planned: MatrixCase, preparation: Promise<BrokenWorld>): Promise<CaseOutcome | null> {
  const began = Date.now();
  const world = await preparation.catch(() => null);
  try {
    await world?.remove();
    return null;
  } catch (error) {
    return {
      title: `putting away after ${describeCase(planned)}`,
      problems: [error instanceof Error ? describe(error) : String(error)],
      seconds: (Date.now() - began) / 1000,
      secondsAfterDeath: null,
    };
  }
}

/** The last lines of the timeline, and what is waited for. */
export function describeProgress({ timeline, standstill }: Progress): string {
  return [...timeline.slice(-5), standstill].map((one) => JSON.stringify(one)).join('\n');
}

function describe(error: Error): string {
  return error.cause instanceof Error ? `${error.message}: ${describe(error.cause)}` : error.message;
}

function soon(): Promise<null> {
  return new Promise((resolve) => setTimeout(resolve, 5_000, null));
}

export async function within<T>(patienceMs: number, what: string, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`${what}: not within ${patienceMs / 1000} s`)), patienceMs);
  });
  try {
    return await Promise.race([promise, limit]);
  } finally {
    clearTimeout(timer);
  }
}
