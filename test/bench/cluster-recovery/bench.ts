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
import { renderHeading } from '../sections.ts';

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
    for (const { layer, ownSeconds } of own.report.layers ?? []) console.log(`  ${layer}: ${ownSeconds?.toFixed(0)} s`);
    const byHand = await struck(ground, light, (disaster) => oneAfterAnother(ground, disaster));
    const sum = byHand.reduce((seconds, one) => seconds + one.seconds, 0);
    console.log(`one after another: ${sum.toFixed(0)} s`);
    return render(own.seconds, sum, light + 2);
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

function render(seconds: number, baseline: number, volumes: number): string {
  return [
    ...renderHeading('cluster-recovery'),
    `The cluster loses all etcd data, one of three zones, ${volumes} volumes and a namespace. The baseline starts the same scenarios one after another. ` +
      `In one run each, Rekindle : baseline is **${(seconds / baseline).toFixed(2)}** (${seconds.toFixed(0)} s : ${baseline.toFixed(0)} s).`,
    '',
  ].join('\n');
}
