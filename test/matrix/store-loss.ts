/**
 * One recovery that loses Temporal's store after each of its steps. The worker dies just before a checkpoint, when the step has had all its effects
 * and nothing records them; the server's database is deleted; the same input is started on the empty server, and approved.
 */
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import { progressQuery } from '../../contracts/recovery/messages.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { scenarioRights } from '../worlds/scenario-rights.ts';
import { startTemporal } from '../worlds/temporary-temporal.ts';
import { approveWhenAsked } from './approve.ts';
import { type CaseOutcome, describeProgress, replayed, within } from './lane.ts';
import { type CaseFilter, kept, type MatrixCase } from './matrix-case.ts';
import type { Ground, ScenarioMatrix } from './scenario-matrix.ts';
import { joinNamespace } from './temporal-namespace.ts';
import { startWorkerProcess, type WorkerProcess } from './worker/worker-process.ts';

export type StoreLoss = Pick<MatrixCase, 'matrix' | 'situation'>;

/** What `--point` calls these cases. */
export const storeLost = 'store-lost';
/** More than any situation has steps: a run that starts over each time must not be tried for ever. */
const mostLosses = 25;

export function storeLosses(matrices: readonly ScenarioMatrix[], filter: CaseFilter): StoreLoss[] {
  if (filter.activity !== undefined || !kept(filter.point, storeLost)) return [];
  return matrices
    .filter(({ slug }) => kept(filter.scenario, slug))
    .flatMap((matrix) => (matrix.storeLostIn ?? []).map((situation) => ({ matrix, situation })))
    .filter(({ situation }) => kept(filter.situation, situation));
}

export function describeStoreLoss({ matrix, situation }: StoreLoss): string {
  return `${matrix.slug}: ${situation}: the store is lost after each step`;
}

export async function runStoreLoss(sandbox: Sandbox, loss: StoreLoss, patienceMs: number): Promise<CaseOutcome> {
  const began = Date.now();
  const name = `matrix-${randomUUID().slice(0, 8)}`;
  const server = await startTemporal();
  let losses = 0;
  try {
    const temporal = await joinNamespace(sandbox, 'default', {
      TEMPORAL_ADDRESS: server.address,
      REKINDLE_INSTALLATION: name,
    });
    const lose = async () => {
      await server.loseStore();
      losses += 1;
      await waitFor('the empty Temporal', () => temporal.client.workflow.count(), { timeoutMs: patienceMs });
    };
    const ground = { sandbox, temporal, access: await openCluster(sandbox.context) };
    const problems = await recover(ground, loss, { name, lose, patienceMs })
      .catch((error: unknown) => [String(error)])
      .finally(temporal.close);
    if (losses === 0) problems.push('the store was never lost');
    const title = `${describeStoreLoss(loss)}, ${losses} times`;
    return { title, problems, seconds: (Date.now() - began) / 1000, secondsAfterDeath: null };
  } finally {
    await server.stop();
  }
}

interface Trial {
  readonly name: string;
  readonly patienceMs: number;
  lose(): Promise<void>;
}

async function recover(ground: Ground, loss: StoreLoss, { name, lose, patienceMs }: Trial): Promise<string[]> {
  const { sandbox, temporal } = ground;
  const { slug, workflowType, situations } = loss.matrix;
  const situation = situations[loss.situation];
  if (situation === undefined) throw new Error(`${slug} has no situation ${loss.situation}`);
  const workflowId = situation.workflowId(name);
  const env = { ...temporal.env, ...(await scenarioRights(sandbox, slug)) };
  // A cancel that no checkpoint records is lost with the store, and a successor does not repeat a finished transition.
  const point = situation.cancelledIn === undefined ? 'before' : 'effect';
  // A run that takes over may repeat the step of the lost one, and so needs one more checkpoint to get further.
  const armed = (run: number): Promise<WorkerProcess> =>
    startWorkerProcess(env, join(sandbox.dir, 'logs', `${name}.log`), {
      ...{ workflowId, activity: 'saveCheckpoint', point, call: run === 0 ? 2 : 3 },
      marker: join(sandbox.dir, `${name}-${run}.died`),
      cancelIn: situation.cancelledIn ?? null,
    });
  let worker = await armed(0);
  try {
    const world = await situation.prepare(ground, name);
    try {
      let effectsOf: string | undefined;
      for (let run = 0; run <= mostLosses; run += 1) {
        const { taskQueue } = temporal.settings.inventory.temporal;
        const handle = await temporal.client.workflow.start(workflowType, {
          workflowId,
          taskQueue,
          args: [world.input],
        });
        effectsOf ??= handle.firstExecutionRunId;
        const over = new AbortController();
        setMaxListeners(0, over.signal); // each call adds one
        const untilOver = <T>(call: () => Promise<T>) => temporal.client.withAbortSignal(over.signal, call);
        if (run > 0) untilOver(() => approveWhenAsked(handle, patienceMs, () => over.signal.aborted)).catch(() => {});
        const end = Promise.race([untilOver<RecoveryResult>(() => handle.result()), worker.ended]);
        const result = await within(patienceMs, `run ${run + 1}`, end)
          .catch(async (error: unknown) => {
            throw new Error(
              `${error}; it stands at: ${await handle.query(progressQuery).then(describeProgress, String)}`,
            );
          })
          .finally(() => over.abort());
        if (result !== null && typeof result === 'object') {
          return [...(await world.problems(result, effectsOf)), ...(await replayed(ground, handle))];
        }
        if (result !== 'SIGKILL') return [`the worker ended by itself:\n${worker.logTail()}`];
        await lose();
        worker = await armed(run + 1);
      }
      return [`no end after ${mostLosses} losses`];
    } finally {
      await world.remove();
    }
  } finally {
    await worker.kill();
  }
}
