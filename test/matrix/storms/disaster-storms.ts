import { randomUUID } from 'node:crypto';
import type { WorkflowHandle } from '@temporalio/client';
import { cancelUpdate, progressQuery, reportQuery } from '../../../contracts/recovery/messages.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import {
  type Layer,
  layers,
  workflowId,
  workflowType,
} from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import * as backup from '../../../workflows/scenarios/etcd-backup/contract.ts';
import { answerEverything } from '../../worlds/answering.ts';
import { type Disaster, prepareDisaster } from '../../worlds/disaster.ts';
import { inTheMiddle, progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { declaredProblems, lookBefore, partsOf } from './declared.ts';
import type { Storm } from './storm.ts';
import type { StormGround } from './storm-ground.ts';
import { cluster, endOf, patienceMs, unless, within } from './storm-run.ts';

const slug = 'cluster-recovery';
const id = workflowId({ cluster });
const input = { cluster, approval: 'automatic' } as const;

export const disasterStorms: readonly Storm[] = [
  {
    slug,
    title: 'a disaster; the worker, an agent and Temporal die in each layer',
    run: (sandbox) => struck(sandbox, diesInEachLayer),
  },
  {
    slug,
    title: 'a disaster; cancelled in each layer, and started again',
    run: (sandbox) => struck(sandbox, cancelledInEachLayer),
  },
];

async function struck(
  sandbox: Sandbox,
  recover: (ground: StormGround, disaster: Disaster) => Promise<string[]>,
): Promise<string[]> {
  await sandbox.up({ extras: ['velero'] });
  return within(sandbox, id, 'nobody', 'before', async (ground) => {
    const backUp = async () => {
      const taken = await endOf(await ground.start(backup.workflowType, input, backup.workflowId({ cluster })));
      if (taken.status !== 'recovered') throw new Error(`the backup before the storm ended ${JSON.stringify(taken)}`);
    };
    const disaster = await prepareDisaster(sandbox, { name: `storm-${randomUUID().slice(0, 4)}`, backUp });
    await disaster.strike();
    return recover(ground, disaster);
  });
}

async function diesInEachLayer(ground: StormGround, disaster: Disaster): Promise<string[]> {
  const { sandbox, worker, agents } = ground;
  const handle = await ground.start(workflowType, input);
  const person = answerEverything(handle);
  const strikes: readonly (readonly [string, () => Promise<unknown>])[] = [
    ['the worker', () => worker.strike()],
    ['an agent', async () => agents[0]?.strike()],
    ['Temporal', async () => [await sandbox.break('temporal-down'), await sandbox.heal('temporal-down')]],
  ];
  const missed: string[] = [];
  // Nodes are replaced concurrently with the data layer.
  for (const layer of layers.filter((one) => one !== 'nodes')) {
    for (const [who, strike] of strikes) {
      if (await partRuns(handle, layer)) await strike();
      else missed.push(`${who} did not die in the layer ${layer}: it was over`);
    }
  }
  const result = await endOf(handle);
  await person.stop();
  return [...missed, ...(await endProblems(ground, disaster, handle, result))];
}

async function cancelledInEachLayer(ground: StormGround, disaster: Disaster): Promise<string[]> {
  const problems: string[] = [];
  for (const layer of layers) {
    const before = await lookBefore(ground);
    // One layer at a time, so that each cancel has one layer to roll back.
    const handle = await ground.start(workflowType, { ...input, approveEach: true });
    const person = answerEverything(handle);
    const [part = ''] = partsOf(layer, disaster);
    if ((await partRuns(handle, layer)) && (await hasChanged(ground.temporal.client.workflow.getHandle(part))))
      await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'sam', comment: `in ${layer}` }] });
    const result = await endOf(handle);
    await person.stop();
    if (result.status === 'cancelled') {
      const declared = await declaredProblems({ ground, disaster, layer, before, result });
      problems.push(...declared.map((one) => `cancelled in ${layer}: ${one}`));
    } else problems.push(`${layer}: the run that was to be cancelled ended ${JSON.stringify(result)}`);
  }
  return problems;
}

/** Waits until a part is in the middle of its steps, or in the only one that takes long; false when it has ended. */
async function hasChanged(part: WorkflowHandle): Promise<boolean> {
  const progress = await progressUntil(
    part,
    'the middle of a part',
    (seen) => seen.result !== null || inTheMiddle(seen) || (seen.slug === 'namespace-restore' && restores(seen)),
    patienceMs,
  );
  return progress.result === null;
}

function restores({ steps }: Progress): boolean {
  return steps.some(({ id, state }) => id.startsWith('restore') && state === 'running');
}

/** Waits until a recovery of that layer has begun to do something; false when the layer is over. */
async function partRuns(handle: WorkflowHandle, layer: Layer): Promise<boolean> {
  const stateOf = ({ steps }: Progress) => steps.find((step) => step.id === layer)?.state ?? 'pending';
  return waitFor(
    `a recovery of the layer ${layer}`,
    async () => {
      const progress = await handle.query(progressQuery);
      const state = stateOf(progress);
      if (progress.result !== null || (state !== 'pending' && state !== 'running')) return { runs: false };
      const under = progress.steps.find((step) => step.id === layer)?.detail.startsWith('Under way') === true;
      return state === 'running' && under && progress.standstill === null && { runs: true };
    },
    { timeoutMs: patienceMs, intervalMs: 100 },
  ).then(({ runs }) => runs);
}

/** What does not hold once everything is back. */
async function endProblems(
  { temporal }: StormGround,
  disaster: Disaster,
  handle: WorkflowHandle,
  result: RecoveryResult,
): Promise<string[]> {
  if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
  const report = await handle.query(reportQuery);
  const times = report.layers?.map(({ recoveryTimeSeconds }) => recoveryTimeSeconds ?? 0) ?? [];
  const inOrder = times.length === layers.length && times.slice(1).every((time) => time > (times[0] ?? 0));
  return [
    ...unless(inOrder, `the layers came back after ${times.join(', ')} s`),
    ...(await disaster.problems((one) => temporal.client.workflow.getHandle(one))),
  ];
}
