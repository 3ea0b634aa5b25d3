/**
 * The ends that any scenario can come to, on one broken world: a run is refused; one waits for a person at a failed activity and is cancelled; one
 * waits there too, is retried, and recovers. Temporal has each continue as new before every step, and every run is replayed.
 */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { decideUpdate } from '../../contracts/recovery/messages.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { type Run, replay } from '../replay/replay.ts';
import { recordIfAsked } from '../replay/stored-histories.ts';
import { plainHistory } from '../worlds/decoded-histories.ts';
import { progressUntil, resultOf, type StartedRecovery } from '../worlds/recovery-in-namespace.ts';
import { scenarioRights } from '../worlds/scenario-rights.ts';
import { startTemporal } from '../worlds/temporary-temporal.ts';
import { unlike } from './expectations.ts';
import type { CaseOutcome } from './lane.ts';
import { type CaseFilter, kept, type MatrixCase } from './matrix-case.ts';
import type { BrokenWorld, Ground, ScenarioMatrix } from './scenario-matrix.ts';
import { joinNamespace } from './temporal-namespace.ts';
import { startWorkerProcess } from './worker/worker-process.ts';

export type Steering = Pick<MatrixCase, 'matrix' | 'situation' | 'activity'>;

/** What `--point` calls these cases. */
export const steered = 'steered';
/** More events than a run has at its start, and fewer than after one activity. */
const alwaysContinue = 'limit.historyCount.suggestContinueAsNew=8';

export function steerings(matrices: readonly ScenarioMatrix[], filter: CaseFilter): Steering[] {
  if (filter.activity !== undefined || !kept(filter.point, steered)) return [];
  return matrices
    .flatMap((matrix) => (matrix.steeredIn === undefined ? [] : [{ matrix, ...matrix.steeredIn }]))
    .filter(({ matrix, situation }) => kept(filter.scenario, matrix.slug) && kept(filter.situation, situation));
}

export function describeSteering({ matrix, situation, activity }: Steering): string {
  return `${matrix.slug}: ${situation}: refused, then cancelled and retried at ${activity}, continued as new at each step`;
}

export async function runSteering(sandbox: Sandbox, steering: Steering, patienceMs: number): Promise<CaseOutcome> {
  const began = Date.now();
  const name = `matrix-${randomUUID().slice(0, 8)}`;
  const server = await startTemporal([alwaysContinue]);
  try {
    const temporal = await joinNamespace(sandbox, 'default', {
      TEMPORAL_ADDRESS: server.address,
      REKINDLE_INSTALLATION: name,
    });
    const ground = { sandbox, temporal, access: await openCluster(sandbox.context) };
    const problems = await onBrokenWorld(ground, steering, name, patienceMs)
      .catch((error: unknown) => [String(error)])
      .finally(temporal.close);
    return {
      title: describeSteering(steering),
      problems,
      seconds: (Date.now() - began) / 1000,
      secondsAfterDeath: null,
    };
  } finally {
    await server.stop();
  }
}

async function onBrokenWorld(ground: Ground, steering: Steering, name: string, patienceMs: number): Promise<string[]> {
  const { sandbox, temporal } = ground;
  const { slug, workflowType, situations } = steering.matrix;
  const situation = situations[steering.situation];
  if (situation === undefined) throw new Error(`${slug} has no situation ${steering.situation}`);
  const workflowId = situation.workflowId(name);
  const marker = join(sandbox.dir, `${name}.failed`);
  const worker = await startWorkerProcess(
    { ...temporal.env, ...(await scenarioRights(sandbox, slug)) },
    join(sandbox.dir, 'logs', `${name}.log`),
    { workflowId, activity: steering.activity, point: 'denied', call: 1, marker, cancelIn: null },
  );
  const start = (input: object) => {
    rmSync(marker, { force: true });
    const { taskQueue } = temporal.settings.inventory.temporal;
    return temporal.client.workflow.start(workflowType, { workflowId, taskQueue, args: [input] });
  };
  try {
    const world = await situation.prepare(ground, name);
    return await steer(ground, world, start, patienceMs).finally(() => world.remove());
  } finally {
    await worker.kill();
  }
}

async function steer(
  ground: Ground,
  world: BrokenWorld,
  start: (input: object) => Promise<StartedRecovery>,
  patienceMs: number,
): Promise<string[]> {
  const parked = async () => {
    const handle = await start(world.input);
    const { operatorRequest, result } = await progressUntil(
      handle,
      'a question',
      (now) => now.operatorRequest !== null || now.result !== null,
      patienceMs,
    );
    if (operatorRequest === null) throw new Error(`nobody was asked: the run ended ${JSON.stringify(result)}`);
    return { handle, stepId: operatorRequest.stepId };
  };
  const refused = await start({ ...world.input, cluster: 'nowhere' });
  const problems = unlike('the first run', await resultOf(refused, patienceMs), /"status":"refused"/);

  const { handle: cancelled } = await parked();
  await cancelled.cancel();
  problems.push(...unlike('the second run', await resultOf(cancelled, patienceMs), /"status":"cancelled"/));

  const { handle: retried, stepId } = await parked();
  await retried.executeUpdate(decideUpdate, { args: [{ actor: 'matrix', stepId, decision: 'retry' }] });
  problems.push(...(await world.problems(await resultOf(retried, patienceMs), retried.firstExecutionRunId)));

  const continued = await runsOf(ground, retried);
  if (continued.length < 2) problems.push('it was never continued as new');
  const runs = [...(await runsOf(ground, refused)), ...(await runsOf(ground, cancelled)), ...continued];
  for (const error of await replay(runs)) if (error) problems.push(`replayed, a run takes another way: ${error}`);
  if (problems.length === 0) recordIfAsked(runs);
  return problems;
}

async function runsOf({ temporal }: Ground, { workflowId, firstExecutionRunId }: StartedRecovery): Promise<Run[]> {
  const runs: Run[] = [];
  let runId: string | null | undefined = firstExecutionRunId;
  while (runId) {
    const history: Run['history'] = await plainHistory(
      temporal.env,
      temporal.client.workflow.getHandle(workflowId, runId),
    );
    runs.push({ workflowId, history });
    runId = history.events?.at(-1)?.workflowExecutionContinuedAsNewEventAttributes?.newExecutionRunId;
  }
  return runs;
}
