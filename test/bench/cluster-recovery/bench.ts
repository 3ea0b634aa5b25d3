import { randomUUID } from 'node:crypto';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import * as whole from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import * as backup from '../../../workflows/scenarios/etcd-backup/contract.ts';
import * as etcd from '../../../workflows/scenarios/etcd-restore/contract.ts';
import * as namespaces from '../../../workflows/scenarios/namespace-restore/contract.ts';
import * as nodes from '../../../workflows/scenarios/node-replacement/contract.ts';
import * as volumes from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { openStormGround, type StormGround } from '../../matrix/storms/storm-ground.ts';
import { endOf } from '../../matrix/storms/storm-run.ts';
import { answerEverything } from '../../worlds/answering.ts';
import { type Disaster, prepareDisaster } from '../../worlds/disaster.ts';
import { headOf } from '../render.ts';

const cluster = 'prod';
const policy = { cluster, approval: 'automatic' } as const;

interface Run {
  readonly seconds: number;
  readonly report: Report;
}

/**
 * The same disaster twice: recovered by one command, and by a script that starts the same scenarios one after another and waits for each.
 * Whatever asks for a person is answered at once. Gives the section for docs/benchmarks.md.
 */
export async function benchClusterRecovery(sandbox: Sandbox, light: number): Promise<string> {
  const ground = await openStormGround(sandbox, cluster, 'nobody', 'nobody', 'before');
  try {
    const own = await struck(ground, light, () => run(ground, whole.workflowType, whole.workflowId(policy), policy));
    console.log(`one command: ${own.seconds.toFixed(0)} s`);
    const byHand = await struck(ground, light, (disaster) => oneAfterAnother(ground, disaster));
    const sum = byHand.reduce((seconds, one) => seconds + one.seconds, 0);
    console.log(`one after another: ${sum.toFixed(0)} s`);
    return render(own, byHand, light + 2);
  } finally {
    await ground.close();
  }
}

/** Only the recovery is measured; everything must be back after it. */
async function struck<T>(ground: StormGround, light: number, recover: (disaster: Disaster) => Promise<T>): Promise<T> {
  const name = `bench-${randomUUID().slice(0, 4)}`;
  const backUp = () => run(ground, backup.workflowType, backup.workflowId(policy), policy);
  const disaster = await prepareDisaster(ground.sandbox, { name, light, backUp });
  await disaster.strike();
  const recovered = await recover(disaster);
  const problems = await disaster.problems((id) => ground.temporal.client.workflow.getHandle(id));
  if (problems.length > 0) throw new Error(problems.join('; '));
  return recovered;
}

async function run(ground: StormGround, type: string, id: string, input: object): Promise<Run> {
  const began = performance.now();
  const handle = await ground.start(type, input, id);
  const person = answerEverything(handle);
  const result = await endOf(handle);
  const seconds = (performance.now() - began) / 1000;
  await person.stop();
  if (result.status !== 'recovered') throw new Error(`${id} ended ${JSON.stringify(result)}`);
  return { seconds, report: await handle.query(reportQuery) };
}

/** In the order in which an engineer would start them, who knows what is lost. */
async function oneAfterAnother(ground: StormGround, { worlds }: Disaster): Promise<readonly Run[]> {
  const restore = { cluster, backup: 'latest', namespaces: ['production'] };
  const lost = worlds.map(({ namespace, claim: pvc }) => ({ cluster, namespace, pvc }));
  const runs: Run[] = [];
  for (const [type, id, input] of [
    [etcd.workflowType, etcd.workflowId(policy), policy],
    [nodes.workflowType, nodes.workflowId(policy), policy],
    ...lost.map((one) => [volumes.workflowType, volumes.workflowId(one), one] as const),
    [namespaces.workflowType, namespaces.workflowId(restore), restore],
  ] as const) {
    runs.push(await run(ground, type, id, { ...input, approval: 'required' }));
  }
  return runs;
}

function render({ seconds, report }: Run, byHand: readonly Run[], claims: number): string {
  const sum = byHand.reduce((total, one) => total + one.seconds, 0);
  const layers = report.layers ?? [];
  // Of those that run side by side the longest; what is left is what the whole itself took.
  const ofParts = layers.map(({ recoveries }) => Math.max(0, ...recoveries.map((one) => one.recoveryTimeSeconds ?? 0)));
  const own = seconds - ofParts.reduce((total, one) => total + one, 0);
  const [ground, machines, ...others] = byHand.map((one) => one.seconds);
  const restored = others.pop() ?? 0;
  const rebound = others.reduce((total, one) => total + one, 0);
  const alone = [ground, machines, rebound, restored];
  return [
    ...headOf('cluster-recovery', new Date()),
    `\`disaster\`: the data of three etcd members, the machines of one zone of three, ${claims} volumes, and a critical namespace. The script starts the same`,
    'scenarios by hand, one after another, and waits for each; nobody looks at the cluster in between. One run of each.',
    '',
    '| what | figure | goal |',
    '|---|---|---|',
    `| one command : one after another | **${(seconds / sum).toFixed(2)}** (${seconds.toFixed(0)} s : ${sum.toFixed(0)} s) | <= 0.7 where recoveries run side by side, <= 1.1 otherwise |`,
    `| of the one command, beside its recoveries: looking, planning, the lease, the report | ${own.toFixed(0)} s, ${((100 * own) / seconds).toFixed(0)} % | |`,
    '',
    '| layer | back after | by itself | one after another |',
    '|---|---:|---:|---:|',
    ...layers.map(
      ({ layer, recoveryTimeSeconds, ownSeconds }, index) =>
        `| ${layer} | ${recoveryTimeSeconds?.toFixed(0) ?? '-'} s | ${ownSeconds?.toFixed(0) ?? '-'} s | ${alone[index]?.toFixed(0) ?? '-'} s |`,
    ),
    '',
  ].join('\n');
}
