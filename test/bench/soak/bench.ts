/** `npm run bench -- soak`: mixed recoveries on one worker. Fails if its memory, file descriptors or temporary files keep growing. */

import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { median } from '../../../lib/median.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import * as clusterRecovery from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import * as consistencyCheck from '../../../workflows/scenarios/consistency-check/contract.ts';
import * as namespaceRestore from '../../../workflows/scenarios/namespace-restore/contract.ts';
import * as nodeReplacement from '../../../workflows/scenarios/node-replacement/contract.ts';
import * as volumeRebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { nodeWorld } from '../../worlds/nodes/node-world.ts';
import { awaitsApproval, progressAtRest, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { deleteNamespace, openPort, takeBackup, webNamespace } from '../../worlds/restores/restore-world.ts';
import { type BenchGround, openBenchGround, removeWorlds, withDefaultHeartbeats } from '../bench-ground.ts';
import { renderHeading, renderTable } from '../sections.ts';

const cluster = 'prod';
const periods = 4;

/** How far the last period may exceed the second. The first includes the worker's warm-up. */
const gauges = [
  {
    name: 'Resident memory, MiB',
    tolerance: 20,
    read: (pid: number) => Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024,
  },
  { name: 'File descriptors', tolerance: 10, read: (pid: number) => readdirSync(`/proc/${pid}/fd`).length },
  {
    name: 'Temporary files',
    tolerance: 1,
    read: (_pid: number, folder: string) => readdirSync(folder, { recursive: true }).length,
  },
];

export async function benchSoak(sandbox: Sandbox, minutes: number): Promise<string> {
  const folder = join(sandbox.dir, 'soak-tmp');
  mkdirSync(folder, { recursive: true });
  const ground = await openBenchGround(withDefaultHeartbeats(sandbox), { TMPDIR: folder });
  const samples: number[][] = [];
  const sampler = setInterval(() => samples.push(gauges.map(({ read }) => read(ground.worker().pid, folder))), 5_000);
  let rounds = 0;
  try {
    for (const end = Date.now() + minutes * 60_000; Date.now() < end; rounds += 1) {
      await runRound(ground, `soak-${Date.now().toString(36)}`);
      console.log(
        `round ${rounds + 1}: ${gauges.map(({ name }, index) => `${name} ${samples.at(-1)?.[index]?.toFixed(0)}`).join('; ')}`,
      );
    }
  } finally {
    clearInterval(sampler);
    await ground.close();
  }
  const length = Math.floor(samples.length / periods);
  const rows = gauges.map((gauge, index) => ({
    ...gauge,
    medians: Array.from({ length: periods }, (_, period) =>
      median(samples.slice(period * length, (period + 1) * length).map((one) => one[index] ?? 0)),
    ),
  }));
  const section = [
    ...renderHeading('soak'),
    `One worker runs ${rounds} rounds in ${minutes} min. Each has a node replacement, a cancelled and a completed volume-rebind, a cluster recovery of two volumes, a namespace restore and a database check. The table has the medians of each quarter.`,
    '',
    ...renderTable([
      ['Quarter', '1', '2', '3', '4'],
      ...rows.map(({ name, medians }) => [name, ...medians.map((one) => one.toFixed(0))]),
    ]),
  ].join('\n');
  const growing = rows.filter(({ medians: [, second = 0, , last = 0], tolerance }) => last > second + tolerance);
  if (growing.length > 0) throw new Error(`growing: ${growing.map(({ name }) => name).join('; ')}\n${section}`);
  return section;
}

async function runRound(ground: BenchGround, name: string): Promise<void> {
  const { sandbox, access } = ground;
  const run = async <Input extends object>(
    scenario: { workflowType: string; workflowId(input: Input): string },
    input: Input,
    expected = 'recovered',
  ) => {
    const approval = expected === 'cancelled' ? 'required' : 'automatic';
    const handle = await ground.start(scenario.workflowType, scenario.workflowId(input), { ...input, approval });
    if (expected === 'cancelled') await progressAtRest(handle, 'the plan', awaitsApproval).then(() => handle.cancel());
    const result = await resultOf(handle, 900_000);
    if (result.status !== expected) throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
  };

  const nodes = await nodeWorld(sandbox, access, name);
  await nodes.kill(1);
  await run(nodeReplacement, { ...nodes.input, joinTimeoutSeconds: 600 });
  await nodes.remove();

  const worlds = await ground.lostVolumes(3);
  const { namespace = '', claim: pvc = '' } = worlds[0] ?? {};
  await run(volumeRebind, { cluster, namespace, pvc }, 'cancelled');
  await run(volumeRebind, { cluster, namespace, pvc });
  await run(clusterRecovery, { cluster, layers: ['data'], namespaces: [namespace] });
  await removeWorlds(ground, worlds);

  const port = openPort(sandbox);
  await webNamespace(port, name, 100);
  await takeBackup(port, name, [name], {}, 600);
  await deleteNamespace(port, name);
  await run(namespaceRestore, { cluster, backup: name, namespaces: [name] });
  await port.remove(kinds.namespace, { name });

  await run(consistencyCheck, { cluster });
}
